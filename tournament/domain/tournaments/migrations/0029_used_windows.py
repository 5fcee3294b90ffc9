"""Keep the teams that have used a late window in it. They were told that their code would play."""

from typing import Any

from django.db import migrations
from django.utils import timezone


def record_choices(apps: Any, schema_editor: Any) -> None:
    choices, now = apps.get_model("tournaments.LateChoice").objects, timezone.now()
    for one in apps.get_model("tournaments.Extension").objects.exclude(window_until=None):
        choices.get_or_create(
            tournament_id=one.tournament_id,
            team_id=one.team_id,
            defaults={"chosen_at": min(now, one.window_until)},
        )


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0028_late_choices"),
    ]

    operations = [migrations.RunPython(record_choices, migrations.RunPython.noop)]
