"""Tests for matches under a course's own rules."""

from __future__ import annotations

import json

import pytest

from pacman_engine.job import JobError, check_result, job_spec, play_job
from pacman_engine.layout import load_layout
from pacman_engine.match.digests import digest
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.match.replay import verify
from pacman_engine.match.shared_rng_game import SharedRngGame
from pacman_engine.rules import Rules
from pacman_engine.runtime import current_image
from pacman_engine.teams.backends import opener
from pacman_engine.teams.faults import Side
from pacman_engine.teams.helper_teams import IdleTeam
from pacman_engine.teams.interface import BackendUnavailable
from pacman_engine.teams.upload.archive import find_team
from pymw_bridge.interpreter.wasm import Guest
from tests.pacman_engine.teams.conftest import attacker
from tests.timeouts import GENEROUS_LIMITS

LAYOUT = load_layout("glowworm")
REPORTER = """
    import json, capture
    from capture import CaptureRules
    game = CaptureRules().newGame(state.data.layout, [None] * 4, None, 10)
    own = game.state.makeObservation(agent.index)
    print(json.dumps({
        "seen": [state.getAgentPosition(i) is not None for i in range(4)],
        "distances": state.getAgentDistances(),
        "constants": [capture.KILL_POINTS, capture.SIGHT_RANGE > 128, capture.DUMP_FOOD_ON_DEATH,
                      capture.CRASH_PENALTY],
        "own_game": [game.state.data.rules.name, own.getAgentPosition(1) is not None,
                     len(own.getAgentDistances())],
    }))
    return "Stop"
"""


def play(team, rules, backend="none", length=1):
    spec = MatchSpec(LAYOUT, Rules.named(rules), "1", 0, length)
    red, blue = Contestant("Red", opener(backend, team), {}), Contestant("Blue", IdleTeam, {})
    return play_match(spec, red, blue, limits=GENEROUS_LIMITS)


@pytest.mark.parametrize(
    ("rules", "seen", "distances", "constants", "own_game"),
    [
        ("mini-contest", [True] * 4, 0, [0, True, True, 100], ["mini-contest", True, 0]),
        ("points-for-kills", [True, False] * 2, 4, [3, False, False, 1],
            ["points-for-kills", False, 4]),
        ("classic", [True, False] * 2, 4, [0, False, True, 1], ["modern", False, 4]),
    ],
)  # fmt: skip
@pytest.mark.parametrize("backend", ["none", "wasm"])
def test_agents_see_and_simulate_the_courses_rules(
    backend, rules, seen, distances, constants, own_game
):
    (call,) = play(attacker(REPORTER), rules, backend).logs[Side.RED]["calls"]
    report = json.loads(call["stdout"])
    assert (report["seen"], len(report["distances"])) == (seen, distances)
    assert (report["constants"], report["own_game"]) == (constants, own_game)


def test_exact_distances_are_true_for_hidden_opponents_too():
    (call,) = play(attacker(REPORTER), "modern,distances=exact").logs[Side.RED]["calls"]
    (x, y), starts = LAYOUT.starts[0], LAYOUT.starts
    assert json.loads(call["stdout"])["distances"] == [abs(x - a) + abs(y - b) for a, b in starts]


def test_a_forfeit_costs_the_rules_points_and_a_replay_cannot_claim_less():
    replay = play(attacker("return 1 / 0"), "mini-contest").replay
    assert (replay["score"], verify(replay)) == (-100, [])
    forged = {**replay, "score": -1}
    assert "computed score is -100" in verify({**forged, "digest": digest(forged)})[0]


def test_blue_cannot_move_first_where_the_rules_let_red():
    replay = {**play(attacker("return 'Stop'"), "points-for-kills").replay, "starter": 1}
    assert "red move first" in verify({**replay, "digest": digest(replay)})[0]
    with pytest.raises(ValueError, match="red move first"):
        MatchSpec(LAYOUT, Rules.named("points-for-kills"), "1", 1, 4)


def test_the_original_engines_order_draws_no_number_for_a_fixed_starter():
    class Still:
        def getAction(self, state):
            return "Stop"

    team = type("Team", (), {"createTeam": staticmethod(lambda *_: [Still(), Still()])})

    def next_number(rules):
        return SharedRngGame(Rules.named(rules), LAYOUT, "1", 4).play(lambda: team, lambda: team)

    assert next_number("points-for-kills") != next_number("legacy") == next_number("classic")


def test_a_job_plays_its_rules_and_a_result_of_other_rules_is_rejected(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    archive = find_team("greedy")
    (tmp_path / f"{archive.sha256}.zip").write_bytes(archive.to_zip())
    team = {"name": "Greedy", "sha256": archive.sha256}
    common = {"tournament": "t", "job": "j", "red": team, "blue": team, "secret": "s"}
    common |= {"layouts": [LAYOUT], "length": 80, "backend": "none", "repeat_layout": True}
    spec = job_spec(**common, rules="Points-For-Kills, sight=all")
    assert {(one["starter"], one["layout_name"]) for one in spec["matches"]} == {(0, "glowworm")}
    result = play_job(spec)
    assert check_result(spec, result) == []
    assert any("rules" in one for one in check_result({**spec, "rules": "classic"}, result))
    spec["matches"][0]["starter"] = 1
    with pytest.raises(JobError, match="starting team"):
        play_job(spec)


def test_an_image_that_lacks_the_rules_is_refused_and_no_team_is_blamed(monkeypatch):
    call = Guest.call
    monkeypatch.setattr(
        Guest, "call", lambda self, text, fuel: call(self, text.replace("supports", "new"), fuel)
    )
    team = attacker("return 'Stop'")
    with pytest.raises(BackendUnavailable, match=f"{current_image().sha256[:12]} is too old"):
        play(team, "legacy", "wasm")
    assert play(team, "classic", "wasm").replay["faults"] == []
