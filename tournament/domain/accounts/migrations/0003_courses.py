import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models

import tournament.core.database.fields


class Migration(migrations.Migration):
    dependencies = [
        ("accounts", "0002_invited"),
    ]

    operations = [
        migrations.AddField(
            model_name="user",
            name="is_placeholder",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddField(
            model_name="user",
            name="shown_key",
            field=tournament.core.database.fields.ExactField(
                editable=False, max_length=160, null=True, unique=True
            ),
        ),
        migrations.AddField(
            model_name="user",
            name="shown_name",
            field=models.CharField(blank=True, db_default="", default="", max_length=40),
        ),
        migrations.CreateModel(
            name="Identity",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("provider", tournament.core.database.fields.ExactField(max_length=255)),
                ("uid", tournament.core.database.fields.ExactField(max_length=255)),
                (
                    "user",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="identities",
                        to=settings.AUTH_USER_MODEL,
                    ),
                ),
            ],
            options={
                "constraints": [
                    models.UniqueConstraint(fields=("provider", "uid"), name="identity_once")
                ],
            },
        ),
    ]
