from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("tournaments", "0030_more_rounds")]

    operations = [
        migrations.AddField(
            model_name="extension",
            name="may_change_bracket",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="latechoice",
            name="is_for_extra_time",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="latechoice",
            name="last_declined",
            field=models.PositiveIntegerField(null=True),
        ),
        # MySQL needs an index for the foreign key at all times, so the new one comes first.
        migrations.AddConstraint(
            model_name="latechoice",
            constraint=models.UniqueConstraint(
                fields=("tournament", "team", "is_for_extra_time"), name="team_chooses_once"
            ),
        ),
        migrations.RemoveConstraint(model_name="latechoice", name="team_chooses_late_once"),
    ]
