"""Tests for the roster preview's questions and limits, and for imports into a running course."""

from __future__ import annotations

import re

import pytest
from django.test import Client

from tests.tournament.classroom.rosters.import_helpers import (
    PAGE,
    change,
    confirm,
    import_roster,
    review,
    roster_entry,
    teams,
    text_of,
)
from tests.tournament.factories import add_agent
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


def roster(*rows, header="First name,Team"):
    """Return a roster as CSV text.

    Each row starts with a first name, from which the email address is built.
    """
    lines = [f"{row.split(',')[0].lower()}@uni.example,{row}" for row in rows]
    return "\n".join([f"Email,{header}", *lines])


def above_the_button(page):
    return text_of(page).partition('name="import"')[0]


def test_only_ticked_people_become_assistants(staff):
    page = review(staff, roster("Al,Student", "Bo,TA", "Cy,TA", header="First name,Role"))
    boxes = re.findall(r'<input[^>]*name="assistants"[^>]*>', above_the_button(page))
    assert [" checked" in box for box in boxes] == [False, False]
    confirm(staff, page, assistants=["2", "4"])
    listed = Enrolment.objects.filter(on_roster=True).values_list("first_name", "role")
    assert dict(listed) == {"Al": "student", "Cy": "assistant"}


def test_an_unknown_status_stops_the_import_until_it_is_answered(staff):
    page = review(staff, roster("Al,Enrolled", "Bo,Deferred", header="First name,Status"))
    assert "Deferred" in above_the_button(page)
    assert confirm(staff, page).status_code == 422
    answer = {page.context["plan"].questions[1].name: "student"}
    confirm(staff, change(staff, page, **answer))
    assert roster_entry("bo").role == "student"


def test_numbers_that_lost_their_zeros_are_the_same_team_and_student(staff):
    import_roster(staff, "First name,SID,Team\nAl,002601,01\nBo,002602,01")
    page = review(staff, "First name,SID,Team\nAl,2601,1\nBo,2602,1.0\nCy,2603,1")
    assert page.context["plan"].changed == []
    confirm(staff, page)
    assert teams() == {"Team 01": {"Al", "Bo", "Cy"}}
    assert Enrolment.objects.get(first_name="Al").number == "002601"


@pytest.mark.parametrize("name", ["01. Feb", "Owls"])
def test_a_renamed_team_keeps_its_submissions(staff, name):
    import_roster(staff, roster("Al,1-2", "Bo,1-2"))
    add_agent(team := Team.objects.get())
    page = review(staff, roster(f"Al,{name}", f"Bo,{name}"))
    moving = change(staff, page, **{"renamed-teams": "move"})
    assert moving.context["plan"].abandoned == [team]
    assert "1-2" in above_the_button(moving)
    confirm(staff, page)
    assert teams() == {"1-2": {"Al", "Bo"}}


def test_a_team_number_reused_in_a_second_roster_needs_a_decision(staff):
    import_roster(staff, roster("Al,1", "Bo,1"))
    page = review(staff, roster("Cy,1", "Di,1"))
    assert confirm(staff, page).status_code == 422
    confirm(staff, change(staff, page, **{"existing-teams": "separate"}))
    import_roster(staff, roster("Cy,1", "Di,1", "Ed,1"))
    assert teams() == {"Team 1": {"Al", "Bo"}, "Team 1 (2)": {"Cy", "Di", "Ed"}}


@pytest.mark.parametrize("answer", ["separate", "together"])
def test_an_answer_about_sections_is_preselected_next_time(staff, answer):
    text = roster("Al,1,A", "Bo,1,A", "Cy,1,B", "Di,1,B", header="First name,Team,Section")
    confirm(staff, change(staff, review(staff, text), sections=answer))
    assert Team.objects.count() == (2 if answer == "separate" else 1)
    assert review(staff, text).context["plan"].changed == []


def test_partners_get_a_free_team_name_and_keep_it(staff, make_team, bob):
    make_team("Team 1", bob)
    header = "First name,Partner first name,Partner email"
    import_roster(staff, roster("Al,Bo,bo@uni.example", header=header))
    import_roster(staff, roster("Cy,Di,di@uni.example", "Al,Bo,bo@uni.example", header=header))
    assert teams() == {"Team 1": {"bob"}, "Team 2": {"Al", "Bo"}, "Team 3": {"Cy", "Di"}}


def test_a_reused_student_number_does_not_silently_replace_a_person(staff):
    import_roster(staff, roster("Al,2601", header="First name,ID"))
    assert import_roster(staff, roster("Bo,2601", header="First name,ID")).status_code == 422
    assert roster_entry("al").number == "2601"


@pytest.mark.parametrize("size", [4_500_000, 7_000_000])
def test_an_oversized_paste_is_rejected_with_the_limit(staff, size):
    assert "4 MB" in text_of(review(staff, "x" * size))


def test_an_oversized_file_is_rejected_with_the_upload_limit(staff, settings):
    settings.UPLOAD_MAX_BYTES = 100_000
    assert "0.1 MB" in text_of(review(staff, b"x" * 200_000))


def test_an_oversized_form_is_rejected_with_its_own_limit(settings):
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = 100_000
    browser = Client(enforce_csrf_checks=True)
    browser.cookies[settings.CSRF_COOKIE_NAME] = "a" * 32
    for url, limit in ((PAGE, "4 MB"), ("/tournaments/new/", "0.1 MB")):
        answer = browser.post(url, {"text": "x" * 200_000})
        assert (answer.status_code, limit in text_of(answer)) == (413, True)


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (["01,01", "02,01"], ["1,1", "2,1"]),
        ([",1.10", ",1.20"], [",1.1", ",1.2"]),
        ([",1.1", ",1.10"], [",1.1", ",1.1"]),
    ],
)
def test_sections_and_decimals_that_lost_their_zeros_move_nobody(staff, before, after):
    def text(cells):
        rows = [f"p{n}@uni.example,{cells[n // 2]}" for n in range(4)]
        return "\n".join(["Email,Section,Team", *rows])

    import_roster(staff, text(before))
    assert Team.objects.filter(is_baseline=False).count() == 2
    assert review(staff, text(after)).context["plan"].changed == []


def test_people_who_cannot_be_imported_are_listed_above_the_button(staff):
    page = review(staff, "Name,Email\nAl Ng & Bo Li,al@uni.example\nCy Wu,")
    warnings = text_of(page).partition('id="roster-plan"')[2].partition('id="import"')[0]
    assert "Bo Li" in warnings
    assert [line.name for line in page.context["review"].unidentified] == ["Cy Wu"]
