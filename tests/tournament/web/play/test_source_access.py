"""Tests for which teams' source code a browser may download to play against or to
verify a match.
"""

from __future__ import annotations

import json
import re

import pytest

from pacman_engine.layout import load_layout
from pacman_engine.match.log import TeamLog
from pacman_engine.runtime import current_image
from pacman_engine.teams.earlier_teams import earlier_teams
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.trials.practice import practise
from tests.tournament.factories import add_agent, enter_teams, finish_job, make_tournament
from tests.tournament.web.api.test_matches import store_logs
from tests.tournament.web.library.games import LIBRARY, set_game
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments.models import Tournament
from tournament.web.common import match_verification

pytestmark = pytest.mark.django_db
TEAMS = [TeamArchive({"myTeam.py": name}, "myTeam.py") for name in (b"owls", b"birds")]
PUBLIC_URLS = [f"/play/teams/{team.sha256}.zip" for team in TEAMS]


@pytest.fixture(scope="module")
def replay():
    board = load_layout("glowworm")
    match = {"board": "b", "layout": board.text, "seed": "1", "side": "red", "opponent": "Birds"}
    return practise(match, *TEAMS, current_image(), print)["replay"]


@pytest.fixture
def match(replay, bobs_team, eves_team):
    """A match of a finished tournament, in which Bob's team played red."""
    for team, archive in zip((bobs_team, eves_team), TEAMS, strict=True):
        add_agent(team)
        team.agents.update(sha256=store.put(archive.to_zip()))
    job = finish_job(enter_teams(make_tournament(state="running"), [bobs_team, eves_team])[0])
    Tournament.objects.update(state="finished")
    job.matches.update(replay_sha256=store.put(json.dumps(replay).encode()))
    return job.matches.first()


def plan(client, match):
    return client.get(f"/matches/{match.pk}/proof.json").json()


def test_students_cannot_download_another_teams_unpublished_code(
    match, anonymous, client_of, bob, ada
):
    for client in (anonymous, client_of(bob)):
        assert plan(client, match)["archives"] == []
        assert client.get(PUBLIC_URLS[1]).status_code == 404
        assert "Early Birds" not in client.get("/play/").text
    assert plan(client_of(bob), match)["reason"] == "The code of Early Birds is not published."
    assert len(plan(client_of(ada), match)["archives"]) == 2


def test_a_published_submission_can_be_played_and_used_for_verification(
    match, anonymous, client_of, bob, ada, eves_team
):
    publish = f"/agents/{eves_team.agents.get().pk}/publish/"
    client_of(ada).post(publish, {"published": "1"})
    assert f'"Early Birds v1" data-url="{PUBLIC_URLS[1]}"' in anonymous.get("/play/").text
    own = client_of(bob)
    fetched = [own.get(url).content for url in plan(own, match)["archives"]]
    assert fetched == [team.to_zip() for team in TEAMS]
    assert plan(anonymous, match)["archives"] == []
    client_of(ada).post(publish)
    assert anonymous.get(PUBLIC_URLS[1]).status_code == 404


def test_only_a_finished_tournaments_code_can_be_published(match, anonymous, client_of, ada):
    cup, client = match.job.tournament.get_absolute_url(), client_of(ada)
    assert f'action="{cup}publish/"' in client.get(f"{cup}settings/").text
    client.post(f"{cup}publish/")
    assert plan(anonymous, match)["archives"] == PUBLIC_URLS
    assert "Published the source code." in client.get(f"{cup}audit/").text
    client.post(f"{cup}unpublish/")
    Tournament.objects.update(state="running")
    assert "action is not available" in client.post(f"{cup}publish/", follow=True).text
    assert not Agent.objects.filter(published=True).exists()


def test_built_in_teams_are_public(anonymous):
    team = find_team("tactician")
    url = f"/play/teams/{team.sha256}.zip"
    assert url in anonymous.get("/play/").text
    assert anonymous.get(url).content == team.to_zip()


def test_built_in_teams_of_earlier_releases_stay_public_for_verifying_old_matches(anonymous):
    assert earlier_teams()
    for team in earlier_teams():
        assert anonymous.get(f"/play/teams/{team.sha256}.zip").content == team.to_zip()


def test_verifying_an_old_match_uses_both_the_current_and_its_own_image(
    match, client_of, ada, monkeypatch
):
    assert plan(client_of(ada), match)["images"] == [current_image().sha256]
    monkeypatch.setattr(
        match_verification.public_sources, "image_digests", lambda: {"plain": "new", "numpy": ""}
    )
    assert plan(client_of(ada), match)["images"] == ["new", current_image().sha256]


@pytest.mark.parametrize(
    ("change", "reason"),
    [({"backend": "native"}, "outside the sandbox"), ({"image": "0" * 64}, "no longer has")],
)
def test_the_verification_plan_explains_why_a_browser_cannot_rerun_a_match(
    replay, ada, change, reason
):
    evidence = {**replay["evidence"], "runtime": replay["evidence"]["runtime"] | change}
    assert (
        reason
        in match_verification.verification_plan({**replay, "evidence": evidence}, [], ada)["reason"]
    )


def test_verifying_and_debugging_use_the_library_of_the_replay(
    match, replay, course, client_of, ada
):
    def stored(changes):
        return store.put(json.dumps(replay | {"evidence": replay["evidence"] | changes}).encode())

    def show(document):
        match.job.matches.update(replay_sha256=store.put(json.dumps(document).encode()))
        return client.get(f"/matches/{match.pk}/debug/red/?data").json()["library"]

    client = client_of(ada)
    store_logs(match.job, TeamLog().document())
    set_game(course, LIBRARY)
    current = set_game(course, Library({"newer.py": b""})).library
    assert show(replay) is None
    assert show({key: replay[key] for key in replay if key != "evidence"})["sha256"] == current
    older = show({**replay, "evidence": replay["evidence"] | {"library": LIBRARY.sha256}})
    assert older["sha256"] == LIBRARY.sha256
    assert plan(client, match)["library"] == older["url"]
    match.job.matches.update(replay_sha256=stored({"library": "0" * 64}))
    assert "library" in plan(client, match)["reason"]


def test_the_csp_allows_wasm_only_where_needed_and_gives_guests_no_network(match, anonymous):
    playing = ["/play/", "/volunteer/", f"/matches/{match.pk}/"]
    for path in (*playing, "/", "/accounts/sign-in/"):
        allowed = re.findall(r"[\w-]*unsafe[\w-]*", anonymous.get(path)["Content-Security-Policy"])
        assert allowed == ["wasm-unsafe-eval"] * (path in playing)
    policy = anonymous.head("/static/js/host/worker.js")["Content-Security-Policy"]
    assert policy == "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'"
