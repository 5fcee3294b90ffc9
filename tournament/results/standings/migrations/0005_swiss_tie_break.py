"""Delete the stored totals if they contain ranks from the old rules for Swiss rounds or groups.

`migrate` stores them again when it finishes. Published grades are not affected.
"""

from typing import Any

from django.db import migrations


def delete_totals(apps: Any, schema_editor: object) -> None:
    stored = apps.get_model("standings", "TournamentTotals").objects
    if stored.filter(tournament__system__in=["swiss", "groups"]).exists():
        for model in ("SiteTotals", "EntryTotals", "TeamTotals", "TournamentTotals"):
            apps.get_model("standings", model).objects.all().delete()


class Migration(migrations.Migration):
    dependencies = [
        ("standings", "0004_a_whole_term"),
        ("tournaments", "0012_a_whole_term"),
    ]

    operations = [migrations.RunPython(delete_totals, delete_totals)]
