from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("tournaments", "0031_choices_in_extra_time")]

    operations = [
        migrations.AddField(
            model_name="masterseat",
            name="outages",
            field=models.JSONField(null=True),
        ),
    ]
