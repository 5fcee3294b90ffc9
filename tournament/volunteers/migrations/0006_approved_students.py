"""Let the students whom an instructor approved in person, or whose host is trusted, keep computing.

A student who was admitted only by the site's invitation code is not exempted.
"""

from typing import Any

from django.db import migrations


def exempt(apps: Any, schema_editor: object) -> None:
    volunteers = apps.get_model("volunteers", "Volunteer").objects.filter(admitted=True)
    enrolments = apps.get_model("courses", "Enrolment").objects
    hosts = apps.get_model("volunteers", "Host").objects
    trusted = set(hosts.filter(trusted=True).values_list("user", flat=True))
    staff = set(enrolments.exclude(role="student").values_list("user", "course"))
    students = set(enrolments.filter(role="student").values_list("user", "course"))
    for volunteer in volunteers.select_related("user").prefetch_related("courses"):
        user, approver = volunteer.user, volunteer.admitted_by_id
        courses = [course.pk for course in volunteer.courses.all()]
        if user.invited and user.pk not in trusted:
            # Only the latest approver is stored, so the other courses may be due to the code.
            is_only = len(courses) == 1
            courses = [one for one in courses if approver and (is_only or (approver, one) in staff)]
        volunteer.exempt_in.add(*(one for one in courses if (user.pk, one) in students))


class Migration(migrations.Migration):
    dependencies = [("volunteers", "0005_code_access")]

    operations = [migrations.RunPython(exempt, migrations.RunPython.noop)]
