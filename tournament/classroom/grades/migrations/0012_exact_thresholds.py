"""Let started runs keep comparing shares exactly, in the columns where rounding can matter."""

from decimal import Decimal
from typing import Any

from django.db import migrations
from django.db.models import Q

FIELDS = (
    *("for_playing", "for_baselines", "for_place", "for_points", "thresholds", "baselines"),
    *("parts", "maximum", "confidence", "late_penalty", "late_penalty_cap"),
)


def has_decimals(part: dict[str, Any]) -> bool:
    rows = part.get("steps") or part.get("lines") or []
    rates = [part.get("win_rate"), part.get("condition", {}).get("win_rate")]
    return any(isinstance(one, float) and one % 1 for one in [*rates, *(at for at, _ in rows)])


def keep_exact_thresholds(apps: Any, schema_editor: Any) -> None:
    started = apps.get_model("tournaments.Tournament").objects.exclude(started_at=None)
    for grading in apps.get_model("grades.Grading").objects.all():
        if not any(map(has_decimals, grading.parts or [])):
            continue
        graded = Q(pk=grading.tournament_id or 0) | Q(series=grading.series_id or 0)
        if runs := sorted(started.filter(graded).values_list("pk", flat=True)):
            values = ((name, getattr(grading, name)) for name in FIELDS)
            terms = {
                name: f"{one.normalize():f}" if isinstance(one, Decimal) else one
                for name, one in values
                if one
            }
            grading.earlier_terms = [{"terms": terms | {"is_exact": True}, "runs": runs}]
            grading.save(update_fields=["earlier_terms"])


class Migration(migrations.Migration):
    dependencies = [
        ("grades", "0011_terms_of_runs"),
        ("tournaments", "0027_late_window"),
    ]

    operations = [migrations.RunPython(keep_exact_thresholds, migrations.RunPython.noop)]
