import django.db.models.deletion
import django.utils.timezone
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0012_note_and_join_link"),
        ("courses", "0006_course_settings"),
        ("series", "0001_a_whole_term"),
        ("tournaments", "0016_timeout_searches"),
    ]

    operations = [
        migrations.CreateModel(
            name="Accommodation",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("hours", models.PositiveSmallIntegerField()),
                ("reason", models.CharField(blank=True, default="", max_length=200)),
                (
                    "created_at",
                    models.DateTimeField(default=django.utils.timezone.now, editable=False),
                ),
            ],
            options={
                "ordering": ["pk"],
            },
        ),
        migrations.CreateModel(
            name="PlannedExtension",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("day", models.DateField()),
                ("until", models.DateTimeField()),
                ("reason", models.CharField(max_length=200)),
                ("is_penalised", models.BooleanField(default=False)),
                ("counts_for_all", models.BooleanField(default=False)),
            ],
            options={
                "ordering": ["until", "pk"],
            },
        ),
        migrations.CreateModel(
            name="ReplacedSubmission",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("secret", models.CharField(blank=True, default="", editable=False, max_length=64)),
                ("image", models.CharField(blank=True, default="", editable=False, max_length=64)),
            ],
            options={
                "ordering": ["pk"],
            },
        ),
        migrations.RemoveConstraint(
            model_name="job",
            name="pairing_once_per_round",
        ),
        migrations.AddField(
            model_name="entry",
            name="joined_late",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddField(
            model_name="entry",
            name="one_sided",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddField(
            model_name="extension",
            name="accommodated_until",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="extension",
            name="counts_for_all",
            field=models.BooleanField(db_default=True, default=True),
        ),
        migrations.AddField(
            model_name="extension",
            name="excused_until",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="extension",
            name="granted_until",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="extension",
            name="is_penalised",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="job",
            name="extra",
            field=models.PositiveSmallIntegerField(db_default=0, default=0),
        ),
        migrations.AddField(
            model_name="accommodation",
            name="course",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.PROTECT,
                related_name="accommodations",
                to="courses.course",
            ),
        ),
        migrations.AddField(
            model_name="accommodation",
            name="person",
            field=models.ForeignKey(
                null=True,
                on_delete=django.db.models.deletion.CASCADE,
                related_name="accommodations",
                to="courses.enrolment",
            ),
        ),
        migrations.AddField(
            model_name="accommodation",
            name="team",
            field=models.ForeignKey(
                null=True,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="accommodations",
                to="agents.team",
            ),
        ),
        migrations.AddField(
            model_name="plannedextension",
            name="series",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.CASCADE,
                related_name="planned_extensions",
                to="series.series",
            ),
        ),
        migrations.AddField(
            model_name="plannedextension",
            name="team",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.PROTECT, related_name="+", to="agents.team"
            ),
        ),
        migrations.AddField(
            model_name="replacedsubmission",
            name="agent",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.PROTECT, related_name="+", to="agents.agent"
            ),
        ),
        migrations.AddField(
            model_name="replacedsubmission",
            name="entry",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.CASCADE,
                related_name="replaced",
                to="tournaments.entry",
            ),
        ),
        migrations.AddField(
            model_name="job",
            name="first_replaced",
            field=models.ForeignKey(
                null=True,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="+",
                to="tournaments.replacedsubmission",
            ),
        ),
        migrations.AddField(
            model_name="job",
            name="second_replaced",
            field=models.ForeignKey(
                null=True,
                on_delete=django.db.models.deletion.PROTECT,
                related_name="+",
                to="tournaments.replacedsubmission",
            ),
        ),
        migrations.AddConstraint(
            model_name="job",
            constraint=models.UniqueConstraint(
                fields=("tournament", "round", "first", "second", "extra"), name="pairing_is_unique"
            ),
        ),
        migrations.AddConstraint(
            model_name="accommodation",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    models.Q(("person__isnull", True), ("team__isnull", False)),
                    models.Q(("person__isnull", False), ("team__isnull", True)),
                    _connector="OR",
                ),
                name="accommodation_has_one_holder",
            ),
        ),
        migrations.AddConstraint(
            model_name="plannedextension",
            constraint=models.UniqueConstraint(
                fields=("series", "day", "team"), name="run_is_extended_once"
            ),
        ),
    ]
