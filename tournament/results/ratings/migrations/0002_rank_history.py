from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("ratings", "0001_ratings")]

    operations = [
        migrations.AddField(
            model_name="teamrating",
            name="earlier_ranks",
            field=models.JSONField(null=True),
        ),
        migrations.AddField(
            model_name="teamrating",
            name="rated_version",
            field=models.PositiveIntegerField(null=True),
        ),
        migrations.AddField(
            model_name="tournamentrating",
            name="ratings",
            field=models.JSONField(null=True),
        ),
        migrations.AddField(
            model_name="tournamentrating",
            name="ratings_key",
            field=models.CharField(db_default="", default="", max_length=64),
        ),
    ]
