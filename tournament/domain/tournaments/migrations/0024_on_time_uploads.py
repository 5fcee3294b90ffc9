from typing import Any

from django.db import migrations, models

REASON = "Submitted on time; the server was still receiving it at the start."


def mark_on_time(apps: Any, schema_editor: Any) -> None:
    apps.get_model("tournaments", "Extension").objects.filter(reason=REASON).update(is_on_time=True)


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0023_annulment_cause"),
    ]

    operations = [
        migrations.AddField(
            model_name="extension",
            name="is_on_time",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.RunPython(mark_on_time, migrations.RunPython.noop),
    ]
