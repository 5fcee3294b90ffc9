from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("notices", "0001_a_whole_term"),
    ]

    operations = [
        migrations.AddField(
            model_name="noticemail",
            name="deferred_since",
            field=models.DateTimeField(default=None, editable=False, null=True),
        ),
        migrations.AddField(
            model_name="noticemail",
            name="message_id",
            field=models.TextField(blank=True, default="", editable=False),
        ),
        migrations.AddField(
            model_name="noticemail",
            name="retry_at",
            field=models.DateTimeField(default=None, editable=False, null=True),
        ),
    ]
