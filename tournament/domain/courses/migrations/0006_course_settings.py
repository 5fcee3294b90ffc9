from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("courses", "0005_email_retries"),
    ]

    operations = [
        migrations.AddField(
            model_name="course",
            name="hides_names",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="course",
            name="is_private",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="course",
            name="max_team_size",
            field=models.PositiveSmallIntegerField(db_default=5, default=5),
        ),
        migrations.AddField(
            model_name="course",
            name="rules",
            field=models.TextField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name="course",
            name="teams_lock_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
    ]
