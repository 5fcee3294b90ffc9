from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("grades", "0009_parts"),
    ]

    operations = [
        migrations.AddField(
            model_name="grade",
            name="run_marks",
            field=models.JSONField(null=True),
        ),
    ]
