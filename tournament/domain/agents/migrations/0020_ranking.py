from typing import Any

from django.db import migrations, models
from django.db.models import Q


def keep_ranks(apps: Any, schema_editor: object) -> None:
    """Keep ranking the teams that have no student of the class, until staff decide."""
    teams = apps.get_model("agents", "Team").objects
    for course in apps.get_model("courses", "Course").objects.order_by("pk"):
        students = course.enrolments.filter(role="student", has_left=False)
        if students.filter(on_roster=True).exists():
            students = students.filter(Q(on_roster=True) | Q(is_admitted=True) | ~Q(lti_id=""))
        members = apps.get_model("agents", "Membership").objects.filter(course=course)
        listed = members.filter(user__in=students.values("user"))
        others = members.exclude(team__in=listed.values("team")).values_list("team", flat=True)
        for key in sorted(set(others)):
            teams.filter(pk=key).update(ranking="unconfirmed")


class Migration(migrations.Migration):
    dependencies = [("agents", "0019_pruned_trials"), ("courses", "0012_private_by_default")]

    operations = [
        migrations.AddField(
            model_name="team",
            name="ranking",
            field=models.CharField(
                choices=[
                    ("", "By Members"),
                    ("ranked", "Ranked"),
                    ("unranked", "Unranked"),
                    ("unconfirmed", "Unconfirmed"),
                ],
                db_default="",
                default="",
                editable=False,
                max_length=12,
            ),
        ),
        migrations.RunPython(keep_ranks, migrations.RunPython.noop, atomic=True),
    ]
