from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0021_knockout"),
    ]

    operations = [
        migrations.AddField(
            model_name=model, name=name, field=models.PositiveSmallIntegerField(null=True)
        )
        for model, name in (
            ("extension", "hours"),
            ("extension", "excused_hours"),
            ("plannedextension", "hours"),
        )
    ]
