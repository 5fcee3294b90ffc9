"""Tests that the leaderboard's numbers agree with each other, with its export and other pages."""

import csv
import io
import re
from pathlib import Path

import pytest
from django.contrib.staticfiles.finders import find

from tests.tournament.factories import add_agent, make_played_tournament, make_teams
from tests.tournament.results.ratings.test_recompute import play_and_rate, text, upload
from tests.tournament.simulated_term import make_baselines, update_ratings
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.page_weight import page_weight
from tournament.domain.agents.models import Membership, Team
from tournament.results.ratings.models import TeamRating
from tournament.results.ratings.rank_history import MAX_TREND
from tournament.results.standings.models import TeamTotals
from tournament.web.common.emblems import COLOURS, emblem
from tournament.web.standings.leaderboard_table import (
    TEAMS_PER_PAGE,
    TREND_HEIGHT,
    TREND_WIDTH,
    trend_of,
)

pytestmark = pytest.mark.django_db
DASH = "\N{EN DASH}"


def exported(client):
    content = client.get("/leaderboard.csv").getvalue().decode("utf-8-sig")
    return list(csv.DictReader(io.StringIO(content)))


def total(rows, column):
    return sum(int(row[column]) for row in rows)


@pytest.fixture
def played(db):
    """Return a rated tournament of seven teams that has wins and draws."""
    cup = make_played_tournament(7)
    update_ratings()
    return cup


def test_the_totals_add_up(played, anonymous):
    rows = exported(anonymous)
    assert total(rows, "won") == total(rows, "lost")
    assert total(rows, "matches_won") == total(rows, "matches_lost")
    assert total(rows, "score_difference") == 0 < total(rows, "drawn")
    assert total(rows, "jobs") == 2 * played.jobs.count()
    for row in rows:
        won, drawn, lost, void = (int(row[name]) for name in ("won", "drawn", "lost", "void"))
        assert won + drawn + lost + void == int(row["jobs"])
        assert int(row["points"]) == 3 * won + drawn
        assert float(row["points_per_job"]) == round(int(row["points"]) / int(row["jobs"]), 2)
        assert 1 <= int(row["likely_best"]) <= int(row["rank"]) <= int(row["likely_worst"]) <= 7


def test_a_row_has_the_exported_rating_margin_and_record_and_nothing_else(played, anonymous):
    form = "{rank} {team} {rating} ± {margin} " + DASH.join(("{won}", "{drawn}", "{lost}"))
    assert " ".join(map(form.format_map, exported(anonymous))) in text(anonymous, "/leaderboard/")


def test_the_statistics_page_has_the_other_exported_numbers(played, anonymous):
    page = text(anonymous, "/leaderboard/statistics/")
    for row in exported(anonymous):
        likely = DASH.join(dict.fromkeys((row["likely_best"], row["likely_worst"])))
        assert (
            f"{row['team']} {row['rank']} {likely} {row['tier']} {row['rating']} ± {row['margin']}"
            f" v1 {row['rated_matches']} {row['jobs']} {float(row['points_per_job']):.2f}"
        ) in page


def test_the_public_cannot_tell_that_a_submission_was_rejected(played, bobs_team, anonymous):
    api = f"/api/v1/courses/{played.course.slug}"
    urls = ["/", "/leaderboard/", "/leaderboard/statistics/", "/leaderboard.csv", f"{api}/ratings"]
    teams = anonymous.get(f"{api}/teams").json()
    add_agent(bobs_team, state="rejected")
    assert anonymous.get(f"{api}/teams").json() == teams
    for response in map(anonymous.get, urls):
        assert response.status_code == 200
        assert bobs_team.name.encode() not in response.getvalue()


def test_the_bars_and_the_axis_share_one_scale(played, anonymous):
    html = anonymous.get("/leaderboard/").text
    ticks = [(float(x), int(n)) for x, n in re.findall(r'<text x="([\d.]+)%" y="11">(\d+)', html)]
    (left, low), (right, high) = ticks[0], ticks[-1]
    dots = re.findall(r'<circle cx="([\d.]+)%" cy="7" r="4"', html)
    for x, row in zip(dots, exported(anonymous), strict=True):
        shown = low + (float(x) - left) * (high - low) / (right - left)
        assert shown == pytest.approx(int(row["rating"]), abs=3)


def test_head_to_head_accounts_for_every_pairing_and_match(played, anonymous):
    job = played.jobs.filter(outcome="draw").first()
    url = f"/leaderboard/compare/?team={job.first.team.slug}&team={job.second.team.slug}"
    drawn = 3 - job.first_wins - job.second_wins
    assert f"Pairings 0 1 0 Matches {job.first_wins} {drawn} {job.second_wins}" in text(
        anonymous, url
    )


