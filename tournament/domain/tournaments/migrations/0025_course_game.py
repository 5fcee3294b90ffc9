from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0024_on_time_uploads"),
    ]

    operations = [
        migrations.AddField(
            model_name="tournament",
            name="library",
            field=models.CharField(
                blank=True, db_default="", default="", editable=False, max_length=64
            ),
        ),
        migrations.AlterField(
            model_name="tournament",
            name="rules",
            field=models.CharField(default="modern", max_length=120),
        ),
    ]
