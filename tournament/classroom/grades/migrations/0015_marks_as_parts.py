"""Convert the fields in which releases up to 0.12.0 stored marks into parts, and drop the fields.

Each new part is marked `is_converted`, so it gives the same marks and explanation as its field did.
"""

from collections.abc import Iterator
from decimal import Decimal
from typing import Any

from django.db import migrations

FIELDS = ("for_playing", "for_baselines", "for_place", "for_points", "thresholds", "baselines")
Document = dict[str, Any]


def number(marks: Decimal | str) -> int | float:
    value = Decimal(marks)
    return float(value) if value % 1 else int(value)


def parts_of_fields(old: Document) -> Iterator[Document]:
    """Yield a part for each field that gives marks, in the order of their explanations."""
    if marks := number(old.get("for_playing", 0)):
        yield {"measure": "participation", "marks": marks}
    if marks := number(old.get("for_baselines", 0)):
        yield {
            "measure": "baselines-beaten",
            "marks": marks,
            "baselines": old.get("baselines") or [],
        }
    if steps := [[team, number(marks)] for team, marks in old.get("thresholds") or []]:
        yield {"measure": "best-baseline", "steps": sorted(steps, key=lambda step: step[1])}
    if marks := number(old.get("for_place", 0)):
        yield {"measure": "rank", "lines": [[1, marks], ["last", 0]]}
    if marks := number(old.get("for_points", 0)):
        yield {"measure": "tournament-points", "lines": [[0, 0], [100, marks]]}


def converted(old: Document) -> Document:
    """Return the terms `old` without `FIELDS`. A field replaces the first part with its measure."""
    parts = list(old.get("parts") or [])
    for new in parts_of_fields(old):
        measures = [part["measure"] for part in (*parts, new)]
        at = measures.index(new["measure"])
        parts[at : at + 1] = [new | {"is_converted": True}]
    kept = {name: value for name, value in old.items() if name not in FIELDS}
    return kept | {"parts": parts} if parts else kept


def convert_marks(apps: Any, schema_editor: Any) -> None:
    gradings = apps.get_model("grades.Grading").objects.using(schema_editor.connection.alias)
    for row in list(gradings.values("pk", "parts", "earlier_terms", *FIELDS)):
        changes = {"parts": converted(row)["parts"]}
        if groups := row["earlier_terms"]:
            changes["earlier_terms"] = [one | {"terms": converted(one["terms"])} for one in groups]
        gradings.filter(pk=row["pk"]).update(**changes)


class Migration(migrations.Migration):
    dependencies = [("grades", "0014_answered_weights")]

    operations = [
        migrations.RunPython(convert_marks, migrations.RunPython.noop),
        *(migrations.RemoveField(model_name="grading", name=name) for name in FIELDS),
    ]
