"""Tests for the page of a team's matches, and for the download of their replays."""

import csv
import io
import re
from html import unescape
from zipfile import ZipFile

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils.http import content_disposition_header

from pacman_engine.cli import main
from tests.tournament.factories import (
    enter_teams,
    finish_jobs,
    make_teams,
    make_tournament,
)
from tests.tournament.web.agents.test_losses_card import make_replays_real
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import HIDDEN, Job, Match
from tournament.web.agents import match_list_card, replay_zip

pytestmark = pytest.mark.django_db

PAGE = "/teams/team-000/matches/"
ZIP = f"{PAGE}replays.zip"


def play(name, teams, **fields):
    tournament = make_tournament(name, state="finished", **fields)
    finish_jobs([(job, "first", None, None) for job in enter_teams(tournament, teams)])
    return tournament


@pytest.fixture
def teams():
    return make_teams(3)


@pytest.fixture
def cup(teams):
    return play("Cup", teams)


@pytest.fixture
def league():
    return Series.objects.create(course_id=FIRST, name="League", at="02:00")


def listed(client, url=PAGE, **query):
    response = client.get(url, query)
    assert response.status_code == 200
    return [row.match for row in response.context["card"].rows]


def downloaded(client, **query):
    """Return the zip file and the rows of its index."""
    archive = ZipFile(io.BytesIO(client.get(ZIP, query).getvalue()))
    return archive, list(
        csv.DictReader(io.StringIO(archive.read("matches.csv").decode("utf-8-sig")))
    )


def options(response, name):
    return [value for value, _ in response.context["form"].fields[name].choices if value]


def test_each_parameter_filters_the_page_and_the_download(anonymous, teams, cup, league):
    run = play("Run", teams[:2], series=league)
    everything = listed(anonymous)
    assert [one.job.tournament for one in everything] == [run] * 3 + [cup] * 6
    team = teams[0]
    filters = {
        ("tournament", "cup"): lambda one: one.job.tournament == cup,
        ("league", league.pk): lambda one: one.job.tournament == run,
        ("submission", 1): lambda one: True,
        ("layout", "two"): lambda one: one.number == 3,
        ("layout", "RANDOM"): lambda one: False,
        ("colour", "blue"): lambda one: one.blue.team == team,
        ("result", "drawn"): lambda one: one.winner == "draw",
        ("opponent", teams[2].slug): lambda one: teams[2] in (one.red.team, one.blue.team),
    }
    for (name, value), is_selected in filters.items():
        expected = list(filter(is_selected, everything))
        assert listed(anonymous, **{name: value}) == expected, name
        index = downloaded(anonymous, **{name: value})[1]
        assert [(int(row["job"]), int(row["number"])) for row in index] == [
            (one.job_id, one.number) for one in expected
        ]


@pytest.mark.database
def test_a_wrong_value_is_refused_with_a_message(anonymous, cup):
    names = ("tournament", "league", "submission", "layout", "colour", "result", "opponent")
    for value in ("<b>no</b>", "9" * 5000, "\0", "0", "RANDOM1", "²😀"):
        for url in (PAGE, ZIP):
            response = anonymous.get(url, dict.fromkeys(names, value))
            assert response.status_code == 422
            assert set(response.context["form"].errors) == set(names)
            assert response.text.count('class="errorlist"') == len(names)
            assert not any(one in response.text for one in ("<b>no", "9" * 100, "/matches/1/"))


def test_objects_of_another_course_and_drafts_are_wrong_values(anonymous, cup, ida):
    other = create_course(name="Robotics", owner=ida)
    Team.objects.filter(pk=make_teams(1)[0].pk).update(course=other)
    make_tournament("Theirs", state="finished", course=other)
    make_tournament("Draft")
    league = Series.objects.create(course=other, name="Theirs", at="02:00")
    queries = ("tournament=theirs", "tournament=draft", f"league={league.pk}", "opponent=team-003")
    assert {anonymous.get(f"{PAGE}?{query}").status_code for query in queries} == {422}


def test_a_team_or_tournament_without_common_matches_gives_an_empty_list(anonymous, cup, league):
    play("Others", make_teams(2))
    for query in ({"tournament": "others"}, {"opponent": "team-003"}, {"league": league.pk}):
        assert listed(anonymous, **query) == []


