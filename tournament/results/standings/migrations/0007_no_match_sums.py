"""Drop the sums of matches, which the `statistics` app computes again from the matches."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [
        ("standings", "0006_scoring"),
    ]

    operations = [
        migrations.RemoveField(
            model_name="sitetotals",
            name="statistics",
        ),
        migrations.RemoveField(
            model_name="tournamenttotals",
            name="statistics",
        ),
    ]
