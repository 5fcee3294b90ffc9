from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0020_ranking"),
        ("tournaments", "0032_master_outages"),
    ]

    operations = [
        migrations.RemoveConstraint(
            model_name="entry",
            name="entry_state_is_known",
        ),
        migrations.AlterField(
            model_name="entry",
            name="state",
            field=models.CharField(
                choices=[
                    ("active", "Active"),
                    ("withdrawn", "Withdrawn"),
                    ("disqualified", "Disqualified"),
                    ("unranked", "Unranked"),
                ],
                default="active",
                max_length=12,
            ),
        ),
        migrations.AddConstraint(
            model_name="entry",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    ("state__in", ["active", "withdrawn", "disqualified", "unranked"])
                ),
                name="entry_state_is_known",
            ),
        ),
    ]
