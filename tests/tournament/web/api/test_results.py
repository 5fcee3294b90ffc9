"""Tests that the API's tournaments, standings and ratings equal what the pages show."""

import json

import pytest
from django.core.cache import cache
from django.db import transaction
from django.utils import timezone

from tests.tournament.factories import make_teams, make_tournament
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import (
    DAY,
    HOUR,
    make_baselines,
    play_jobs,
    play_to_completion,
    update_ratings,
)
from tests.tournament.web.api.clients import API, api_client, problem_of
from tournament.domain.tournaments.models import HIDDEN
from tournament.domain.tournaments.states import EntryState
from tournament.pipeline import controls, entry_controls
from tournament.results.exports.leaderboard import leaderboard_rows
from tournament.results.standings.selectors import tables

CUP = f"{API}/tournaments/tiny-cup"
COLUMNS = {
    "pairings": "jobs",
    "forfeits": "faults",
    "is_baseline": "baseline",
    "points_per_pairing": "points_per_job",
}


def as_exported(items, like):
    """Convert the API's rows to the columns of the export rows `like`."""
    rows = [
        {COLUMNS.get(key, key): value for key, value in item.items()}
        | {"team": item["team"]["name"]}
        for item in items
    ]
    return [{column: row[column] for column in like[0]} for row in rows]


def restrict(cup, results):
    until = {"public": None, "frozen": timezone.now(), "hidden": HIDDEN}[results]
    controls.set_visibility(tournament=cup, actor=None, shown_until=until)


@pytest.mark.parametrize("results", ["public", "frozen", "hidden"])
def test_the_standings_equal_the_export_for_each_caller(
    clock, rivals, ada, bob, anonymous, client_of, results
):
    cup = started_tournament([*rivals, *make_teams(1)])
    play_jobs(1)
    restrict(cup, results)
    clock.shift(HOUR)
    play_jobs(1)
    student = client_of(bob)
    callers = [
        (api_client(ada), client_of(ada), True),
        (api_client(ada, "read"), student, False),
        (api_client(bob), student, False),
        (anonymous, anonymous, False),
    ]
    for has_finished in (False, True):
        for api, browser, is_staff in callers:
            response = api.get(f"{CUP}/standings")
            export = browser.get("/tournaments/tiny-cup/standings.json")
            assert response.status_code == export.status_code
            assert api.get(CUP).json()["results"] == results
            if results == "hidden" and not is_staff:
                assert problem_of(response)[0] == 403
                assert api.get(CUP).json()["match_settings"] is None
                continue
            body, rows = response.json(), json.loads(export.getvalue())["standings"]
            is_frozen = results == "frozen" and not is_staff
            assert as_exported(body["items"], rows) == rows
            assert sum(row["won"] for row in rows) == (1 if is_frozen else 2 + has_finished)
            assert body["is_final"] == (has_finished and not is_frozen)
            assert bool(body["frozen_at"]) == is_frozen
        play_to_completion()


@pytest.mark.parametrize(
    ("system", "results"), [("round_robin", "hidden"), ("swiss", "frozen"), ("groups", "frozen")]
)
def test_no_response_to_a_student_depends_on_withheld_results(
    clock, course, rivals, ada, bob, system, results
):
    rounds = 3 if system == "swiss" else 1
    cup = started_tournament([*rivals, *make_teams(3)], system=system, rounds=rounds, group_size=3)
    play_jobs(1)
    restrict(cup, results)
    clock.shift(HOUR)
    lists = ["tournaments", "deadlines", "ratings", "matches", "matches?team=night-owls"]
    lists += ["matches?tournament=tiny-cup", "matches?limit=1&offset=3"]
    urls = [CUP, f"{CUP}/standings", *(f"{API}/courses/{course.slug}/{one}" for one in lists)]
    clients, seen = (api_client(ada), api_client(bob)), []
    for how in ({}, {"upset": True, "crashes": rivals[:1]}):
        point = transaction.savepoint_create()
        cache.clear()
        play_jobs(**how)
        live = [client.get(f"{CUP}/standings").text for client in clients]
        play_to_completion(**how)
        update_ratings()
        seen.append((live[0], [live[1], *(clients[1].get(url).text for url in urls)]))
        transaction.savepoint_rollback(point)
    (staffs, students), (other_staffs, other_students) = seen
    assert staffs != other_staffs
    assert students == other_students
    assert cup.secret not in str(students)


def test_groups_baselines_and_removed_teams_are_as_on_the_page(rivals, ada):
    teams = [*rivals, *make_teams(3), *make_baselines(1)]
    cup = started_tournament(teams, system="groups", group_size=3)
    play_to_completion()
    removed = cup.entries.get(team=teams[4])
    entry_controls.remove_entry(
        entry=removed, state=EntryState.DISQUALIFIED, reason="Copied", actor=None
    )
    cup.refresh_from_db()
    items = api_client(ada).get(f"{CUP}/standings").json()["items"]
    rows = {row["team"]["slug"]: row for row in items}
    page = tables(cup)
    (baseline,), (out,) = (
        [rows[line.entry.team.slug] for line in page.pop(title)]
        for title in ("Baselines", "Removed")
    )
    assert (baseline["rank"], baseline["is_baseline"]) == (None, True)
    assert (out["rank"], out["state"], out["reason"]) == (None, "disqualified", "Copied")
    assert len(page) == 3
    assert {
        (slug, stage["name"], stage["position"], stage["points"])
        for slug, row in rows.items()
        for stage in row["stages"]
    } == {
        (line.entry.team.slug, title, position, line.tally.points)
        for title, lines in page.items()
        for position, line in enumerate(lines, start=1)
    }


def test_the_ratings_equal_the_leaderboards_export(course, rivals, anonymous):
    started_tournament([*rivals, *make_baselines(1)])
    play_to_completion()
    for is_rated in (False, True):
        items = anonymous.get(f"{API}/courses/{course.slug}/ratings").json()["items"]
        rows = list(leaderboard_rows(course))
        assert as_exported(items, rows) == rows
        assert [item["rating"] is not None for item in items] == [is_rated] * 3
        update_ratings()


def test_only_instructors_see_drafts_and_a_planned_freeze(course, rivals, ada, bob):
    make_tournament("Draft")
    started_tournament([*rivals, *make_teams(1)], shown_until=timezone.now() + DAY)
    play_jobs(1)
    url = f"{API}/courses/{course.slug}/tournaments"
    cup, draft = api_client(ada).get(url).json()["items"]
    assert (draft["state"], draft["teams"], draft["progress"]) == ("draft", None, None)
    assert (cup["results"], bool(cup["frozen_at"]), cup["teams"]) == ("public", True, 3)
    assert [cup["progress"][key] for key in ("done", "waiting", "total")] == [1, 2, 3]
    for client in (api_client(bob), api_client(ada, "read")):
        page = client.get(url).json()
        assert (page["count"], page["items"]) == (1, [cup | {"frozen_at": None, "is_rated": None}])
        for pattern in (f"{API}/tournaments/{{}}", f"{API}/tournaments/{{}}/standings"):
            hidden, missing = (client.get(pattern.format(slug)) for slug in ("draft", "missing"))
            assert (hidden.status_code, hidden.json()) == (404, missing.json())
