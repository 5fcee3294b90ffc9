import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models

import tournament.core.database.fields


class Migration(migrations.Migration):
    initial = True

    dependencies = [
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name="Course",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("name", models.CharField(max_length=60)),
                (
                    "name_key",
                    tournament.core.database.fields.ExactField(
                        editable=False, max_length=240, unique=True
                    ),
                ),
                ("slug", models.SlugField(max_length=60, unique=True)),
                ("anyone_joins", models.BooleanField(default=True)),
                ("students_choose_teams", models.BooleanField(default=True)),
                ("archived_at", models.DateTimeField(editable=False, null=True)),
            ],
            options={
                "ordering": ["pk"],
            },
        ),
        migrations.CreateModel(
            name="Enrolment",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                (
                    "role",
                    models.CharField(
                        choices=[
                            ("student", "Student"),
                            ("assistant", "Teaching assistant"),
                            ("instructor", "Instructor"),
                            ("owner", "Owner"),
                        ],
                        default="student",
                        max_length=10,
                    ),
                ),
                ("has_left", models.BooleanField(default=False)),
                ("on_roster", models.BooleanField(default=False)),
                ("first_name", models.CharField(blank=True, max_length=150)),
                ("last_name", models.CharField(blank=True, max_length=150)),
                (
                    "email",
                    tournament.core.database.fields.ExactField(
                        blank=True, db_index=True, max_length=254
                    ),
                ),
                (
                    "login",
                    tournament.core.database.fields.ExactField(
                        blank=True, db_index=True, max_length=150
                    ),
                ),
                ("number", models.CharField(blank=True, max_length=150)),
                ("roster_team", models.CharField(blank=True, max_length=150)),
                (
                    "token",
                    tournament.core.database.fields.ExactField(
                        blank=True, db_index=True, max_length=32
                    ),
                ),
                (
                    "course",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="enrolments",
                        to="courses.course",
                    ),
                ),
                (
                    "invited_by",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="+",
                        to=settings.AUTH_USER_MODEL,
                    ),
                ),
                (
                    "user",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="enrolments",
                        to=settings.AUTH_USER_MODEL,
                    ),
                ),
            ],
            options={
                "ordering": ["pk"],
            },
        ),
        migrations.CreateModel(
            name="InvitationMail",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                (
                    "state",
                    models.CharField(
                        choices=[
                            ("queued", "Waiting"),
                            ("running", "Running"),
                            ("done", "Done"),
                            ("failed", "Failed"),
                        ],
                        default="queued",
                        max_length=10,
                    ),
                ),
                ("attempt", models.PositiveIntegerField(default=0)),
                ("owner", models.CharField(blank=True, default="", editable=False, max_length=200)),
                ("lease_until", models.DateTimeField(blank=True, null=True)),
                ("error", models.TextField(blank=True, default="", editable=False)),
                ("rests_until", models.DateTimeField(default=None, editable=False, null=True)),
                ("created_at", models.DateTimeField(auto_now_add=True)),
                ("started_at", models.DateTimeField(blank=True, null=True)),
                ("finished_at", models.DateTimeField(blank=True, null=True)),
                ("is_reminder", models.BooleanField(default=False)),
                (
                    "enrolment",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="mail",
                        to="courses.enrolment",
                    ),
                ),
            ],
            options={
                "abstract": False,
            },
        ),
        migrations.AddConstraint(
            model_name="enrolment",
            constraint=models.UniqueConstraint(fields=("course", "user"), name="enrolled_once"),
        ),
        migrations.AddIndex(
            model_name="invitationmail",
            index=models.Index(fields=["state", "id"], name="invitationmail_state"),
        ),
    ]
