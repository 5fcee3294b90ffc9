from typing import Any

from django.db import migrations, models


def add_to_patterns(apps: Any, schema_editor: Any) -> None:
    """A window that staff give a single run survives an edit of its series only with this key."""
    for series in apps.get_model("series", "Series").objects.all():
        series.pattern.setdefault("late_hours", None)
        series.save(update_fields=["pattern"])


class Migration(migrations.Migration):
    dependencies = [
        ("series", "0002_weekly_publication"),
        ("tournaments", "0026_scoring"),
    ]

    operations = [
        migrations.AddField(
            model_name="extension",
            name="is_waived",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="extension",
            name="window_until",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="tournament",
            name="late_hours",
            field=models.PositiveSmallIntegerField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name="tournament",
            name="late_until",
            field=models.DateTimeField(editable=False, null=True),
        ),
        migrations.RunPython(add_to_patterns, migrations.RunPython.noop),
    ]
