"""Tests for the card on My team that adds up recent losses."""

from __future__ import annotations

import json
from unittest.mock import Mock

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from pacman_engine.match.analysis import Pattern
from tests.pacman_engine.match.playback.scripted_replays import match
from tests.tournament.factories import add_agent
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion
from tournament.classroom.practice.models import Practice, PracticeMatch
from tournament.core.files import store
from tournament.domain.agents.models import Check, Trial
from tournament.domain.tournaments.models import Match
from tournament.web.agents import losses_card
from tournament.web.agents.recent_losses import recent_losses

pytestmark = pytest.mark.django_db


def stored_loss(side: str = "blue") -> str:
    """Store a match in which `side` stands still and loses."""
    raid = {0: "EEEEEESWW"} if side == "blue" else {1: "WWWWWWSEE"}
    return store.put(json.dumps(match({**raid, 2: "-" * 120})).encode())


def make_replays_real() -> None:
    """Replace the made-up replays of tournament matches by ones that can be analysed."""
    for winner, loser in (("red", "blue"), ("blue", "red")):
        Match.objects.filter(winner=winner).update(replay_sha256=stored_loss(loser))


@pytest.fixture
def card(client_of, bob):
    client = client_of(bob)
    return lambda: client.get("/my-team/").context["losses_card"]


@pytest.fixture
def lost_tournament(rivals):
    started_tournament(rivals)
    play_to_completion(upset=True)
    make_replays_real()


def add_trial(agent, *changes):
    lost = {
        "opponent": "greedy",
        "side": "blue",
        "score": -2,
        "fault": None,
        "replay": stored_loss(),
    }
    Trial.objects.create(agent=agent, report={"matches": [lost | one for one in changes]})


def add_practice(agent, count, old=None):
    practice = Practice.objects.create(
        team=agent.team, agent=agent, old=old, opponents=["greedy"], boards=[["small", ""]],
        conditions={}, seed="1", planned=count, state="done",
    )  # fmt: skip
    for place in range(count):
        replay = stored_loss(practice.match_at(place)[1].side)
        PracticeMatch.objects.create(
            practice=practice, number=place + 1, score=-2, forfeited=False,
            opponent_forfeited=False, seconds=1, replay_sha256=replay,
        )  # fmt: skip


def test_the_card_names_the_main_pattern_and_links_to_its_move(
    lost_tournament, card, client_of, bob
):
    pattern = card().pattern
    assert pattern.label == Pattern.STUCK.label
    assert "3 of 3" in pattern.frequency
    assert card().rows[-1].texts == ["100%", "100%"]
    assert pattern.url.startswith("/matches/")
    page = client_of(bob).get("/my-team/").text
    assert f'href="{pattern.url}"' in page
    assert pattern.tip
    assert pattern.tip in page


def test_pruned_missing_and_overruled_matches_are_skipped(lost_tournament, card):
    for number, change in enumerate(
        ({"replay_sha256": ""}, {"replay_sha256": "0" * 64}, {"ruling": "annulled"}), 1
    ):
        assert card()
        Match.objects.filter(number=number).update(**change)
    assert card() is None


def test_the_active_submission_is_preferred_once_it_has_lost(lost_tournament, rivals, card):
    old, new = rivals[0].agents.get(), add_agent(rivals[0])
    Check.objects.create(agent=new, state="done")
    assert f"v{old.version}" in card().caption
    add_practice(new, 4, old=old)
    assert f"v{new.version}" in card().caption
    assert "2 of 2" in card().pattern.frequency


def test_only_trial_matches_lost_on_points_to_an_opponent_count(rivals):
    agent = rivals[0].agents.get()
    add_trial(agent, {"score": 2}, {}, {"opponent": "self"}, {"fault": {"move": 3}})
    recent = recent_losses(agent, [])
    assert recent
    assert [one.url for one in recent.losses] == [f"/agents/{agent.pk}/matches/2/"]


def test_more_losses_need_no_more_queries_and_no_second_analysis(rivals, card, monkeypatch):
    monkeypatch.setattr(losses_card, "analyse", analyse := Mock(wraps=losses_card.analyse))
    counts = []
    for matches in (2, 12):
        add_practice(rivals[0].agents.get(), matches)
        with CaptureQueriesContext(connection) as queries:
            assert card()
        counts.append(len(queries))
    assert counts[0] == counts[1]
    assert analyse.call_count <= 2  # one replay for each side
