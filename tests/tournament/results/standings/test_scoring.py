"""Tests for tournaments that rank by matches or by average score."""

import csv
import io
from fractions import Fraction
from importlib import import_module

import pytest
from django.apps import apps

from pacman_engine.cli.tables import text_width
from tests.tournament.factories import make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.scripted_results import play_script
from tests.tournament.simulated_term import FORM, play_to_completion
from tests.tournament.web.api.clients import API, api_client
from tournament.classroom.disputes.services import apply_ruling
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.pipeline import entry_controls, job_controls
from tournament.pipeline.planning.seeding import seed_teams
from tournament.processes.terminal import format_standings
from tournament.results.standings.models import EntryTotals, TeamTotals
from tournament.results.standings.selectors import entries_of, head_to_head, history, standings
from tournament.web.static_report.report import write_report

A, B, C, D = (f"Team {number:03}" for number in range(4))
RESULTS = {(A, B): "WWL", (A, C): "WWL", (A, D): "WDD", (B, C): "WWW", (B, D): "WWW", (C, D): "BBB"}
"""A wins the most pairings, B the most matches, and C has the highest score."""
CHOICES = [
    ({}, {A: "9", B: "6", C: "3", D: "0"}),
    ({"win_points": 1, "draw_points": 0.5}, {A: "3", B: "2", C: "1", D: "0"}),
    ({"ranked_by": "matches"}, {B: "21", A: "17", C: "12", D: "2"}),
    (
        {"ranked_by": "matches", "win_points": 1, "draw_points": 0.25},
        {B: "7", A: "5.5", C: "4", D: "0.5"},
    ),
    ({"ranked_by": "score"}, {C: "+2.89", B: "+0.56", A: "+0.33", D: "-3.78"}),
]


@pytest.fixture
def teams(course, runtime_image):
    return make_teams(4)


def played(teams, script=lambda *pair: RESULTS[pair], **settings):
    tournament = started_tournament(teams, **settings)
    play_to_completion(play_script, script=script)
    return Tournament.objects.get(pk=tournament.pk)


def points_of(tournament):
    return [(line.entry.team.name, line.points_text) for line in standings(tournament)]


@pytest.mark.parametrize(("settings", "expected"), CHOICES)
def test_everything_follows_the_choice(teams, client, ada, settings, expected):
    cup = played(teams, **settings)
    numbers, (winner, best) = [*map(float, expected.values())], next(iter(expected.items()))
    assert points_of(cup) == list(expected.items())
    assert EntryTotals.objects.get(rank=1).entry.team.name == winner
    final = Tournament(course=cup.course, system="knockout", seeded_from=cup.slug, secret="00")
    assert [team.name for team in seed_teams(final, teams).seeds] == list(expected)
    table = client.get(f"{cup.get_absolute_url()}standings.csv").getvalue().decode("utf-8-sig")
    assert [float(row["points"]) for row in csv.DictReader(io.StringIO(table))] == numbers
    rows = api_client(ada).get(f"{API}/tournaments/{cup.slug}/standings").json()["items"]
    assert [(row["exact_points"], row["points"]) for row in rows] == [
        (n, round(n)) for n in numbers
    ]
    assert f"<strong>{best}</strong>" in client.get(cup.get_absolute_url()).text
    assert format_standings(cup).splitlines()[2].split()[1:4] == [*winner.split(), best]
    assert history(entries_of(cup.entries.get(team__name=winner).team))[0].points_text == best


def test_the_standings_and_the_report_count_matches(teams, client, tmp_path):
    cup = started_tournament(teams, ranked_by="matches", win_points=2)
    play_to_completion()
    cup.refresh_from_db()
    write_report(cup, tmp_path)
    for page in (client.get(cup.get_absolute_url()).text, (tmp_path / "index.html").read_text()):
        assert "2 points for winning a match" in page
        assert "6\N{NO-BREAK SPACE}won, 0\N{NO-BREAK SPACE}drawn, 3\N{NO-BREAK SPACE}lost" in page


