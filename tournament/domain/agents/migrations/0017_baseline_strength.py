from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0016_trial_level"),
    ]

    operations = [
        migrations.AddField(
            model_name="team",
            name="strength",
            field=models.PositiveSmallIntegerField(editable=False, null=True),
        ),
    ]
