"""Tests that anyone can watch a match and that only a team and the staff can read its debug log."""

from __future__ import annotations

import json

import pytest
from django.urls import reverse

from pacman_engine.match.log import TeamLog
from pacman_engine.match.playback import as_json, build_playback
from pacman_engine.match.replay import parse_replay
from tests.pacman_engine.match.playback import scripted_replays
from tests.tournament.factories import add_agent, enter_teams, finish_job, make_tournament
from tests.tournament.permission_matrix import A, Endpoint, I, M, O, S, T, access_violations, allow
from tournament.core.files import store
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db


def log_with_output(text):
    """Return a team's debug log in which agents 0 and 1 each printed `text` on their first move."""
    call = {"call": "act", "move": 0, "stdout": text, "stderr": "", "drawn": "", "truncated": False}
    return {**TeamLog().document(), "calls": [{**call, "agent": n} for n in (0, 1)]}


@pytest.fixture
def match(bobs_team, make_team):
    """The second match of a pairing, in which Bob's team played blue."""
    teams = [bobs_team, make_team("Larks")]
    for team in teams:
        add_agent(team)
    job = finish_job(enter_teams(make_tournament(state="running"), teams)[0])
    is_first = job.first.team == bobs_team
    logs = [
        store.put(json.dumps([log_with_output(w)] * 3).encode()) for w in ("of bob", "of larks")
    ]
    job.first_logs, job.second_logs = logs if is_first else reversed(logs)
    job.save()
    found = job.matches.get(number=2)
    found.replay_sha256 = store.put(json.dumps(scripted_replays.match({0: "EEE"})).encode())
    found.red_is_first = not is_first
    found.save()
    return found


WALK = [
    Endpoint("/matches/{match}/", allow(A, S, M, I)),
    Endpoint("/matches/{match}/film.json", allow(A, S, M, I)),
    Endpoint("/matches/{match}/replay.json", allow(A, S, M, I)),
    Endpoint("/matches/{match}/notes-blue.json", allow(M, T, I)),
    Endpoint("/matches/{match}/notes-red.json", allow(T, I)),
    Endpoint("/matches/{match}/debug/blue/", allow(M, T, I)),
    Endpoint("/matches/{match}/debug/blue/?data", allow(M, T, I)),
    Endpoint("/matches/{match}/debug/red/", allow(T, I)),
    Endpoint("/matches/{match}/debug/red/?data", allow(T, I)),
    Endpoint("/matches/{match}/picture/", allow(I), "post"),
]


@pytest.mark.parametrize("audience", list(Audience))
def test_debug_logs_are_visible_only_to_their_team_and_staff(audience, match, people):
    assert access_violations(WALK, {"match": match.pk}, audience, people[audience]) == []


def test_the_playback_matches_the_replay_and_supports_etags(match, anonymous):
    url = reverse("replays:film", args=[match.pk])
    response = anonymous.get(url)
    replay = parse_replay(store.get(match.replay_sha256)) | {"red": "Larks", "blue": "Night Owls"}
    assert response.content == as_json(build_playback(replay))
    again = anonymous.get(url, headers={"If-None-Match": response["ETag"]})
    assert (again.status_code, again.content) == (304, b"")


def test_the_playback_is_sent_again_after_an_upgrade(match, anonymous, monkeypatch):
    url = reverse("replays:film", args=[match.pk])
    etag = anonymous.get(url)["ETag"]
    monkeypatch.setattr("tournament.web.common.match_viewer.__version__", "99.0.0")
    assert anonymous.get(url, headers={"If-None-Match": etag}).status_code == 200


def test_a_member_can_read_the_output_of_their_own_agents(match, people):
    notes = people[M].get(reverse("replays:notes", args=[match.pk, "blue"]))
    assert [(call["agent"], call["stdout"]) for call in notes.json()["calls"]] == [(1, "of bob")]
    assert "private" in notes["Cache-Control"]


def test_the_page_offers_each_visitor_what_they_may_read(match, people):
    pages = {who: people[who].get(f"/matches/{match.pk}/").content.decode() for who in people}
    offered = {
        who: [c for c in ("red", "blue") if f"data-notes-{c}" in pages[who]] for who in pages
    }
    assert offered == {A: [], S: [], M: ["blue"], **{one: ["red", "blue"] for one in (T, I, O)}}
    assert 'data-own="blue" data-open="blue"' in pages[M]
    assert 'data-own="" data-open=""' in pages[I]


def test_a_match_whose_replay_is_lost_or_broken_is_not_found(match, anonymous):
    match.replay_sha256 = store.put(b"{}")
    match.save()
    assert anonymous.get(reverse("replays:film", args=[match.pk])).status_code == 404
    store.path(match.replay_sha256).unlink()
    assert anonymous.get(reverse("replays:film", args=[match.pk])).status_code == 404
