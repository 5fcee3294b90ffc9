from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("agents", "0011_submission_import")]

    operations = [
        migrations.AddField(
            model_name="agent",
            name="note",
            field=models.CharField(blank=True, db_default="", default="", max_length=100),
        ),
    ]
