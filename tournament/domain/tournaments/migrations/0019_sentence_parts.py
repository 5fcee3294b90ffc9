"""Stores the parts of sentences. Existing rows get None, and only new rows get the default."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("tournaments", "0018_retention"),
    ]

    operations = [
        migrations.AddField(
            model_name="auditevent",
            name="parts",
            field=models.JSONField(editable=False, null=True),
        ),
        migrations.AlterField(
            model_name="auditevent",
            name="parts",
            field=models.JSONField(default=list, editable=False, null=True),
        ),
    ]
