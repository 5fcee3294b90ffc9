from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0020_removal_from_series"),
    ]

    operations = [
        migrations.AddField(
            model_name="job",
            name="revealed_at",
            field=models.DateTimeField(editable=False, null=True),
        ),
        migrations.AddField(
            model_name="tournament",
            name="seeded_from",
            field=models.CharField(blank=True, db_default="", default="", max_length=90),
        ),
        migrations.AddField(
            model_name="tournament",
            name="third_place",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="tournament",
            name="top",
            field=models.PositiveSmallIntegerField(blank=True, null=True),
        ),
        migrations.AlterField(
            model_name="tournament",
            name="system",
            field=models.CharField(
                choices=[
                    ("round_robin", "Round robin"),
                    ("swiss", "Swiss"),
                    ("groups", "Groups and a final"),
                    ("baselines", "Against baselines only"),
                    ("knockout", "Knockout"),
                ],
                default="round_robin",
                max_length=12,
            ),
        ),
    ]
