"""Tests of the API's list of the caller's deadlines."""

from datetime import datetime

from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone
from icalendar import Calendar

from tests.tournament.factories import add_agent, make_tournament
from tests.tournament.simulated_term import DAY, FORM, HOUR
from tests.tournament.web.api.clients import API, api_client
from tournament.classroom.series import run_extensions
from tournament.classroom.series.calendar_feed import render_calendar
from tournament.classroom.series.planned_deadlines import future_runs
from tournament.domain.agents.selectors import latest_agent
from tournament.domain.tournaments.team_deadlines import deadlines_for
from tournament.pipeline.planning import accommodations, extensions


def deadlines(client, course):
    return client.get(f"{API}/courses/{course.slug}/deadlines").json()["items"]


def times(items):
    return [datetime.fromisoformat(item["deadline"]) for item in items]


def test_a_team_gets_only_its_own_extension_and_tournaments(
    clock, course, rivals, ada, bob, eve, anonymous
):
    now = timezone.now()
    make_tournament("Closed", submissions_close_at=now - HOUR)
    make_tournament("Invited", submissions_close_at=now + 2 * DAY, all_ready=False).teams.add(
        rivals[1]
    )
    cup = make_tournament(submissions_close_at=now + DAY)
    extensions.extend(tournament=cup, team=rivals[0], until=now + 3 * DAY, reason="Flu", actor=ada)
    (own,) = deadlines(api_client(bob), course)
    assert times([own]) == [now + 3 * DAY]
    assert own["extension"]
    assert "Flu" not in str(own)
    assert own["submission"] == {"id": rivals[0].agents.get().pk, "version": 1}
    others = deadlines(api_client(eve), course)
    assert times(others) == [now + DAY, now + 2 * DAY]
    assert [item["extension"] for item in others] == [None, None]
    (common,) = deadlines(anonymous, course)
    assert (times([common]), common["submission"]) == ([now + DAY], None)


def test_the_submission_that_will_play_is_as_on_my_team(clock, course, rivals, bob):
    team = rivals[0]
    native = add_agent(team)
    team.agents.filter(pk=native.pk).update(native_only=True)
    add_agent(team, state="rejected")
    for days, backend in enumerate(("wasm", "native"), start=1):
        make_tournament(backend, backend=backend, submissions_close_at=timezone.now() + days * DAY)
    items = deadlines(api_client(bob), course)
    page = deadlines_for(team, latest_agent(team))
    assert [item["submission"]["version"] for item in items] == [1, 2]
    assert [item["status"] for item in items] == [one.entrant.status_text for one in page]


def test_planned_runs_have_the_calendars_deadlines(clock, course, rivals, ada, bob, eve, client_of):
    client_of(ada).post(
        "/tournaments/new/", FORM | {"first_day": "2026-10-26", "last_day": "2026-10-28"}
    )
    accommodations.grant(holder=bob.enrolments.get(), hours=2, reason="Private", actor=ada)
    run = future_runs(course)[-1]
    until = run.deadline + DAY
    run_extensions.extend(run=run, team=rivals[0], until=until, reason="Trip", actor=ada)
    own, others = (deadlines(api_client(user), course) for user in (bob, eve))
    for items, team in zip((own, others), rivals, strict=True):
        events = Calendar.from_ical(render_calendar(course, team.pk)).events
        assert times(items) == [event.start for event in events]
    assert [a - b for a, b in zip(times(own), times(others), strict=True)] == [
        2 * HOUR,
        2 * HOUR,
        DAY,
    ]
    assert all(item["extension"] for item in own)
    assert not any(reason in str(own) for reason in ("Private", "Trip"))
    assert [bool(item["tournament"]) for item in own] == [True, False, False]
    assert not any(item["extension"] for item in others)


def test_more_deadlines_take_no_more_queries(clock, course, rivals, ada, bob):
    client, counts = api_client(bob), []
    client.get(f"{API}/me")
    for number in range(3):
        cup = make_tournament(f"Cup {number}", submissions_close_at=timezone.now() + DAY)
        until = timezone.now() + (2 + number) * DAY
        extensions.extend(tournament=cup, team=rivals[0], until=until, reason="Flu", actor=ada)
        with CaptureQueriesContext(connection) as queries:
            assert len(deadlines(client, course)) == number + 1
        counts.append(len(queries))
    assert len(set(counts)) == 1
