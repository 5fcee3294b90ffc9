"""Tests for comparing two team versions: the statistical test, the match plan and `compare`."""

import json
import multiprocessing
import random
import shlex
from collections import Counter

import pytest

from pacman_engine.trials.comparison import Comparison, Plan, Result
from pacman_engine.trials.sprt import log_likelihood_ratio, verdict_of
from tests import course_teams
from tests.pacman_engine.cli.cli_runner import run
from tests.tournament.results.ratings.simulation import simulate_comparison

SHORT = ["--length", "8", "--seed", "s", "--cores", "1"]


@pytest.mark.parametrize(
    ("elos", "counts", "ratio"),
    [
        ((-3, 1), (10789, 19328, 33806, 19402, 10543), 2.131068),
        ((0, 50), (3, 5, 14, 6, 2), -1.442971),
        ((0, 70), (1, 4, 10, 12, 8), 4.290815),
        ((0, 70), (0, 2, 5, 9, 4), 3.604996),
        ((0, 70), (0, 0, 0, 0, 10), 1.813479),
    ],
)
def test_the_likelihood_ratio_matches_fishtest(elos, counts, ratio):
    means = [1 / (1 + 10 ** (-elo / 400)) for elo in elos]
    assert log_likelihood_ratio(counts, *means) == pytest.approx(ratio, abs=1e-6)


def test_a_few_pairs_never_give_a_verdict():
    assert (
        verdict_of([0] * 5) is verdict_of([0, 0, 0, 0, 10]) is verdict_of([0, 0, 10, 0, 0]) is None
    )


def test_equal_versions_are_seldom_called_different_and_a_better_one_is_found():
    rng = random.Random(1)
    equal = Counter(simulate_comparison(rng, (1, 1, 1), (1, 1, 1))[0] for _ in range(60))
    better = Counter(simulate_comparison(rng, (1, 1, 1), (8, 5, 2))[0] for _ in range(20))
    assert equal["better"] + equal["worse"] <= 6, (
        "3 % of 60, and the luck of so few; the benchmark has more"
    )
    assert better["better"] >= 18


@pytest.mark.parametrize(("opponents", "boards"), [(1, 1), (2, 12), (3, 5), (6, 4)])
def test_a_cycle_has_every_opponent_on_every_board_and_side(opponents, boards):
    plan = Plan(opponents, boards, "s")
    assert len({plan[number][:3] for number in range(plan.cycle)}) == plan.cycle
    assert plan[0].seed == plan[1].seed != plan[2].seed


def run_comparison(pair_of):
    found = Comparison(Plan(1, 1, "s"), ("v6", "v7"))
    while not found.is_over:
        found.add(pair_of(str(len(found.pairs))))
    return found.document()


def test_identical_matches_count_once_and_give_no_verdict():
    found = run_comparison(lambda _: (Result(-1, False, "a"), Result(1, False, "b")))
    assert (found["verdict"], found["matches"]) == (None, 28)
    assert "identical matches" in found["headline"]


def test_stronger_opponents_are_suggested_if_both_versions_always_win():
    found = run_comparison(lambda moves: (Result(1, False, moves), Result(9, False, moves)))
    assert "no meaningful difference between v7 and v6" in found["headline"]
    assert any(
        "Both versions won" in line and "stronger opponents" in line for line in found["lines"]
    )
    assert found["margin"] > 0


def test_compare_gives_a_verdict_and_a_command_to_rerun_a_lost_match(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "v 7.py").write_text("def createTeam(*_): raise SystemExit")
    against = ["--against", " wanderer, greedy,", "--json", "found.json"]
    assert run("compare", "wanderer", "v 7.py", *against, *SHORT[:-1], "2") == 0
    output = capsys.readouterr().out
    assert "v 7.py is worse than wanderer on these layouts." in output
    assert json.loads((tmp_path / "found.json").read_text())["counts"][2:] == [0, 0, 0]
    assert multiprocessing.active_children() == []
    assert run(*shlex.split(output[output.rindex("play --") :])[:-1]) == 0
    assert "SystemExit" in capsys.readouterr().out


@pytest.mark.parametrize("odd", [["--against", ","], ["--against", "nobody"], ["--layout", "none"]])
def test_invalid_arguments_give_a_one_line_error(odd, capsys):
    assert run("compare", "greedy", "baseline", *odd, *SHORT) == 2
    assert capsys.readouterr().err.count("\n") == 1


def test_both_versions_play_the_given_rules_with_the_library(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "minimax.py").write_bytes(course_teams.MINIMAX)
    (tmp_path / "walker.py").write_bytes(course_teams.ROUTES)
    (tmp_path / "lib.zip").write_bytes(course_teams.SMALL_LIBRARY.to_zip())
    versions = ["minimax.py", "walker.py", "--against", "wanderer", "--matches", "2", *SHORT]
    assert run("compare", *versions) == 0
    assert capsys.readouterr().out.count("by forfeit") == 2
    assert run("compare", *versions, "--rules", "full-sight", "--library", "lib.zip") == 0
    assert "forfeit" not in capsys.readouterr().out
