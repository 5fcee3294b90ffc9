"""Stores the parts of sentences. Existing rows get None, and only new rows get the default."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("volunteers", "0003_first_course"),
    ]

    operations = [
        migrations.AddField(
            model_name="projectevent",
            name="parts",
            field=models.JSONField(editable=False, null=True),
        ),
        migrations.AlterField(
            model_name="projectevent",
            name="parts",
            field=models.JSONField(default=list, editable=False, null=True),
        ),
    ]
