from django.db import migrations, models

import tournament.core.database.fields


class Migration(migrations.Migration):
    dependencies = [("agents", "0011_submission_import")]

    operations = [
        migrations.AddField(
            model_name="agent",
            name="note",
            field=models.CharField(blank=True, db_default="", default="", max_length=100),
        ),
        migrations.AddField(
            model_name="team",
            name="join_token",
            field=tournament.core.database.fields.ExactField(
                blank=True, db_default="", default="", editable=False, max_length=32
            ),
        ),
    ]
