from typing import Any

from django.db import migrations, models


def count_annulled_matches(apps: Any, schema_editor: Any) -> None:
    annulled = apps.get_model("tournaments", "Match").objects.filter(ruling="annulled").order_by()
    for job, number in list(annulled.values_list("job").annotate(models.Count("pk"))):
        apps.get_model("tournaments", "Job").objects.filter(pk=job).update(annulled_matches=number)


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0025_course_game"),
    ]

    operations = [
        migrations.AddField(
            model_name="job",
            name="annulled_matches",
            field=models.PositiveSmallIntegerField(db_default=0, default=0),
        ),
        migrations.AddField(
            model_name="tournament",
            name="draw_points",
            field=models.FloatField(db_default=1, default=1),
        ),
        migrations.AddField(
            model_name="tournament",
            name="ranked_by",
            field=models.CharField(
                choices=[
                    ("pairings", "Pairings"),
                    ("matches", "Matches"),
                    ("score", "Average score"),
                ],
                db_default="pairings",
                default="pairings",
                max_length=8,
            ),
        ),
        migrations.AddField(
            model_name="tournament",
            name="win_points",
            field=models.FloatField(db_default=3, default=3),
        ),
        migrations.RunPython(count_annulled_matches, migrations.RunPython.noop),
    ]
