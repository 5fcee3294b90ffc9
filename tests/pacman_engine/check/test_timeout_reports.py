"""Tests that matches, checks and commands show the line of a timeout, with unchanged results."""

from __future__ import annotations

from functools import partial
from itertools import count

import pytest

from pacman_engine import errands
from pacman_engine.check import STEPS, check_agent, upload_check
from pacman_engine.layout import load_layout
from pacman_engine.match.timeout_search import TeamTimeouts
from pacman_engine.runtime import current_image
from pacman_engine.teams.faults import Side
from pacman_engine.teams.upload.archive import find_team
from pacman_engine.trials import matches as trial_matches
from pacman_engine.trials.plan import new_trial
from pacman_engine.trials.practice import plain_match, practise, practise_against_recording
from tests.pacman_engine.cli.cli_runner import run
from tests.pacman_engine.match.timeout_teams import assert_names_line, marked_line, team
from tests.pacman_engine.trials.trial_results import released_trial

SLEEP = "time.sleep(60)  # here"
TEAM, BASELINE = team(act=SLEEP), find_team("baseline")
BOARD = load_layout("glowworm")
MATCH = {"board": BOARD.name, "layout": BOARD.text, "seed": "7", "side": "blue", "opponent": "x"}


def without_search(function):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(TeamTimeouts, "locate", lambda *args: None)
        return function()


def test_the_editor_names_the_line_in_normal_and_debug_runs():
    image = current_image()
    played = practise(MATCH, TEAM, BASELINE, image, lambda update: None)
    match = plain_match(MATCH, TEAM, BASELINE, image)
    plain = match.play()
    assert played["replay"] == match.replay(plain)
    assert played["fault"]["hint"] == plain.logs[Side.BLUE]["fault"]["hint"]
    again = practise_against_recording(
        played["replay"], Side.BLUE, TEAM, BASELINE, image, lambda update: None
    )
    for result in (played, again):
        assert_names_line(result["fault"], TEAM)
        assert result["notes"]["blue"]["fault"]["message"] == result["fault"]["message"]


def test_a_practice_match_on_the_server_names_the_line(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    files = {"team.zip": TEAM, "opponent.zip": BASELINE}
    for name, archive in files.items():
        (tmp_path / name).write_bytes(archive.to_zip())
    result = errands.practise({**MATCH, "limits": {}}, [*files], current_image().sha256)
    assert_names_line(result["logs"]["blue"]["fault"], TEAM)


def test_a_check_names_the_line_and_keeps_its_verdict():
    run_check = partial(check_agent, team(load=SLEEP), backend="wasm")
    seen = []
    report, plain = run_check(on_step=seen.append), without_search(run_check)
    assert_names_line(report["fault"], team(load=SLEEP))
    assert seen[-1] == report
    assert report["steps"][0]["detail"] == report["fault"]["message"]
    report["steps"][0]["detail"] = plain["fault"]["message"]
    report["fault"].update(message=plain["fault"]["message"], traceback=[])
    assert report == plain


def test_a_check_that_has_no_time_left_still_has_its_verdict(monkeypatch):
    monkeypatch.setattr(upload_check, "MAX_CPU_SECONDS", 0.0)
    monkeypatch.setattr("pacman_engine.check.background_call.POLL_INTERVAL", 0.0)
    report = check_agent(team(load=SLEEP), backend="wasm")
    assert (report["verdict"], report["fault"]["traceback"]) == ("rejected", [])


@pytest.fixture
def busy_machine(monkeypatch):
    """Let an hour pass on the wall clock whenever a limit is looked at."""
    hours = count(step=3600.0)
    monkeypatch.setattr("pymw_bridge.interpreter.timers.monotonic", lambda: next(hours))
    monkeypatch.setattr("pacman_engine.check.background_call.POLL_INTERVAL", 0.01)


def test_a_check_on_a_busy_machine_names_the_line(busy_machine):
    report = check_agent(team(load=SLEEP), backend="wasm")
    assert report["verdict"] == "rejected"
    assert_names_line(report["fault"], team(load=SLEEP))


def test_a_trial_match_on_a_busy_machine_names_the_line(busy_machine):
    match = new_trial([BOARD])["matches"][0]
    played = trial_matches.play(match, team(load=SLEEP), backend="wasm")
    assert_names_line(played["fault"], team(load=SLEEP))


def test_the_matches_of_a_check_are_cut_off_by_fuel(busy_machine, monkeypatch):
    monkeypatch.setattr(upload_check, "MATCH_SECONDS", 2.0)
    report = check_agent(team(move=1, act="time.sleep(0.6)"), backend="wasm", layouts=[BOARD])
    assert [step["state"] for step in report["steps"]] == ["passed"] * len(STEPS)
    assert report["steps"][2]["detail"] == "6 legal moves"
    assert len(report["replay"]["moves"]) in (7, 8)


def test_the_warning_about_one_layout_names_the_line():
    archive = team(act=f"if state.getWalls().width == {BOARD.width}:\n    {SLEEP}")
    report = upload_check.check_in_turn(
        archive, baseline=BASELINE, image=current_image(), layouts=[BOARD], on_step=lambda _: None
    )
    assert report["verdict"] == "ready"
    assert any(f"line {marked_line(archive)}" in warning for warning in report["warnings"])


def test_a_trial_match_names_the_line_and_keeps_its_result():
    def keep(replay, logs):
        return {"replay": replay, "logs": logs}

    match = released_trial()["matches"][1]
    play = partial(trial_matches.play, match, TEAM, backend="wasm", keep=keep)
    played, plain = play(), without_search(play)
    assert_names_line(played["fault"], TEAM)
    assert_names_line(played["logs"][match["side"]]["fault"], TEAM)
    for name in played.keys() - {"fault", "warnings", "logs"}:
        assert played[name] == plain[name]


def test_the_play_and_debug_commands_name_the_line(tmp_path, capsys):
    source, replay = tmp_path / "myTeam.py", tmp_path / "match.json"
    source.write_bytes(TEAM.files["myTeam.py"])
    play = ["play", "--red", source, "--blue", "baseline", "--replay", replay]
    for command in (play, ["debug", replay, source], ["verify", replay]):
        assert run(*map(str, command)) == 0
    assert capsys.readouterr().out.count(f"chooseTarget(), line {marked_line(TEAM)}") == 2
