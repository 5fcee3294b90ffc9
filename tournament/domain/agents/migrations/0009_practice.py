from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0008_courses"),
    ]

    operations = [
        migrations.AddField(
            model_name="team",
            name="allows_practice",
            field=models.BooleanField(db_default=False, default=False),
        ),
    ]
