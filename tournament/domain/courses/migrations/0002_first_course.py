"""Create the first course and enrol all existing users in it.

Existing instructors had equal rights, so all of them become owners.
"""

from typing import Any

from django.db import migrations


def begin(apps: Any, schema_editor: object) -> None:
    Enrolment = apps.get_model("courses", "Enrolment")
    named = {"name": "Pacman", "name_key": "pacman", "slug": "first"}
    course, _ = apps.get_model("courses", "Course").objects.get_or_create(named, pk=1)
    people = apps.get_model("accounts", "User").objects.filter(enrolments=None).order_by("pk")
    Enrolment.objects.bulk_create(
        (
            Enrolment(course=course, user_id=pk, role="owner" if role == "instructor" else role)
            for pk, role in people.values_list("pk", "role")
        ),
        batch_size=200,
    )


class Migration(migrations.Migration):
    dependencies = [("courses", "0001_courses"), ("accounts", "0003_courses")]

    operations = [migrations.RunPython(begin, migrations.RunPython.noop, atomic=True)]
