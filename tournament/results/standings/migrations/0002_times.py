"""Delete the stored totals, which lack playing times. `migrate` recreates them when it finishes."""

from typing import Any

from django.db import migrations


def forget(apps: Any, schema_editor: object) -> None:
    for model in ("SiteTotals", "EntryTotals", "TeamTotals", "TournamentTotals"):
        apps.get_model("standings", model).objects.all().delete()


class Migration(migrations.Migration):
    dependencies = [
        ("standings", "0001_totals"),
        ("tournaments", "0009_annulled_jobs"),
    ]

    operations = [migrations.RunPython(forget, forget)]
