"""Store whether a course lets its students compute, and which courses a volunteer has asked."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("courses", "0012_private_by_default"),
        ("volunteers", "0004_sentence_parts"),
    ]

    operations = [
        migrations.AddField(
            model_name="volunteer",
            name="exempt_in",
            field=models.ManyToManyField(
                db_constraint=False, related_name="+", to="courses.course"
            ),
        ),
        migrations.AddField(
            model_name="volunteer",
            name="offered_to",
            field=models.ManyToManyField(
                db_constraint=False, related_name="+", to="courses.course"
            ),
        ),
        migrations.CreateModel(
            name="CoursePolicy",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("allows_students", models.BooleanField()),
                (
                    "course",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="+",
                        to="courses.course",
                    ),
                ),
            ],
        ),
    ]
