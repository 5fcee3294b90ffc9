from typing import Any

from django.db import migrations, models

from tournament.core.database.fields import ExactField
from tournament.domain.courses.models import new_join_token


def fill(apps: Any, schema_editor: object) -> None:
    """Give each course its own link, and make the course of a site without accounts private.

    In a course that nobody could join unasked and that has no roster, staff added everyone.
    """
    courses = apps.get_model("courses", "Course").objects
    for course in courses.order_by("pk"):
        courses.filter(pk=course.pk).update(join_token=new_join_token())
        if not (course.anyone_joins or course.enrolments.filter(on_roster=True).exists()):
            course.enrolments.update(is_admitted=True)
    if not apps.get_model("accounts", "User").objects.exists():
        courses.update(anyone_joins=False, is_private=True)
    courses.exclude(anyone_joins=False, is_private=True).update(has_unconfirmed_access=True)


class Migration(migrations.Migration):
    dependencies = [("courses", "0011_last_team")]

    operations = [
        migrations.AddField(
            model_name="course",
            name="join_token",
            field=ExactField(db_default="", default=new_join_token, editable=False, max_length=32),
        ),
        migrations.AddField(
            model_name="course",
            name="has_unconfirmed_access",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddField(
            model_name="enrolment",
            name="is_admitted",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AlterField(
            model_name="course", name="anyone_joins", field=models.BooleanField(default=False)
        ),
        migrations.AlterField(
            model_name="course",
            name="is_private",
            field=models.BooleanField(db_default=True, default=True),
        ),
        migrations.RunPython(fill, migrations.RunPython.noop, atomic=True),
    ]
