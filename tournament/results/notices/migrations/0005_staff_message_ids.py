"""Gives emails from the staff a Message-ID column. Their foreign key used to have that name."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("notices", "0004_sentence_parts")]

    operations = [
        migrations.RenameField("staffmessagemail", "message", "staff_message"),
        migrations.AddField(
            "staffmessagemail",
            "message_id",
            models.TextField(blank=True, default="", editable=False),
        ),
    ]
