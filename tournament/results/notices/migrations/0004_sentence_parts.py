"""Stores the parts of sentences. Existing rows get None, and only new rows get the default."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("notices", "0003_announcements_and_staff_messages"),
    ]

    operations = [
        migrations.AddField(
            model_name="notice",
            name="parts",
            field=models.JSONField(editable=False, null=True),
        ),
        migrations.AlterField(
            model_name="notice",
            name="parts",
            field=models.JSONField(default=list, editable=False, null=True),
        ),
    ]
