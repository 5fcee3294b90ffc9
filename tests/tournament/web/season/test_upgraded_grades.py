"""Grades that an earlier release stored look like those that this version stores."""

import re
from importlib import import_module

import pytest
from django.apps import apps

from tests.tournament.classroom.grades.publishing import override
from tests.tournament.web.season.league import DAYS
from tests.tournament.web.season.test_counted_runs import counted
from tournament.classroom.grades import calculated, grading_services
from tournament.classroom.grades.models import CalculatedGrade, Grade, Recalculation
from tournament.classroom.teams import assignment
from tournament.core.background import work_queue
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Entry
from tournament.pipeline import entry_controls
from tournament.processes.periodic_tasks import run_due_actions

pytestmark = pytest.mark.database

EMPTY = {
    "0.2.0": {"basis": "", "run_marks": None, "runs": None},
    "0.9.0": {"basis": "", "run_marks": None},
    "0.16.0": {"basis": ""},
}
"""The fields of a released grade that each release lacked."""
MIGRATION = import_module("tournament.classroom.grades.migrations.0013_complete_earlier_grades")


def master_round():
    """Return the number of calculations."""
    run_due_actions()
    rows = list(Recalculation.objects.filter(state="queued"))
    for row in rows:
        work_queue.run(calculated.KIND, row.pk)
    return len(rows)


def upgrade(release, *, is_recalculated=False):
    """`is_recalculated` stands for a site that has run 0.23.0 and calculated its grades again."""
    master_round()
    Grade.objects.update(**EMPTY[release])
    if not is_recalculated:
        CalculatedGrade.objects.update(basis="")
    MIGRATION.request_calculation(apps, None)
    assert (master_round(), master_round()) == (1, 0)


def pages(league, teams, students):
    cells = [league.cell_url(DAYS[0], team) for team in teams]
    visits = [(league.staff, one) for one in ("/instructor/gradebook/", f"{league.base}release/")]
    visits += [
        (client, one) for client in (league.staff, *students) for one in (league.url, *cells)
    ]
    visits += [(client, one) for client in students for one in ("/my-team/", "/my-team/grades/")]
    texts = (client.get(url, follow=True).text for client, url in visits)
    return [line for text in texts for line in re.sub(r"\b\w{64}\b", "", text).splitlines()]


@pytest.mark.parametrize(
    ("release", "is_recalculated", "released_runs"),
    [("0.2.0", False, 2), ("0.9.0", True, 2), ("0.16.0", False, 4), ("0.16.0", True, 2)],
)
def test_staff_and_students_see_the_same_pages_after_an_upgrade(
    league, rivals, course, make_user, client_of, eve, release, is_recalculated, released_runs
):
    ann = make_user("ann")
    for at, day in enumerate(DAYS):
        assignment.move(course=course, user=ann, to=rivals[at % 2])
        league.play(day, upset=at in (0, 3))
        if at == 0:
            override(league.staff, league.grading, eve, 55)
        league.release("both" if at < released_runs else "results")
    students = [client_of(ann), client_of(eve)]
    master_round()
    league.staff.get(league.url)  # shows the waiting messages
    fresh, stored = pages(league, rivals, students), list(Grade.objects.order_by("pk").values())
    upgrade(release, is_recalculated=is_recalculated)
    assert pages(league, rivals, students) == fresh
    assert list(Grade.objects.order_by("pk").values()) == stored


@pytest.mark.parametrize(("release", "marks"), [("0.16.0", ["100", "20"]), ("0.9.0", [])])
def test_a_student_never_gets_marks_that_changed_after_the_release(
    league, client_of, eve, eves_team, ada, release, marks
):
    for day, upset in zip(DAYS, (True, False), strict=False):
        league.play(day, upset=upset)
        league.release()
    entry = Entry.objects.get(team=eves_team, tournament__night=DAYS[0])
    entry_controls.remove_entry(entry=entry, state="disqualified", reason="", actor=ada)
    upgrade(release)
    assert counted(client_of(eve), league)["Your marks"] == (marks, "60 grade so far")


@pytest.mark.parametrize(("before", "after"), [(2, 3), (3, 1), (1, 2)])
def test_a_released_grade_keeps_its_number_of_runs_if_the_setting_has_changed(
    league, client_of, eve, before, after
):
    grading_services.save(grading=league.grading, best_runs=before)
    for at, day in enumerate(DAYS[:3]):
        league.play(day, upset=at < 2)
        league.release()
    grading_services.save(grading=league.grading, best_runs=after)
    fresh = counted(client_of(eve), league)["Your marks"]
    upgrade("0.16.0")
    assert (counted(client_of(eve), league)["Your marks"], len(fresh[0])) == (fresh, before)


def test_an_archived_course_is_completed_too(league):
    league.play(DAYS[0], upset=True)
    league.release()
    fresh = counted(league.staff, league)
    master_round()
    Course.objects.update(archived_at=league.series.moment(DAYS[1]))
    upgrade("0.16.0")
    assert counted(league.staff, league) == fresh
    assert not Grade.objects.filter(basis="").exists()
