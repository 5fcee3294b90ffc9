"""Tests that each task gets its own random stream, and that a seed still determines all streams."""

from __future__ import annotations

import random
import subprocess
import sys

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pymw_bridge.shipping.rng_streams import just_seeded
from tests.live_site import ROOT
from tests.pymw_bridge.master.test_typical_programs import results_of
from tests.subprocesses import Program

HEAD = """
import random
RNG, STREAMS = random.Random(7), [random.Random(n) for n in range(3)]
def throw(_=None): return RNG.random()
def of_stream(n): return STREAMS[n].random()
def step(lots): return lots.random(), lots
def deeper(): return master.submit(throw).result()
"""
NUMPY = """
import numpy as np
from pymw_bridge import Master, get_interface
NEW, SEEDED, OLD = np.random.default_rng(), np.random.default_rng(1), np.random.RandomState(1)
STREAMS, DO = np.random.default_rng(2).spawn(2), {"tanh": np.tanh, "mean": np.mean}
def f(given):
    assert DO["tanh"](0) == DO["mean"]([-1, 1])
    return [one.random() for one in (SEEDED, OLD, NEW, NEW.spawn(1)[0], given)]
def of_stream(n):
    return STREAMS[n].random()
with Master(get_interface("generic", workers=2)) as master:
    rows = list(master.map(f, 3 * [np.random.default_rng()]))
    rows.append([master.submit(np.random.rand).result() for _ in range(3)])
    assert list(master.map(of_stream, (0, 1))) == [one.random() for one in STREAMS]
assert rows[0][:2] == [SEEDED.random(), OLD.random()]
print(len({NEW.random(), *sum(rows, [])}))
"""


@pytest.fixture
def result(make_master, tmp_path):
    """Provide a function that runs `HEAD` plus `lines` as a main program and returns `result`."""

    def run(lines, interface="multicore", workers=1):
        master = make_master(interface, workers=workers)
        name = f"on {interface}"
        return results_of(master, {name: (HEAD + lines, None)}, tmp_path)[name]

    return run


def test_a_seeded_program_gets_the_same_numbers_on_any_workers(result):
    lines = "result = list(master.map(throw, range(6)))"
    drawn = result(lines)
    assert len(set(drawn)) == 6
    assert result(lines, "generic", 2) == drawn


@pytest.mark.parametrize(
    "task",
    [
        "RNG.seed(n) or master.submit(throw).result()",
        "master.submit(of_stream, n).result()",
        "master.submit(step, STREAMS[n]) and master.submit(step, STREAMS[n]).result()[0]",
    ],
)
def test_explicit_per_task_seeds_are_respected(result, task):
    expected = [random.Random(n).random() for n in range(3)]
    assert result(f"result = [{task} for n in range(3)]") == expected


def test_a_generator_passed_between_tasks_continues_its_sequence(result):
    reference = random.Random(7)
    lines = "result = master.submit(step, master.submit(step, RNG).result()[1]).result()[0]"
    assert result(lines) == [reference.random(), reference.random()][1]


def test_tasks_and_their_program_draw_different_numbers(result):
    lines = "result = [(RNG.random(), master.submit(throw).result()) for _ in range(4)]"
    assert len({number for pair in result(lines) for number in pair}) == 8


def test_using_the_master_inside_a_task_raises_a_clear_error(result):
    message = result("result = master.submit(deeper).result()")
    assert "a Master works only in the process that created it" in message


@given(st.integers() | st.text(max_size=100) | st.floats(allow_nan=False))
def test_a_freshly_seeded_generator_is_detected_until_it_is_used(seed):
    rng = random.Random(seed)
    assert just_seeded(rng)
    rng.getrandbits(32 * 624)
    assert not just_seeded(rng)
    assert not just_seeded(random.Random())


@pytest.mark.system
def test_numpy_generators_and_functions_are_shipped_like_others(tmp_path):
    pinned = (ROOT / "pymw_bridge/interpreter/packages/numpy.txt").read_text()
    (release,) = [word for word in pinned.split() if word.startswith("numpy==")]
    pip = [sys.executable, "-m", "pip", "install", "-q", "--no-compile", "--target", tmp_path]
    subprocess.run([*pip, release], check=True)
    with Program([sys.executable, "-c", NUMPY], {"PYTHONPATH": f"{tmp_path}:{ROOT}"}) as program:
        assert (program.await_end(), program.lines) == (0, ["19"])
