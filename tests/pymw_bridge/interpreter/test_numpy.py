"""Tests for numpy in a guest: imports, random numbers, and reading and writing arrays."""

from __future__ import annotations

import functools

import pytest

from pymw_bridge.interpreter.guest import numpy_support
from tests.system.determinism.numpy_agents import weights

from . import guests

DRAWS = """
import numpy as np
result = [np.random.rand(), int(np.random.default_rng().integers(10**9)), np.random.choice(9)]
np.random.seed(1)
result = [str(result), np.random.rand()]
"""
FILES = """
import io, numpy as np
table = np.arange(6.0).reshape(2, 3)
np.save("one.npy", table)
np.savez("two.npz", a=table, b=table.T)
np.savez_compressed("three.npz", a=table)
np.savetxt("four.txt", table)
np.save("five.npy", np.array([{"a": 1}], dtype=object), allow_pickle=True)
read = [np.load("one.npy"), np.load("two.npz")["b"].T, np.load("three.npz")["a"],
        np.loadtxt("four.txt"), np.genfromtxt("four.txt")]
result = [[np.array_equal(table, one) for one in read], np.load("net.npz")["first"].shape,
          np.load("five.npy", allow_pickle=True)[0]]
"""
# A pickle written by Python 2 and numpy 1, with the old module names.
OLD_PICKLE = (
    b"cnumpy.core.multiarray\n_reconstruct\n(cnumpy\nndarray\n(I0\ntS'b'\ntR(I1\n(I2\ntcnumpy\ndtype\n"
    b"(S'i1'\nI0\nI1\ntR(I3\nS'|'\nNNNI-1\nI-1\nI0\ntbI00\nS'\\x05\\x06'\ntb."
)
DIFFERENCES = """
import numpy as np
zero = np.zeros(1)
result = [
    np.isfinite([(1 / zero)[0], np.log(zero)[0]]).any(),
    np.isfinite(np.linalg.inv(np.ones((2, 2)))).all(),
    (np.array([2**31 - 1]) + 1)[0] < 0,
    np.array([2**31 - 1]).dtype.name,
]
result = [str(one) for one in result]
"""


@pytest.fixture
def result_of(numpy_image):
    """Provide a `result_of` function that runs source code in the runtime image with numpy."""
    return functools.partial(guests.result_of, image=numpy_image)


def test_all_listed_numpy_modules_can_be_imported(result_of):
    source = f"""
        import importlib
        result = [importlib.import_module(name).__name__ for name in {numpy_support.MODULES!r}]
    """
    assert result_of(source) == numpy_support.MODULES


def test_a_star_import_of_numpy_works(result_of):
    assert result_of("from numpy import *\nresult = list(map(int, arange(3)))") == [0, 1, 2]


def test_numpy_random_numbers_depend_on_the_random_key_of_the_match(result_of):
    first, same, other = (result_of(DRAWS, random_key=key) for key in ("a", "a", "b"))
    assert first == same
    assert first[0] != other[0]
    assert first[1] == other[1] == 0.417022004702574  # the standard value for this seed


def test_arrays_can_be_saved_to_and_loaded_from_files(result_of):
    result = result_of(FILES, {"net.npz": weights()})
    assert result == [[True] * 5, [7, 32], {"a": 1}]


def test_arrays_pickled_by_python_2_can_be_read(result_of):
    source = """
        import pickle
        result = pickle.load(open("old.pickle", "rb"), encoding="latin-1").tolist()
    """
    assert result_of(source, {"old.pickle": OLD_PICKLE}) == [5, 6]


def test_numpy_differs_from_native_builds_as_documented(result_of):
    assert result_of(DIFFERENCES) == ["False", "False", "True", "int32"]
