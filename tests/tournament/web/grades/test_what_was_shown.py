"""Tests that an action on grades does only what its page showed, or shows it first."""

import csv
from decimal import Decimal

import pytest

from tests.tournament.classroom.grades.publishing import override, page_of, release
from tests.tournament.page_forms import Page, visit
from tests.tournament.simulated_term import DAY
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.season.league import DAYS, League, submit
from tournament.classroom.grades import calculated
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.teams import assignment
from tournament.pipeline import entry_controls


@pytest.fixture
def staff(ada, client_of):
    return client_of(ada)


@pytest.fixture
def report(course, ada, rivals):
    return manual.create(course=course, name="Report", maximum=Decimal(20), actor=ada)


@pytest.fixture
def league(clock, staff, rivals):
    league = League(clock, staff, **{"marks-late_penalty": 10})
    league.run = league.play(DAYS[0])
    return league


def grades(league):
    return {str(one.person): one.value for one in calculated.refresh(league.grading)}


def rows_of(download):
    return list(csv.DictReader(download.getvalue().decode("utf-8-sig").splitlines()))


def test_a_teams_grade_does_not_reach_a_student_who_joined_since(
    staff, report, rivals, course, vic
):
    page = visit(staff, page_of(report, rivals[0]))
    assignment.move(course=course, user=vic, to=rivals[0])
    page = page.press("Save grade", value="0", comment="Copied")
    assert not report.overrides.exists()
    page.press("Save grade")
    assert (report.overrides.get().comment, report.override_members.count()) == ("Copied", 2)


@pytest.mark.parametrize("is_cell", [False, True])
def test_a_mark_is_refused_once_the_maximum_has_changed(staff, report, bob, ada, is_cell):
    url = page_of(report, bob)
    page = visit(staff, "/instructor/gradebook/" if is_cell else url)
    manual.update(grading=report, name="Report", maximum=Decimal(100), actor=ada)
    if is_cell:
        form = {"cell": "18", "form_origin": page.tree.xpath("//*[@name='form_origin']/@value")[0]}
        assert staff.post(url, form, headers={"Accept": "*/*"}).status_code == 409
    else:
        assert page.press("Save grade", value="18").values("Save grade")["value"] == ["18"]
    assert not report.overrides.exists()


def test_a_new_comment_is_a_change_that_a_release_shows(staff, report, bob, eve, ada):
    for student in (bob, eve):
        override(staff, report, student, 10, comment="Good")
    release(report, ada)
    override(staff, report, bob, 10, comment="Draft note")
    page = visit(staff, f"/gradings/{report.pk}/publish/")
    assert ("Draft note" in page.text, "1 of 2" in page.text) == (True, True)
    assert api_client(ada).get(f"{API}/gradings/{report.pk}").json()["unpublished_changes"] == 1
    rows = rows_of(staff.get(f"/gradings/{report.pk}/grades.csv?grades=current"))
    assert sorted(row["released"] for row in rows) == ["False", "True"]


def test_a_download_does_not_wait_for_the_background_worker(league, staff, rivals, ada):
    league.release()
    entry = league.run.entries.get(team=rivals[0])
    entry_controls.remove_entry(entry=entry, state="disqualified", reason="", actor=ada)
    rows = rows_of(staff.get("/instructor/gradebook.csv?grades=current"))
    assert {row["team"]: float(row["total"]) for row in rows}[rivals[0].name] == 0


@pytest.mark.parametrize("has_entered", [False, True])
def test_a_penalty_for_code_that_was_free_needs_a_confirmation(league, staff, rivals, has_entered):
    league.give(DAYS[0], rivals[0], hours=72)
    submit(rivals[0])
    league.play(DAYS[0], (4 if has_entered else 1) * DAY)
    question = visit(staff, league.cell_url(DAYS[0], rivals[0]))
    (button,) = question.tree.xpath("//button[@name='applies']")
    question = Page(staff.post(button.get("formaction"), {"applies": "1"}))
    assert not league.run.extensions.get().is_penalised
    assert ("100 → 90" in question.text) == has_entered
    question.press("Apply penalty")
    assert league.run.extensions.get().is_penalised


def test_correcting_a_participation_shows_the_students_marks_first(league, staff, rivals, bob):
    league.release()
    before = grades(league)
    url = f"/people/{bob.enrolments.get().pk}/participation/"
    question = Page(staff.post(url, {"tournament": league.run.pk, "team": rivals[1].pk}))
    assert grades(league) == before
    assert f"{before['bob']:.0f} → {before['eve']:.0f}" in question.text
    question.press("Correct")
    assert grades(league)["bob"] == before["eve"]
