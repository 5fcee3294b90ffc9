"""Tests for the numbers, lists and schedule on the instructor's dashboard."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from tests.tournament.factories import add_agent, enter_teams, finish_job, make_tournament
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.tournaments.models import HIDDEN, Extension

pytestmark = [pytest.mark.django_db, pytest.mark.database]


def in_days(days):
    return timezone.now() + timedelta(days=days)


def listed(client, key):
    """Return the names on one list, after checking that its filter shows their number."""
    context = client.get("/instructor/", {"show": key}).context
    names = [getattr(row, "name", None) or str(row) for row in context["page"]]
    assert context["counts"][key] == len(names)
    return names


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
def hidden_crash(bobs_team, eves_team):
    """Return a finished tournament with hidden results, in which bob's team crashed."""
    for team in (bobs_team, eves_team):
        Check.objects.create(agent=add_agent(team), state="done")
    cup = make_tournament(state="finished", shown_until=HIDDEN)
    finish_job(enter_teams(cup, [bobs_team, eves_team])[0], faults=["crash"])
    return cup


def test_every_number_filters_a_list(staff, make_team, make_user, vic):
    teams = {name: make_team(name, make_user(name.lower())) for name in ("Aa", "Bb", "Cc", "Dd")}
    add_agent(teams["Aa"])
    add_agent(teams["Aa"], state="rejected")
    add_agent(teams["Bb"], state="rejected")
    add_agent(teams["Cc"], state="checking")
    make_team("Abandoned")
    Team.objects.create(name="Baseline", slug="baseline", is_baseline=True)
    cup = make_tournament(submissions_close_at=in_days(1))
    Extension.objects.create(tournament=cup, team=teams["Dd"], until=in_days(2), reason="Illness")
    assert listed(staff, "all") == ["Bb", "Dd", "Cc", "Aa"]
    assert listed(staff, "ready") == ["Aa"]
    assert listed(staff, "missing") == ["Bb", "Dd"]
    assert listed(staff, "checking") == ["Cc"]
    assert listed(staff, "extended") == ["Dd"]
    assert listed(staff, "alone") == ["vic"]
    assert listed(staff, "crashing") == []
    assert listed(staff, "inactive") == ["Abandoned"]
    assert staff.get("/instructor/?show=nonsense&page=x").context["shown"].key == "all"


def test_a_submission_that_cannot_play_in_the_next_tournament_is_missing(staff, bobs_team):
    Agent.objects.filter(pk=add_agent(bobs_team).pk).update(native_only=True)
    make_tournament(submissions_close_at=in_days(1), backend="wasm")
    assert listed(staff, "missing") == [bobs_team.name]


def test_staff_see_real_names(staff, bob, bobs_team):
    bob.enrolments.update(first_name="Robert", last_name="<b>Tables")
    link = f'{bob.enrolments.get().get_absolute_url()}"><bdi>Robert &lt;b&gt;Tables'
    assert link in staff.get("/instructor/").text


def test_only_staff_see_crashes_in_hidden_results(staff, hidden_crash, bob, bobs_team, client_of):
    assert listed(staff, "crashing") == [bobs_team.name]
    assert "Crashing" in staff.get("/instructor/").text
    for path in ("/", "/my-team/", bobs_team.get_absolute_url()):
        assert "Crashing" not in client_of(bob).get(path).text
    add_agent(bobs_team)
    assert listed(staff, "crashing") == []


def test_staff_are_warned_before_an_email_reveals_a_hidden_crash(staff, hidden_crash, bobs_team):
    def revealed():
        page = staff.get("/instructor/message/?show=crashing")
        return page.context["recipients"].crashing_in_hidden_results

    assert revealed() == [bobs_team.name]
    staff.post(f"{hidden_crash.get_absolute_url()}results/", {"results": "public"})
    assert revealed() == []


def test_hidden_results_can_be_released_by_instructors(staff, hidden_crash):
    url = f"{hidden_crash.get_absolute_url()}release/"
    assert url in staff.get("/instructor/").text
    staff.post(f"{hidden_crash.get_absolute_url()}results/", {"results": "public"})
    assert url not in staff.get("/instructor/").text


def test_the_next_deadline_and_the_last_run_are_shown(staff):
    make_tournament("Later", submissions_close_at=in_days(9))
    upcoming = make_tournament("Next", submissions_close_at=in_days(2))
    make_tournament("Forgotten", submissions_close_at=in_days(-2))
    make_tournament("Earlier", state="finished", started_at=in_days(-9))
    last = make_tournament("Last", state="finished")
    make_tournament("Cancelled", state="cancelled", submissions_close_at=in_days(1))
    progress = staff.get("/instructor/").context["progress"]
    assert (progress.upcoming, progress.last) == (upcoming, last)


def test_a_search_stays_within_the_filter_and_finds_inactive_teams(
    staff, bobs_team, make_team, vic
):
    def found(**query):
        page = staff.get("/instructor/", query).context["page"]
        return [getattr(row, "name", None) or str(row) for row in page]

    make_team("Barn Owls")
    assert found(q="owls") == ["Night Owls", "Barn Owls"]
    assert found(q="owls", show="missing") == found(q="bob") == ["Night Owls"]
    assert found(q="owls", show="alone") == []
    assert found(q="vic", show="alone") == ["vic"]


@pytest.mark.parametrize("path", ["/instructor/", "/instructor/message/"])
def test_the_number_of_queries_does_not_grow(path, staff, hidden_crash, make_team, make_user):
    def count():
        staff.get(path)
        with CaptureQueriesContext(connection) as queries:
            staff.get(path)
        return len(queries)

    before = count()
    for number in range(5):
        add_agent(make_team(f"Team {number}", make_user(f"student{number}")))
        make_tournament(f"Run {number}", state="finished", shown_until=HIDDEN)
    assert count() == before
