import django.db.models.deletion
import django.utils.timezone
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0012_note_and_join_link"),
        ("courses", "0005_email_retries"),
        ("grades", "0001_a_whole_term"),
        ("series", "0001_a_whole_term"),
        ("tournaments", "0016_timeout_searches"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.AddField(
            model_name="grading",
            name="best_runs",
            field=models.PositiveSmallIntegerField(db_default=1, default=1),
        ),
        migrations.AddField(
            model_name="grading",
            name="course",
            field=models.ForeignKey(
                default=1,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="gradings",
                to="courses.course",
            ),
            preserve_default=False,
        ),
        migrations.AddField(
            model_name="grading",
            name="first_day",
            field=models.DateField(null=True),
        ),
        migrations.AddField(
            model_name="grading",
            name="is_shown_to_students",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="grading",
            name="last_day",
            field=models.DateField(null=True),
        ),
        migrations.AddField(
            model_name="grading",
            name="late_penalty",
            field=models.DecimalField(db_default=0, decimal_places=2, default=0, max_digits=5),
        ),
        migrations.AddField(
            model_name="grading",
            name="series",
            field=models.ForeignKey(
                null=True,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="gradings",
                to="series.series",
            ),
        ),
        migrations.AddField(
            model_name="grading",
            name="thresholds",
            field=models.JSONField(null=True),
        ),
        migrations.AddField(
            model_name="grading",
            name="weight",
            field=models.DecimalField(decimal_places=2, max_digits=5, null=True),
        ),
        migrations.AlterField(
            model_name="grading",
            name="tournament",
            field=models.ForeignKey(
                null=True,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="gradings",
                to="tournaments.tournament",
            ),
        ),
        migrations.CreateModel(
            name="CalculatedGrade",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("value", models.DecimalField(decimal_places=2, max_digits=7)),
                ("reason", models.TextField()),
                (
                    "entry",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="+",
                        to="tournaments.entry",
                    ),
                ),
                (
                    "grading",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="calculated",
                        to="grades.grading",
                    ),
                ),
                (
                    "person",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="+",
                        to="courses.enrolment",
                    ),
                ),
            ],
            options={
                "constraints": [
                    models.UniqueConstraint(fields=("grading", "person"), name="calculated_once")
                ],
            },
        ),
        migrations.CreateModel(
            name="Override",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                (
                    "kind",
                    models.CharField(
                        choices=[("set", "Set the grade"), ("adjust", "Add or deduct marks")],
                        max_length=6,
                    ),
                ),
                ("value", models.DecimalField(decimal_places=2, max_digits=7)),
                ("comment", models.CharField(max_length=300)),
                ("changed_at", models.DateTimeField(default=django.utils.timezone.now)),
                (
                    "actor",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="+",
                        to=settings.AUTH_USER_MODEL,
                    ),
                ),
                (
                    "grading",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="overrides",
                        to="grades.grading",
                    ),
                ),
                (
                    "person",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="overrides",
                        to="courses.enrolment",
                    ),
                ),
                (
                    "team",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="+",
                        to="agents.team",
                    ),
                ),
            ],
            options={
                "constraints": [
                    models.UniqueConstraint(
                        fields=("grading", "person"), name="person_overridden_once"
                    ),
                    models.UniqueConstraint(
                        fields=("grading", "team"), name="team_overridden_once"
                    ),
                ],
            },
        ),
    ]
