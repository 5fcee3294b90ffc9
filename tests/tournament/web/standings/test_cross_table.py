"""Tests for the cross-table page: cell contents, lazily loaded GIFs and live updates."""

from __future__ import annotations

import re

import pytest
from django.utils.html import strip_tags

from tests.tournament.factories import (
    SHA,
    add_agent,
    add_gifs,
    enter_teams,
    finish_job,
    make_played_tournament,
    make_teams,
    make_tournament,
)
from tournament.domain.tournaments.states import EntryState, JobWinner, TournamentState
from tournament.pipeline import controls, entry_controls

pytestmark = pytest.mark.django_db
PAGE = "/tournaments/spring-cup/cross-table/"


def _cells(client):
    html = client.get(PAGE).content.decode()
    return re.findall(r'<a class="cell cell-(\w+)"[^>]*aria-label="([^"]*)"[^>]*>(.*?)</a>', html)


def _one_job(outcome, **result):
    tournament = make_tournament(state=TournamentState.RUNNING)
    (job,) = enter_teams(tournament, make_teams(2))
    finish_job(job, outcome, **result)
    return tournament


def test_a_cell_shows_the_score_difference_if_it_broke_the_tie(anonymous):
    _one_job(JobWinner.FIRST, score=4, wins=(1, 1))
    (won, won_label, won_text), (lost, _, lost_text) = _cells(anonymous)
    assert (won, lost) == ("win", "loss")
    assert "+4" in won_text
    assert "1\N{EN DASH}1" in won_text
    assert "\N{MINUS SIGN}4" in lost_text
    assert won_label.startswith(strip_tags(won_text))
    assert won_label.endswith(
        "won, matches 1\N{EN DASH}1, score difference +4, which broke the tie"
    )


@pytest.mark.parametrize(
    ("outcome", "wins"),
    [(JobWinner.FIRST, (2, 0)), (JobWinner.DRAW, (1, 1)), (JobWinner.VOID, (0, 0))],
)
def test_a_cell_hides_the_score_difference_if_it_broke_no_tie(outcome, wins, anonymous):
    _one_job(outcome, score=0 if outcome != JobWinner.FIRST else 7, wins=wins)
    for _, html, text in _cells(anonymous):
        assert "broke the tie" not in html
        assert "cell-decided" not in text


def test_gifs_are_not_loaded_with_the_page(anonymous):
    tournament = make_played_tournament(5)
    add_gifs(tournament)
    html = anonymous.get(PAGE).content.decode()
    assert html.count("data-film") == 5 * 4
    assert SHA not in html
    preview = anonymous.get(f"/jobs/{tournament.jobs.first().pk}/film/").content.decode()
    assert f'src="/gifs/{SHA}.gif"' in preview
    assert f'srcset="/gifs/{SHA}.png"' in preview


def test_a_job_without_a_gif_has_no_preview(anonymous):
    job = make_played_tournament(2).jobs.get()
    assert "data-film" not in anonymous.get(PAGE).content.decode()
    assert anonymous.get(f"/jobs/{job.pk}/film/").status_code == 404


def test_a_full_block_of_the_cross_table_stays_under_80_kb(anonymous):
    add_gifs(make_played_tournament(16))
    assert len(anonymous.get(PAGE).content) < 80_000


def _live(client, **headers):
    return client.get("/tournaments/spring-cup/live/cross-table/", headers=headers)


def test_the_cross_table_updates_while_the_tournament_runs(anonymous):
    tournament = make_tournament(state=TournamentState.RUNNING)
    job = enter_teams(tournament, make_teams(2))[0]
    assert 'data-live="/tournaments/spring-cup/live/cross-table/?rows=0' in str(
        anonymous.get(PAGE).content
    )
    assert "waiting to be played" in _live(anonymous).content.decode()
    finish_job(job, JobWinner.FIRST)
    assert "won, matches 2\N{EN DASH}1" in _live(anonymous).content.decode()
    controls.finish_if_complete(tournament=tournament)
    assert "data-live" not in _live(anonymous).content.decode()


@pytest.mark.parametrize("part", ["cross-table", "standings"])
def test_an_unchanged_live_table_is_served_from_cache(
    part, client_of, bob, bobs_team, anonymous, django_assert_max_num_queries
):
    add_agent(bobs_team)
    tournament = make_tournament(state=TournamentState.RUNNING)
    jobs = enter_teams(tournament, [bobs_team, *make_teams(2)])
    url, browser = f"/tournaments/spring-cup/live/{part}/", client_of(bob)
    response = browser.get(url)
    with django_assert_max_num_queries(7):
        again = browser.get(url, headers={"if-none-match": response["ETag"]})
    assert (again.status_code, again.content) == (304, b"")
    with django_assert_max_num_queries(4):  # The first request has cached the table.
        other = anonymous.get(url)
    assert 'class="is-own"' in response.content.decode()
    assert 'class="is-own"' not in other.content.decode()
    finish_job(jobs[0])
    assert browser.get(url, headers={"if-none-match": response["ETag"]}).status_code == 200


def test_a_withdrawal_updates_the_table_immediately(anonymous):
    tournament = make_tournament(state=TournamentState.RUNNING)
    for job in enter_teams(tournament, make_teams(3)):
        finish_job(job)
    before = _live(anonymous)
    entry = tournament.entries.first()
    entry_controls.remove_entry(entry=entry, state=EntryState.WITHDRAWN, reason="", actor=None)
    after = _live(anonymous, **{"if-none-match": before["ETag"]}).content.decode()
    assert entry.team.name in before.content.decode()
    assert entry.team.name not in after
