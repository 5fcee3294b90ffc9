"""Tests of the `status`, `standings` and `matches` commands against the real site."""

import subprocess
import sys
from datetime import UTC, datetime, timedelta

import pytest
from django.utils import timezone

from pacman_engine.cli.site.text import format_time
from pacman_engine.cli.tables import format_table
from pacman_engine.client.course_settings import saved_course_settings
from tests.tournament.factories import (
    add_agent,
    enter_teams,
    finish_job,
    make_teams,
    make_tournament,
    store_totals,
)
from tournament.domain.accounts.models import AccessToken
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Match, Tournament


@pytest.fixture
def played(bob, bobs_team, eves_team, log_in):
    """Log in as bob, after a tournament in which the first team of each pairing has won."""
    log_in(bob)
    for team in (bobs_team, eves_team):
        add_agent(team)
    tournament = make_tournament(state="finished")
    for job in enter_teams(tournament, [bobs_team, eves_team, *make_teams(1)]):
        finish_job(job, faults=["crash"])
    store_totals(tournament)
    return tournament


def test_status_shows_the_submissions_and_deadlines(cli, played, bobs_team, site_url):
    Course.objects.update(time_zone="Asia/Tokyo")
    add_agent(bobs_team, state="rejected")
    make_tournament("Final", submissions_close_at=datetime(2999, 1, 5, 14, 59, tzinfo=UTC))
    done = cli("status")
    assert (done.code, done.err) == (0, "")
    for text in ("bob", "Night Owls", "v1", "v2", "Final", "23:59"):
        assert text in done.out

    now, day = timezone.now(), timedelta(days=1)
    AccessToken.objects.update(created_at=now - 177 * day, expires_at=now + 3 * day)
    done = cli("status", "--json")
    versions = [done.json[f"{kind}_submission"]["version"] for kind in ("active", "latest")]
    assert (versions, len(done.err.splitlines())) == ([1, 2], 1)
    assert saved_course_settings(site_url, done.json["course"]["slug"])


@pytest.mark.parametrize(
    ("age", "left", "warns"),
    [(0, 7, False), (5, 2, False), (6, 1, True), (165, 15, False), (167, 13, True)],
)
def test_a_token_warns_only_near_the_end_of_its_life(cli, vic, log_in, age, left, warns):
    log_in(vic)
    now, day = timezone.now(), timedelta(days=1)
    AccessToken.objects.update(created_at=now - age * day, expires_at=now + left * day)
    assert bool(cli("status").err) == warns


def test_the_commands_work_in_an_empty_course_without_a_team(cli, vic, log_in):
    log_in(vic)
    assert [cli(command).code for command in ("status", "standings", "matches")] == [0, 0, 0]


def test_standings_mark_the_users_team(cli, played, site_url):
    for arguments in ([], ["spring CUP"], [site_url + played.get_absolute_url()]):
        done = cli("standings", *arguments)
        rows = [line for line in done.out.splitlines() if "Owls" in line or "Birds" in line]
        assert [row.startswith("*") for row in rows] == ["Owls" in row for row in rows] != []
    assert len(cli("standings", "--json", played.slug).json["items"]) == 3
    done = cli("standings", "--json", "autumn")
    assert (done.code, played.slug in done.err) == (2, True)
    Tournament.objects.update(shown_until=played.started_at - timedelta(days=1))
    assert cli("standings", played.slug, "--json").error == "results-hidden"


def test_matches_are_listed_with_their_ids(cli, played):
    def listed(*arguments):
        return cli("matches", "--json", *arguments).json["items"]

    def teams(match):
        return {match[side]["team"]["name"] for side in ("red", "blue")}

    assert ["Night Owls" in teams(match) for match in listed()] == [True] * 6
    assert ["Early Birds" in teams(one) for one in listed("--team", "early birds")] == [True] * 6
    assert len(listed("--limit", 4, "--tournament", played.slug)) == 4
    first_words = [line.split()[0] for line in cli("matches", "--all").out.splitlines() if line]
    assert {int(word) for word in first_words if word.isdigit()} == {
        match.pk for match in Match.objects.all()
    }
    assert cli("matches").code == 0
    assert cli("matches", "--team", "nobody", "--json").error == "unknown-team"


def test_tables_align_wide_characters_and_escape_controls():
    rows = [("吃豆人", 1), ("e\u0301", 22), ("\x1b\n", 3)]
    assert format_table(rows, left={0}) == ["吃豆人   1", "e\u0301       22", "\\x1b     3"]


def test_a_time_is_shown_even_without_the_courses_time_zone():
    assert "2030" in format_time("2030-06-15T12:00:00Z", {"time_zone": "Nowhere/Unknown"})


def test_other_commands_start_without_the_http_client():
    program = (
        "import sys, pacman_engine.cli as cli; cli.main(['teams'])\n"
        "assert not {'ssl', 'http.client', 'urllib.request'} & set(sys.modules)"
    )
    subprocess.run([sys.executable, "-c", program], check=True, capture_output=True)
