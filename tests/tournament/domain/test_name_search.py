"""Tests that names are found and sorted without regard to case and accents."""

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.classroom.rosters.import_helpers import change, confirm, review
from tournament.classroom.grades.models import Grading
from tournament.domain.agents.enrolled_people import people
from tournament.domain.agents.selectors import teams_matching

pytestmark = pytest.mark.database
NAMES = ["abel", "Álvarez", "Łukasz", "Müller", "Özdemir", "Weiß", "Young", "Ёлкин", "王"]


@pytest.fixture
def staff(client_of, ada):
    rows = [f"A,{name},s{n}@uni.example,{name} team" for n, name in enumerate(reversed(NAMES))]
    client = client_of(ada)
    preview = review(client, "\n".join(["First name,Last name,Email,Team", *rows]))
    confirm(client, change(client, preview, **{"team-names": "keep"}))
    return client


def test_people_and_teams_are_in_alphabetical_order(staff, course):
    assert [one.last_name for one in people(course).filter(role="student")] == NAMES
    assert [team.name.split()[0] for team in teams_matching("", course)] == NAMES


def test_a_search_ignores_case_and_accents(staff, course):
    typed = [
        "ÁBEL",
        "alvarez",
        "lukasz",
        "Mu\u0308ller",
        "özdemir",
        "weiss",
        "a YOUNG",
        "ёлкин",
        "王",
    ]
    for text, name in zip(typed, NAMES, strict=True):
        assert [one.last_name for one in people(course, search=text)] == [name]
        assert [team.name for team in teams_matching(text, course)] == [f"{name} team"]
    Grading.objects.create(course=course, name="Report", parts=parts_of(participation=10))
    assert "Özdemir" in staff.get("/instructor/gradebook/", {"q": "ozdemir TEAM"}).text
