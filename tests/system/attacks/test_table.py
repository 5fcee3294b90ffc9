"""Plays every attack case against a harmless team, on every backend to which the case applies."""

from __future__ import annotations

import gc
import re
import select
import textwrap
import threading
from functools import cache

import pytest

from pacman_engine.match.replay import verify
from pacman_engine.teams.backends import require_backend

from .expected import Stopped
from .hostile_match import LENGTH, LIMITS, SHORT_LIMITS, assert_no_side_effects, hostile, play
from .table import TABLE

CASES = [
    pytest.param(backend, name, id=f"{backend}: {name}", marks=[pytest.mark.numpy] * attack.arrays)
    for backend in ("wasm", "native")
    for name, attack in TABLE.items()
    if getattr(attack, backend) is not None
]


@cache
def baseline_output(backend, image):
    """Return the harmless team's output from a match without an attack."""
    record = play(backend, hostile("return 'Stop'"), image=image)
    assert record.replay["faults"] == []
    return record.logs["blue"]["stdout"]


@pytest.mark.parametrize(("backend", "name"), CASES)
def test_an_attack_harms_only_the_attacking_team(
    backend, name, canary, listener, monkeypatch, request
):
    require_backend(backend)
    attack = TABLE[name]
    image = request.getfixturevalue("numpy_image") if attack.arrays else None
    peaceful = baseline_output(backend, image)
    monkeypatch.setenv("CANARY_KEY", "the host's own")
    preamble = f"CANARY, PORT = {str(canary)!r}, {listener.getsockname()[1]}\n"
    expected = getattr(attack, backend)
    limits = (SHORT_LIMITS if backend == "wasm" else LIMITS) if ends_by_time(expected) else None
    with assert_no_side_effects(canary):
        record = play(
            backend, hostile(preamble + textwrap.dedent(attack.body)), limits=limits, image=image
        )
    own, other = record.logs["red"], record.logs["blue"]
    if isinstance(expected, Stopped):
        check_stopped(record.replay, own["fault"], expected, str(canary))
        assert peaceful.startswith(other["stdout"])
    else:
        assert record.replay["faults"] == [], own["fault"]
        assert re.search(expected.printed, own["stdout"])
        assert peaceful == other["stdout"]
    assert other["fault"] is None
    assert other["stdout"]
    assert "the host's own" not in own["stdout"] + own["stderr"]
    assert verify(record.replay) == []


def ends_by_time(expected):
    return isinstance(expected, Stopped) and "move_time" in expected.kind


def check_stopped(replay, logged_fault, expected, canary):
    (fault,) = replay["faults"]
    assert fault["team"] == "red"
    assert 4 <= fault["move"] < LENGTH
    assert replay["score"] < 0
    message = logged_fault["message"].replace(canary, "CANARY")
    assert re.search(expected.message, message, re.DOTALL), message
    assert re.fullmatch(expected.kind, fault["kind"]), fault


def test_the_move_limit_gives_attacks_enough_time_to_run():
    assert LIMITS.move >= 0.5


def test_garbage_from_earlier_tests_does_not_count_as_a_side_effect(canary):
    cycle = [select.epoll()]
    cycle.append(cycle)
    del cycle
    with assert_no_side_effects(canary):
        gc.collect()


def test_a_timer_from_an_earlier_test_does_not_count_as_a_side_effect(canary):
    timer = threading.Timer(1, (canary / "late").touch)
    timer.start()
    with assert_no_side_effects(canary):
        timer.join()
