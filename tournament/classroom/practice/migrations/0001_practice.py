import django.db.models.deletion
import django.utils.timezone
from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True

    dependencies = [
        ("agents", "0009_practice"),
    ]

    operations = [
        migrations.CreateModel(
            name="Practice",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("opponents", models.JSONField()),
                ("boards", models.JSONField()),
                ("conditions", models.JSONField()),
                ("seed", models.CharField(max_length=16)),
                ("image", models.CharField(max_length=64)),
                ("planned", models.PositiveIntegerField()),
                ("played", models.PositiveIntegerField(default=0)),
                (
                    "state",
                    models.CharField(
                        choices=[
                            ("waiting", "Waiting"),
                            ("done", "Done"),
                            ("cancelled", "Cancelled"),
                            ("failed", "Failed"),
                        ],
                        db_index=True,
                        default="waiting",
                        max_length=10,
                    ),
                ),
                ("outcome", models.CharField(blank=True, default="", max_length=300)),
                ("team_publishes", models.BooleanField(default=False)),
                ("partner_publishes", models.BooleanField(default=False)),
                ("created_at", models.DateTimeField(default=django.utils.timezone.now)),
                (
                    "agent",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="+",
                        to="agents.agent",
                    ),
                ),
                (
                    "old",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="+",
                        to="agents.agent",
                    ),
                ),
                (
                    "partner",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="+",
                        to="agents.team",
                    ),
                ),
                (
                    "team",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="practices",
                        to="agents.team",
                    ),
                ),
            ],
            options={
                "ordering": ["-pk"],
            },
        ),
        migrations.CreateModel(
            name="PracticeMatch",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("number", models.PositiveIntegerField()),
                ("score", models.IntegerField()),
                ("forfeited", models.BooleanField()),
                ("fingerprint", models.CharField(max_length=16)),
                ("opponent_forfeited", models.BooleanField()),
                ("seconds", models.FloatField()),
                ("replay_sha256", models.CharField(max_length=64)),
                ("logs", models.CharField(max_length=64)),
                ("partner_logs", models.CharField(blank=True, default="", max_length=64)),
                (
                    "practice",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="matches",
                        to="practice.practice",
                    ),
                ),
            ],
            options={
                "ordering": ["practice_id", "number"],
                "constraints": [
                    models.UniqueConstraint(
                        fields=("practice", "number"), name="practice_match_once"
                    )
                ],
            },
        ),
    ]
