"""Record whether a seed came from a rank. Earlier knockouts did not record it."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0034_waits_and_default_visibility"),
    ]

    operations = [
        migrations.AddField(
            model_name="entry",
            name="has_earned_seed",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
    ]
