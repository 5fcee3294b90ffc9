from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0016_timeout_searches"),
    ]

    operations = [
        migrations.AddField(
            model_name="extension",
            name="is_penalised",
            field=models.BooleanField(db_default=False, default=False),
        ),
    ]
