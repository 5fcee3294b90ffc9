"""Tests for the check of a team that imports modules which the sandbox lacks."""

from __future__ import annotations

import pytest

from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.diagnosis.native_only import native_modules
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import BackendUnavailable, MissingModule, TeamFault
from tests.pacman_engine.teams.conftest import archive_of, assert_hint

from .check_helpers import SLOW_AND_GOOD, checked, states

pytestmark = pytest.mark.usefixtures("light_isolation")


def lacks(*modules, error="ModuleNotFoundError"):
    missing = tuple(
        MissingModule(module=m, file="a.py", line=1, used_in="", used_line=0) for m in modules
    )
    text = f"No module named '{modules[0]}'"
    return TeamFault(FaultKind.LOAD, text, error=error, module=modules[0], missing=missing)


@pytest.mark.parametrize(
    ("fault", "modules"),
    [
        (lacks("numpy"), ["numpy"]),
        (lacks("numpy.linalg"), ["numpy"]),
        (lacks("curses"), ["curses"]),
        (lacks("scipy", "numpy"), ["scipy", "numpy"]),
        (lacks("scipy", "nunpy"), []),
        (lacks("nunpy"), []),
        (lacks("scipy", "tensorflow"), []),
        (lacks("helper"), []),
        (lacks("numpy", error="ImportError"), []),
        (lacks("../../etc"), []),
        (None, []),
    ],
)
def test_only_known_native_modules_make_a_team_native_only(fault, modules):
    assert native_modules(fault, archive_of("", helper__py="import missing")) == modules


def test_unused_missing_imports_give_only_a_warning():
    source = "import torch, scipy\nfrom torch import nn\n"
    report, _ = checked(archive_of(source + SLOW_AND_GOOD))
    assert report["verdict"] == "ready"
    (warning,) = report["warnings"]
    assert "torch (myTeam.py, line 1; myTeam.py, line 2) and scipy (myTeam.py, line 1)" in warning


def test_a_local_file_named_like_a_package_does_not_make_a_team_native_only():
    archive = archive_of("", numpy__py="raise ModuleNotFoundError(name='numpy')")
    assert native_modules(lacks("numpy"), archive) == []


def test_a_team_that_needs_a_native_module_is_native_only(runtime_image):
    report, _ = checked(archive_of("import scipy\nscipy.e\n" + SLOW_AND_GOOD), "wasm")
    assert (report["verdict"], report["native_only"]) == ("rejected", True)
    assert (report["backend"], report["plays_in"]) == ("wasm", [])
    (warning,) = report["warnings"]
    assert "native" in warning
    assert "scipy" in warning


@pytest.mark.parametrize("line", ["import tensorflow as x", "from jax import numpy as x"])
def test_a_package_that_needs_threads_is_rejected_at_once_with_the_reason(runtime_image, line):
    report, _ = checked(archive_of(f"{line}\nx.e\n{SLOW_AND_GOOD}"), "wasm", native=True)
    assert (report["verdict"], report["backend"]) == ("rejected", "wasm")
    assert (report["native_only"], report["warnings"]) == (False, [])
    assert_hint(report["fault"]["hint"], "unsupported-package threads")


def test_a_team_that_lacks_only_numpy_is_not_sent_to_native_tournaments(runtime_image):
    report, _ = checked(archive_of("import numpy as np\nnp.e\n" + SLOW_AND_GOOD), "wasm")
    assert report["lacks"] == ["numpy"]
    assert "native" not in str([report["warnings"], report["fault"]["hint"]])


@pytest.mark.system
def test_the_check_falls_back_to_the_native_backend_if_offered(runtime_image):
    require_native()
    source = "import curses.ascii\nimport sqlite3\ncurses, sqlite3\n" + SLOW_AND_GOOD
    report, _ = checked(archive_of(source), "wasm", native=True)
    assert (report["verdict"], report["native_only"]) == ("ready", True)
    assert report["plays_in"] == ["native"]
    assert set(states(report).values()) == {"passed"}
    assert report["fault"] is None


@pytest.mark.system
def test_a_team_is_not_sent_to_native_tournaments_that_lack_its_package(runtime_image):
    report, _ = checked(archive_of("import scipy\nscipy.e\n" + SLOW_AND_GOOD), "wasm", native=True)
    assert (report["verdict"], report["backend"], report["warnings"]) == ("rejected", "native", [])


def require_native():
    try:
        require_backend("native")
    except BackendUnavailable as error:
        pytest.fail(f"these tests need the native jail: {error}")
