from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0012_a_whole_term"),
    ]

    operations = [
        migrations.AddField(
            model_name="match",
            name="fingerprint",
            field=models.CharField(blank=True, db_default="", default="", max_length=16),
        ),
    ]