def test_random_mazes_share_one_option_but_each_can_be_named(anonymous, teams):
    play("Cup", teams, layouts=["one"])
    for match in Match.objects.filter(number=3):
        Match.objects.filter(pk=match.pk).update(layout_name=f"RANDOM{match.pk}")
    assert options(anonymous.get(PAGE), "layout") == ["one", "RANDOM"]
    maze, _ = listed(anonymous, layout="RANDOM")
    assert listed(anonymous, layout=maze.layout_name) == [maze]


def test_only_staff_who_name_a_hidden_tournament_or_its_league_see_it(
    anonymous, client_of, ada, teams, league
):
    play("Run", teams, series=league, shown_until=HIDDEN)
    make_replays_real()
    staff = client_of(ada)
    assert listed(staff) == listed(anonymous) == listed(anonymous, league=league.pk) == []
    assert downloaded(anonymous, league=league.pk)[0].namelist() == ["matches.csv"]
    assert [anonymous.get(f"{url}?tournament=run").status_code for url in (PAGE, ZIP)] == [403, 403]
    page = anonymous.get(PAGE)
    assert [options(page, name) for name in ("opponent", "submission", "layout")] == [[], [], []]
    for query in ({"tournament": "run"}, {"league": league.pk}):
        assert len(listed(staff, **query)) == len(downloaded(staff, **query)[1]) == 6


def test_the_next_page_and_the_download_keep_the_filter(anonymous, cup, monkeypatch):
    expected = listed(anonymous, layout="one")
    monkeypatch.setattr(match_list_card, "PER_PAGE", 3)
    page = anonymous.get(PAGE, {"layout": "one"}).text
    [following] = re.findall(r'href="(\?page=[^"]+)"', page)
    assert listed(anonymous, PAGE + unescape(following)) == expected[3:] != []
    assert f'href="{ZIP}?layout=one"' in page


def test_the_number_of_queries_does_not_grow(anonymous, teams, cup, league):
    def queries(url):
        with CaptureQueriesContext(connection) as captured:
            anonymous.get(url).getvalue()
        return len(captured)

    queries(PAGE)
    before = queries(PAGE), queries(ZIP)
    for name in ("Monday", "Tuesday"):
        play(name, [*make_teams(2), *teams], series=league)
    assert (queries(PAGE), queries(ZIP)) == before


def test_the_replays_are_the_single_downloads_and_can_be_verified(anonymous, teams, cup, tmp_path):
    make_replays_real()
    Team.objects.filter(pk=teams[1].pk).update(name="=1+1 ../Сова")
    archive, index = downloaded(anonymous)
    included = [row for row in index if row["file"]]
    assert sorted(archive.namelist()) == sorted(["matches.csv", *(one["file"] for one in included)])
    assert len(included) == 2
    for row in included:
        match = Match.objects.get(job=row["job"], number=row["number"])
        single = anonymous.get(f"{match.get_absolute_url()}replay.json")
        assert archive.read(row["file"]) == single.content
        assert single["Content-Disposition"] == content_disposition_header(True, row["file"])
        assert "/" not in row["file"]
    assert "'=1+1 ../Сова" in {row["opponent"] for row in index}
    assert main(["verify", *(archive.extract(row["file"], tmp_path) for row in included)]) == 0


def test_the_index_lists_matches_whose_replay_is_gone(anonymous, cup):
    make_replays_real()  # only those of the matches with a winner
    Job.objects.filter(pk=listed(anonymous)[0].job_id).update(pruned_after_days=30)
    archive, index = downloaded(anonymous)
    assert [row["replay"] for row in index] == [*["pruned"] * 3, "included", "missing", "missing"]
    assert len(archive.namelist()) == 2


@pytest.mark.parametrize("limit", ["MAX_REPLAYS", "MAX_MATCHES"])
def test_too_large_a_download_is_neither_offered_nor_built(anonymous, cup, monkeypatch, limit):
    monkeypatch.setattr(replay_zip, limit, 4)
    page, refusal = anonymous.get(PAGE), anonymous.get(ZIP)
    problem = page.context["card"].size_problem
    assert problem
    assert (ZIP in page.text, problem in page.text) == (False, True)
    assert (refusal.status_code, problem in refusal.text) == (422, True)
    assert len(downloaded(anonymous, layout="one")[1]) == 4


def test_my_results_link_to_the_list_and_to_each_opponents_matches(job, client_of, bob):
    page = client_of(bob).get("/my-team/results/").text
    for query in ("", "?opponent=early-birds"):
        url = f"/teams/night-owls/matches/{query}"
        assert f'href="{url}"' in page
        assert listed(client_of(bob), url) == list(job.matches.all())
