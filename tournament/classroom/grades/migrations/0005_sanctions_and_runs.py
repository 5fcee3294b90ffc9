from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("grades", "0004_calculated_grades"),
    ]

    operations = [
        migrations.AddField(
            model_name="calculatedgrade",
            name="sanctions",
            field=models.JSONField(null=True),
        ),
        migrations.AddField(
            model_name="grade",
            name="runs",
            field=models.JSONField(null=True),
        ),
        migrations.AddField(
            model_name="grade",
            name="sanctions",
            field=models.JSONField(null=True),
        ),
    ]