def test_an_unrated_submission_gets_no_estimate(rivals, anonymous):
    play_and_rate(rivals)
    upload(rivals[0])
    row = exported(anonymous)[0]
    assert (row["rank"], row["version"], row["rated_version"]) == ("1", "2", "1")
    assert row["margin"] == row["likely_best"] == row["tier"] == ""
    for url in ("/leaderboard/", "/leaderboard/compare/?team=night-owls&team=early-birds"):
        page = text(anonymous, url)
        assert "unrated" in page.lower()
        assert f"{row['rating']} ±" not in page
        assert "% chance" not in page


def test_pages_with_movement_and_baselines_are_well_formed(rivals, client_of, bob):
    field = [*rivals, *make_baselines(1)]
    play_and_rate(field)
    cup = play_and_rate([*field, *make_teams(1)], upset=True, rounds=2)
    for url in ("/", "/leaderboard/", cup.get_absolute_url()):
        assert HtmlChecker(client_of(bob).get(url).text).faults == [], url
    rows = exported(client_of(bob))
    moves = re.findall(r'aria-label="(up|down) (\d+)"', client_of(bob).get("/leaderboard/").text)
    assert [int(n) if way == "up" else -int(n) for way, n in moves] == [
        int(row["movement"]) for row in rows if row["movement"] not in ("", "0")
    ]
    assert moves
    assert [row["rank"] for row in rows if row["baseline"] == "True"] == [""]


def test_the_export_escapes_formulas_and_covers_one_course(played, robotics, anonymous):
    Team.objects.filter(pk=played.entries.first().team_id).update(name="=1+1")
    assert "'=1+1" in [row["team"] for row in exported(anonymous)]
    other = anonymous.get(f"{robotics.get_absolute_url()}leaderboard.csv")
    assert b"=1+1" not in other.getvalue()
    assert anonymous.get("/leaderboard.xlsx").getvalue().startswith(b"PK")


def rated_teams(count):
    """Return new teams on the leaderboard, best first."""
    teams = make_teams(count, "Pellet_Pursuers")
    totals = {"jobs": 400, "won": 200, "drawn": 50, "tournaments": 10}
    TeamTotals.objects.bulk_create(TeamTotals(team=team, **totals) for team in teams)
    rating = {"error": 0.3, "link": 0, "drawing": 0, "matches": 300, "version": 12, "band": 2}
    rating |= {"best": 10, "worst": 40, "earlier_ranks": [*range(20, 19 + MAX_TREND)]}
    TeamRating.objects.bulk_create(
        TeamRating(team=team, course_id=team.course_id, mean=n / 30, **rating)
        for n, team in enumerate(teams)
    )
    return teams[::-1]


def test_the_pages_of_100_teams_stay_under_150_kilobytes(anonymous):
    rated_teams(100)
    for page in map(anonymous.get, ("/leaderboard/", "/leaderboard/statistics/")):
        assert page_weight(page.text) < 150_000


def test_every_page_has_the_visitors_team_once_and_in_order(client_of, bob):
    size = TEAMS_PER_PAGE
    teams = rated_teams(2 * size + 1)
    own = teams[size + 3]
    Membership.objects.create(team=own, user=bob)
    first, second, last = [*teams[:size], own], teams[size:-1], [own, teams[-1]]
    for number, expected in {"x": first, 2: second, 99: last}.items():
        page = client_of(bob).get("/leaderboard/", {"page": number})
        assert [row.line.team for row in page.context["table"].rows] == expected
        assert page.text.count("is-own") == 1
        assert page.text.count("follows-gap") == (expected != second)
        assert ("podium-title" in page.text) == (expected == first)


def test_a_trend_ends_at_the_right_edge_with_better_ranks_higher():
    assert trend_of([4], 8) is None
    first, second, last = trend_of([30, 1, 12], 8).points
    assert 0 < first[0] < second[0] < last[0] == TREND_WIDTH
    assert 0 == second[1] < last[1] < first[1] == TREND_HEIGHT


def test_the_teams_of_a_large_course_have_different_emblems():
    assert len({emblem(Team(pk=pk)) for pk in range(1000, 1700)}) == 700
    assert emblem(Team(pk=5, name="Owls")) == emblem(Team(pk=5, name="Renamed"))
    styles = Path(find("css/components.css")).read_text("utf-8")
    assert all(f".emblem-{number} " in styles for number in range(COLOURS))


def test_the_home_page_has_one_main_button(rivals, anonymous, client_of, ada, bob, vic):
    play_and_rate(rivals, crashes=rivals[:1])
    clients = [anonymous, *map(client_of, (ada, bob, vic))]
    pages = [one.get("/", follow=True).text for one in clients]
    assert [page.count("button-main") for page in pages] == [1, 1, 1, 1]