@pytest.mark.database
def test_an_annulled_match_is_no_draw(teams):
    cup = started_tournament(teams[:2], ranked_by="matches")
    play_to_completion()
    apply_ruling(match=Match.objects.get(number=1), ruling="annulled", reason="Timing", actor=None)
    assert [tuple(line.record) for line in standings(cup)] == [(2, 2, 0, 0, 0), (2, 0, 0, 2, 0)]
    Job.objects.update(annulled_matches=0)
    migration = import_module("tournament.domain.tournaments.migrations.0026_scoring")
    migration.count_annulled_matches(apps, None)
    assert Job.objects.get().annulled_matches == 1
    job_controls.requeue(job=Job.objects.get(), actor=None)
    assert Job.objects.get().annulled_matches == 0


@pytest.mark.parametrize(
    ("ranked_by", "expected"), [("matches", [27, 18, 9]), ("score", [1, 0, -1])]
)
def test_a_bye_gives_three_wins_and_changes_no_average(teams, ranked_by, expected):
    swiss = played(teams[:3], lambda *_: "W", system="swiss", rounds=3, ranked_by=ranked_by)
    assert [line.points for line in standings(swiss)] == expected


@pytest.mark.parametrize(("ranked_by", "finalist"), [("pairings", A), ("matches", B), ("score", C)])
def test_the_choice_decides_who_leads_a_group_and_who_meets_next(teams, ranked_by, finalist):
    for system, settings in (("groups", {"group_size": 4}), ("swiss", {"rounds": 3})):
        cup = played(teams, name=system, system=system, ranked_by=ranked_by, **settings)
        assert points_of(cup)[0][0] == finalist


@pytest.mark.database
def test_points_are_exact(teams):
    cup = played(teams[:2], lambda *_: "D", ranked_by="matches", win_points=0.3, draw_points=0.1)
    assert [(line.rank, line.points) for line in standings(cup)] == [(1, Fraction(3, 10))] * 2


def test_totals_of_an_earlier_release_can_still_change(teams):
    cup = played(teams)
    for row in (*EntryTotals.objects.all(), *TeamTotals.objects.all()):
        shorter = {team: numbers[:7] for team, numbers in row.against.items()}
        type(row).objects.filter(pk=row.pk).update(against=shorter)
    entry_controls.remove_entry(
        entry=cup.entries.get(team=teams[3]), state="withdrawn", reason="", actor=None
    )
    assert [one.tally.matches_won for one in head_to_head(teams[0])] == [2, 2]


@pytest.mark.parametrize(
    ("settings", "field"),
    [
        ({"win_points": 1, "draw_points": 2}, "draw_points"),
        ({"draw_points": 0.333}, "draw_points"),
        ({"ranked_by": "score", "win_points": 2}, "win_points"),
        ({"ranked_by": "matches", "format": "knockout"}, "ranked_by"),
    ],
)
def test_points_that_cannot_apply_are_refused(ada, course, settings, field):
    path, body = f"{API}/courses/{course.slug}/tournaments", {"name": "Cup", **settings}
    refused = api_client(ada).post(path, body, content_type="application/json")
    assert [one["field"] for one in refused.json()["errors"]] == [field]


def test_a_series_passes_its_points_on_and_keeps_unsent_ones(clock, rivals, client_of, ada):
    staff, form = client_of(ada), FORM | {"last_day": "2026-10-28"}
    staff.post("/tournaments/new/", form | {"ranked_by": "matches", "draw_points": "0,5"})
    run = Tournament.objects.get()
    assert staff.post(f"/series/{run.series_id}/edit/", form).status_code == 302
    assert Tournament.objects.values_list("ranked_by", "draw_points").get() == ("matches", 0.5)


def test_the_terminals_table_aligns_names_with_combining_vowels(teams):
    cup = played(teams)
    teams[0].name = "टीमें"
    teams[0].save()
    assert len(set(map(text_width, format_standings(cup).splitlines()[1:]))) == 1
