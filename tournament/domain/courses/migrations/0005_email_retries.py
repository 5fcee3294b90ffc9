from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("courses", "0004_practice"),
    ]

    operations = [
        migrations.AddField(
            model_name="invitationmail",
            name="deferred_since",
            field=models.DateTimeField(default=None, editable=False, null=True),
        ),
        migrations.AddField(
            model_name="invitationmail",
            name="message_id",
            field=models.TextField(blank=True, default="", editable=False),
        ),
        migrations.AddField(
            model_name="invitationmail",
            name="retry_at",
            field=models.DateTimeField(default=None, editable=False, null=True),
        ),
    ]
