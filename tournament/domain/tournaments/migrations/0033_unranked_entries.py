from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0032_master_outages"),
    ]

    operations = [
        migrations.AddField(
            model_name="entry",
            name="is_ranked",
            field=models.BooleanField(db_default=True, default=True, editable=False),
        ),
    ]
