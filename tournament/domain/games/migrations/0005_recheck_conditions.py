import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0021_private_names"),
        ("games", "0004_maze_dialect"),
    ]

    operations = [
        migrations.AddField(
            model_name="recheck",
            name="conditions",
            field=models.JSONField(default=None, null=True),
        ),
        migrations.AddField(
            model_name="recheck",
            name="is_from_upload",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="recheck",
            name="library",
            field=models.CharField(blank=True, db_default="", default="", max_length=64),
        ),
        migrations.AddField(
            model_name="recheck",
            name="setup",
            field=models.CharField(blank=True, db_default="", default="", max_length=64),
        ),
        migrations.AlterField(
            model_name="recheck",
            name="agent",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.CASCADE,
                related_name="rechecks",
                related_query_name="recheck",
                to="agents.agent",
            ),
        ),
        migrations.AddConstraint(
            model_name="recheck",
            constraint=models.UniqueConstraint(
                fields=("agent", "setup", "library"), name="rechecked_once"
            ),
        ),
    ]
