"""Tests for the one form that gives extra time, on a tournament's tab and on a student's page."""

from datetime import timedelta

import pytest

from tests.tournament.factories import make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import FORM
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.models import Accommodation, Extension, PlannedExtension


@pytest.fixture
def staff(clock, rivals, client_of, ada):
    return client_of(ada)


@pytest.fixture
def series(staff):
    staff.post("/tournaments/new/", FORM | {"last_day": "2026-10-30"})
    return Series.objects.get()


def give(staff, series, team, **changes):
    url, run = "/instructor/extensions/", series.nights.get()
    form = {"team": team.pk, "tournament": f"{series.pk}/{run.night}", "hours": 24, "reason": "Ill"}
    return staff.post(url, form | changes, follow=True)


def test_the_hours_count_from_the_deadline_of_the_chosen_run(staff, series, rivals):
    give(staff, series, rivals[0])
    extension = Extension.objects.get()
    assert extension.until - extension.tournament.submissions_close_at == timedelta(hours=24)
    give(staff, series, rivals[1], tournament=f"{series.pk}/2026-10-28", hours="6")
    page = staff.get("/instructor/?show=extended")
    planned = PlannedExtension.objects.get()
    assert planned.until - series.moment(planned.day) == timedelta(hours=6)
    assert [row.holder for row in page.context["extra_time"]] == rivals
    assert HtmlChecker(page.text).faults == []


def test_extra_time_for_every_deadline_needs_no_reason(staff, series, rivals):
    give(staff, series, rivals[0], tournament="all", reason="")
    assert Accommodation.objects.values_list("team", "hours").get() == (rivals[0].pk, 24)


@pytest.mark.parametrize(
    "wrong",
    [
        {"hours": ""},
        {"hours": "-3"},
        {"reason": ""},
        {"until": "2026-10-23T13:00"},
        {"tournament": "all", "is_penalised": "on"},
        {"tournament": "999"},
    ],
)
def test_invalid_extra_time_changes_nothing(staff, series, rivals, wrong):
    assert give(staff, series, rivals[0], **wrong).status_code == 422
    assert (Extension.objects.count(), Accommodation.objects.count()) == (0, 0)


def test_a_student_gets_their_own_standing_time_and_their_teams_one_off_time(staff, series, bob):
    person = bob.enrolments.get()
    form = form_with(staff.get(person.get_absolute_url()), "hours")
    assert staff.post("/instructor/extensions/", form)["Location"] == person.get_absolute_url()
    assert Accommodation.objects.get().person == person
    run = {"tournament": f"{series.pk}/2026-10-28", "reason": "Ill"}
    staff.post("/instructor/extensions/", form | run)
    assert PlannedExtension.objects.get().team == bob.memberships.get().team


def test_a_team_is_added_to_a_started_tournament(staff, rivals):
    cup = started_tournament(rivals)
    (late,) = make_teams(1)
    url = f"{cup.get_absolute_url()}teams/"
    form = form_with(staff.get(url), "reason")
    assert form["team"] == [str(late.pk)]
    staff.post(url, form)
    assert cup.entries.filter(team=late).exists()


def test_revoking_returns_only_to_a_page_of_the_site(staff, series, rivals):
    for back, expected in (("/people/1/", "/people/1/"), ("//evil.example/", "/instructor/")):
        give(staff, series, rivals[0])
        url = f"/instructor/extensions/{Extension.objects.get().pk}/revoke/"
        assert staff.post(url, {"next": back})["Location"].startswith(expected)
