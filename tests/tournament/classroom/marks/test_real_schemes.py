"""The schemes of real courses give their known marks, on the site and in `run`."""

import csv
from collections import Counter

import pytest

from tests.tournament.classroom.grades.publishing import release
from tests.tournament.classroom.marks import real_schemes
from tests.tournament.classroom.marks.real_schemes import CASES, Case
from tests.tournament.factories import make_teams
from tests.tournament.processes.run.without_playing import run_without_playing
from tests.tournament.scripted_results import play_script
from tests.tournament.simulated_term import play_to_completion
from tests.tournament.web.course_files.steps import create_from
from tournament.classroom.grades.models import Grading
from tournament.domain.agents.models import Membership
from tournament.pipeline.planning.start import start_tournament


@pytest.fixture
def site(course, ada, client_of, make_user, runtime_image):
    """Return a function that imports, plays and releases a case, and returns its grades."""
    staff = client_of(ada)

    def graded(case, **changes):
        names = [] if course.gradings.exists() else case.names
        for team, name in zip(make_teams(len(names)), names, strict=True):
            team.name = name
            team.save()
            Membership.objects.create(team=team, user=make_user(name))
        create_from(staff, case.file, release="now", **changes)
        column = Grading.objects.last()
        start_tournament(tournament=column.tournament, actor=ada)
        play_to_completion(play_script, script=case.script)
        release(column, ada)
        return {one.person.user.username: one for one in column.grades.all()}

    return graded


@pytest.mark.parametrize("case", CASES)
def test_the_site_gives_the_known_marks(site, case):
    grades = site(case)
    assert {name: str(grades[name].value) for name in case.marks} == case.marks


@pytest.mark.parametrize("case", CASES)
def test_run_gives_the_known_marks(case, course, tmp_path, monkeypatch, runtime_image):
    table = run_without_playing(tmp_path, monkeypatch, case.file, case.names, case.script).marks
    with table.open(encoding="utf-8-sig") as file:
        marks = {row["team"]: row["marks"] for row in csv.DictReader(file)}
    assert {name: marks[name] for name in case.marks} == case.marks
    assert sorted(marks) == case.names


def test_students_read_the_calculation_and_extra_credit_counts(site, client_of, ada):
    grade = site(Case(real_schemes.example("curve"), 4, real_schemes.curve, {}))["T02"]
    page = client_of(grade.person.user).get("/my-team/grades/").text
    assert "59 of 81 points (72.8%) lies between 53% (9 marks) and 88% (15 marks): 12.40." in page
    assert "won 19, drew 2 and lost 6 of 27 matches" in page
    staff = client_of(ada)
    assert "113.33" in staff.get("/instructor/gradebook/").text  # 17 of 15
    assert b",17" in staff.get("/instructor/gradebook.csv").getvalue()


def test_stages_add_up_over_two_columns(site):
    """T33 fails to qualify, and T34 qualifies but is not among the best 32."""

    def script(team, baseline):
        return "W" if team < "T33" else real_schemes.qualifier(team, baseline)

    first = site(Case(real_schemes.QUALIFIER, 34, script, {}))
    final = Case(real_schemes.KNOCKOUT, 34, real_schemes.in_order, {})
    second = site(final, top=32, seeded_from="qualifier")
    assert Counter(one.value for one in second.values()) == {
        8: 1,
        7: 1,
        6: 2,
        5: 4,
        4: 8,
        3: 16,
        0: 2,
    }
    totals = Counter(first[name].value + second[name].value for name in first)
    assert (totals[11], totals[8], totals[3], totals[0]) == (1, 4, 1, 1)
