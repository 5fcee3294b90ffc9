"""Tests for the layouts and the reference speeds that the engine benchmarks use."""

from __future__ import annotations

import pytest

from benchmarks import _api_calls, _full_matches
from benchmarks._game_states import board
from benchmarks._original_engine import QUOTIENT, Original, calibration, original
from benchmarks.engine import CALLS, GAMES, Case, ratio


@pytest.mark.parametrize("size", [(32, 16, 248, 132), (46, 26, 602, 117)])
def test_benchmark_layouts_have_as_many_free_cells_as_the_reference_layouts(size):
    width, height, free, _ = size
    layout = board(*size)
    assert width * height - layout.walls.bit_count() == free


def test_a_maze_that_cannot_be_trimmed_to_size_is_rejected():
    with pytest.raises(ValueError, match="cannot be made to have"):
        board(32, 16, 400, 132)


def test_benchmark_cases_and_reference_speeds_use_the_same_names():
    assert {name for case in (*CALLS, *GAMES) for name in case.original} == set(QUOTIENT)


def test_another_reference_can_be_given(monkeypatch, tmp_path):
    path = tmp_path / "reference.py"
    path.write_text("QUOTIENT = {'naming': 3.0}\ndef calibration():\n    return 0.5\n")
    monkeypatch.setenv("REFERENCE_SPEED", str(path))
    assert original().calibration() == 0.5
    assert original().quotient == {"naming": 3.0}


def test_a_missing_reference_file_is_rejected(monkeypatch):
    monkeypatch.setenv("REFERENCE_SPEED", "nowhere.py")
    with pytest.raises(SystemExit, match=r"nowhere\.py"):
        original()


def test_a_slower_call_has_a_smaller_ratio(monkeypatch):
    monkeypatch.setattr("benchmarks.engine.cpu_seconds", lambda call, times: call())
    reference = Original(lambda: 1.0, {"naming": 8.0})
    fast, slow = (Case(str(s), ("naming",), lambda s=s: lambda: s, 1) for s in (1.0, 4.0))
    assert ratio(fast, reference)["value"] == 8
    assert ratio(slow, reference)["value"] == 2


def test_the_calibration_takes_some_time():
    assert calibration() > 0


def test_benchmarked_calls_return_complete_results():
    assert all(_api_calls.move_look_agents()())
    assert len(_api_calls.move_list_food()()) == 2
    assert _api_calls.list_food_first()() != []
    again, moves = _full_matches.resimulation()
    assert again().moves == moves
