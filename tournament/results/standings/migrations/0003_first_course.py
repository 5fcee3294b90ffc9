"""Assign the site-wide match statistics to the first course."""

from typing import Any

from django.db import migrations


def by_course(apps: Any, schema_editor: object) -> None:
    for row in apps.get_model("standings", "SiteTotals").objects.all():
        if "layouts" in row.statistics:
            row.statistics = {"1": row.statistics}
            row.save()


class Migration(migrations.Migration):
    dependencies = [("standings", "0002_times")]

    operations = [migrations.RunPython(by_course, migrations.RunPython.noop)]
