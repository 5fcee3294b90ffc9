from typing import Any

from django.db import migrations, models

CAUSES = [
    ("superseded", "an earlier round has changed, so these teams no longer meet."),
    ("all_matches", "all three matches are annulled."),
]


def store_causes(apps: Any, schema_editor: Any) -> None:
    jobs = apps.get_model("tournaments", "Job").objects
    for cause, sentence in CAUSES:
        jobs.filter(annulled=sentence).update(annulment_cause=cause)


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0022_extra_hours"),
    ]

    operations = [
        migrations.AddField(
            model_name="job",
            name="annulment_cause",
            field=models.CharField(
                blank=True, choices=CAUSES, db_default="", default="", max_length=12
            ),
        ),
        migrations.RunPython(store_causes, migrations.RunPython.noop),
    ]
