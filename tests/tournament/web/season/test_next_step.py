"""The yellow button of the dashboard, the season and the gradebook over a term."""

from decimal import Decimal

import lxml.html
import pytest
from django.urls import reverse

from tests.tournament.classroom.grades.publishing import override, release
from tests.tournament.factories import make_tournament
from tests.tournament.simulated_term import DAY, make_baselines
from tests.tournament.web.season.league import DAYS, League
from tournament.classroom.courses import lifecycle
from tournament.classroom.disputes.services import open_dispute
from tournament.classroom.grades import calculated
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.series import services as series_services
from tournament.domain.courses.enrolment import appoint
from tournament.domain.tournaments.models import Match

NOTHING = [None] * 3


def steps(league, client=None):
    """Return where each page's yellow button leads. A page has at most one."""
    found = []
    for url in ("/instructor/", league.url, "/instructor/gradebook/"):
        page = lxml.html.fromstring((client or league.staff).get(url).text)
        buttons = page.xpath("//main//*[contains(@class, 'button-main')]")
        assert len(buttons) <= 1, url
        found.append(buttons[0].get("href", buttons[0].get("popovertarget")) if buttons else None)
    return found


@pytest.mark.database
def test_the_steps_of_a_term(league, course, ada, eve, eves_team):
    results, grades = f"{league.base}release/", f"/gradings/{league.grading.pk}/publish/"
    assert steps(league) == NOTHING
    league.play(DAYS[0])
    assert steps(league) == [results] * 3
    league.release("results")
    assert steps(league) == [grades, results, grades]
    match = Match.objects.first()
    open_dispute(match=match, team=eves_team, reason="Unfair", actor=eve)
    assert steps(league) == [match.get_absolute_url()] * 3
    match.job.contests.update(is_open=False)
    calculated.refresh(league.grading)
    league.release("grades")
    assert steps(league) == NOTHING
    for day in DAYS[1:]:
        league.play(day)
    league.release()
    export = ["/instructor/gradebook/fill/", "export", "export"]
    assert steps(league) == export
    report = manual.create(course=course, name="Report", maximum=Decimal(20), actor=ada)
    column = f"/gradings/{report.pk}/column/"
    assert steps(league) == [column, None, column]
    override(league.staff, report, eve, 15)
    assert steps(league)[::2] == [f"/gradings/{report.pk}/publish/"] * 2
    release(report, ada)
    assert steps(league) == export
    lifecycle.archive(course=course)
    assert steps(league) == NOTHING


def test_a_release_waits_for_the_late_window(clock, rivals, staff):
    league = League(clock, staff, late_hours=48)
    league.play(DAYS[0])
    assert steps(league) == NOTHING
    league.play(DAYS[0], 3 * DAY)
    assert steps(league) == [f"{league.base}release/"] * 3


def test_a_weekly_release_leaves_only_the_grades_to_do(clock, rivals, staff):
    league = League(clock, staff, release="weekly", publish_weekday=0)
    league.play(DAYS[0])
    assert steps(league) == NOTHING
    league.play(DAYS[0], 5 * DAY)
    assert steps(league)[0] == f"/gradings/{league.grading.pk}/publish/"


def test_a_grade_that_waits_for_extra_time_is_listed_but_not_next(league, eves_team):
    league.give(DAYS[0], eves_team, hours=100)
    league.play(DAYS[0])
    league.release()
    assert steps(league) == NOTHING
    assert "not been released" in league.staff.get("/instructor/").text


def test_without_a_schedule_the_dashboard_starts_or_creates_a_tournament(league):
    league.play(DAYS[0])
    league.release("results")
    league.staff.post(f"/gradings/{league.grading.pk}/remove/")
    series_services.end(series=league.series)
    assert steps(league)[0] == "/tournaments/new/"
    draft = make_tournament()
    assert steps(league)[0] == draft.get_absolute_url()


def test_the_dashboard_leads_to_the_season_and_gives_an_assistant_no_step(
    league, course, client_of, vic
):
    run = league.play(DAYS[0])
    appoint(course=course, user=vic, role="assistant")
    assert steps(league, client_of(vic)) == NOTHING
    page = client_of(vic).get("/instructor/").text
    assert (league.url in page, run.get_absolute_url() in page) == (True, False)


def test_retiring_a_baseline_opens_the_marks_once_it_has_a_replacement(clock, rivals, staff):
    [old] = make_baselines(1)
    league = League(
        clock, staff, **{"marks-part_0_measure": "best-baseline", f"marks-threshold_{old.pk}": 10}
    )
    url = reverse("agents:retire", args=[old.slug])
    assert staff.post(url, {"retired": 1}).url.endswith("#baselines")
    make_baselines(1, "New")
    assert staff.post(url, {"retired": 1}).url == f"/gradings/{league.grading.pk}/edit/"
