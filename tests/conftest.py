"""Fixtures for all tests. Nothing here may import the site, which some suites cannot read."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import tempfile
import threading
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, settings

from pacman_engine.agent_api import current_rules
from pacman_engine.rules import MODERN
from pacman_engine.runtime import images_folder
from tests.timeouts import LONG_TIMEOUT

pytest_plugins = ["tests.site_fixtures"]

# Variables that the developer's shell may have set for a demo or for another sandbox backend.
_SITE_VARIABLES = ("SERVE", "WEB_HOST", "WEB_PORT", "SITE_URL", "SANDBOX", "NATIVE_TRUSTED")
# With these variables set, a `make` started by a test would run as a sub-make of `make test`.
_MAKE_VARIABLES = ("MAKEFLAGS", "MAKELEVEL", "MFLAGS")
for _name in (*_SITE_VARIABLES, *_MAKE_VARIABLES, "ALLOW_LIGHT_ISOLATION"):
    os.environ.pop(_name, None)
# Building the numpy runtime image takes minutes, so only the tests that need it turn it on.
os.environ["NUMPY"] = "0"
# Trial matches after each upload check are slow, so they are also off by default.
os.environ["WHOLE_MATCHES"] = "0"
# Neither a test nor a program that it starts may see the developer's own login.
for _name in ("PACMAN_SITE", "PACMAN_TOKEN", "PACMAN_COURSE"):
    os.environ.pop(_name, None)
os.environ["PACMAN_CONFIG_DIR"] = os.path.join(os.devnull, "no-login")
# A program with its own VAR_DIR would otherwise build its own runtime image.
os.environ["IMAGES_DIR"] = str(images_folder())


def _disable_hypothesis_deadlines() -> None:
    """Turn off Hypothesis's time limits, which would only measure how busy the machine is."""
    slow = [HealthCheck.too_slow]
    settings.register_profile("any machine", deadline=None, suppress_health_check=slow)
    settings.load_profile("any machine")


def pytest_configure() -> None:
    _disable_hypothesis_deadlines()
    # A background job ignores Ctrl-C, and its child processes would inherit that.
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_itemcollected(item: pytest.Item) -> None:
    """Add markers based on a test's fixtures and parameters. They decide its stage."""
    if item.get_closest_marker("journey"):
        assert item.nodeid.startswith("tests/system/"), "journeys are looked for nowhere else"
    fixtures = getattr(item, "fixturenames", ())
    if "open_page" in fixtures:  # these tests share one running site, so one process runs them all
        item.add_marker(pytest.mark.xdist_group("pages"))
    if "numpy_image" in fixtures:
        item.add_marker(pytest.mark.numpy)
    backend = getattr(item, "callspec", None) and item.callspec.params.get("backend")
    if backend == "native":  # the native backend needs bubblewrap
        item.add_marker(pytest.mark.system)


def pytest_runtest_teardown() -> None:
    """Wait for the threads of upload checks and trial matches to finish.

    An interrupted check or trial still completes its current move, which must not overlap with the
    next test.
    """
    for thread in threading.enumerate():
        if thread.name in ("check", "trial"):
            thread.join(LONG_TIMEOUT)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Run the tests marked `long` first, and those marked `root` only as root."""
    items[:] = [item for item in items if not (os.geteuid() and item.get_closest_marker("root"))]
    items.sort(key=lambda item: item.get_closest_marker("long") is None)


@pytest.fixture(scope="session")
def folder_of_sites(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the parent folder of every test's `var/` folder.

    A separate parent is used because pytest lists all its temporary folders whenever it creates
    another one.
    """
    return tmp_path_factory.mktemp("sites")


@pytest.fixture(autouse=True)
def _private_var(folder_of_sites: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Give each test its own command-line login, and return a folder for its site.

    The runtime image is shared. The numpy image is hidden, so that results do not depend on whether
    it has been built. This is one fixture because each one adds seconds to a run of all tests.
    """
    var = Path(tempfile.mkdtemp(prefix="var", dir=folder_of_sites))
    monkeypatch.setenv("PACMAN_CONFIG_DIR", f"{var}-login")
    monkeypatch.setattr("pacman_engine.numpy_image.find", lambda: None)
    current_rules.use(MODERN)  # A match that ran in this process has left its rules in the API.
    return var


@pytest.fixture
def light_isolation(monkeypatch: pytest.MonkeyPatch) -> None:
    """Allow agents to run in plain processes, for tests of the weakly isolated backend."""
    monkeypatch.setenv("ALLOW_LIGHT_ISOLATION", "1")


@pytest.fixture
def short_trials(monkeypatch):
    """Play eight trial matches, for tests that need no exact level."""
    monkeypatch.setattr("pacman_engine.trials.plan.MIN_MATCHES", 8)
    monkeypatch.setattr("pacman_engine.trials.plan.MAX_MATCHES", 8)


@pytest.fixture(scope="session")
def runtime_image() -> Any:
    """Return the WebAssembly image in which agents run. It is built on first use and cached."""
    from pacman_engine.runtime import current_image

    return current_image()


@pytest.fixture(scope="session")
def numpy_image() -> Any:
    """Return the runtime image that includes numpy.

    The first test that needs the image builds it. Other test processes wait for that build.
    """
    from pacman_engine.numpy_image import numpy_recipe, store

    subprocess.run([sys.executable, "-m", "pacman_engine", "image", "build", "--numpy"], check=True)
    return store().of_recipe(numpy_recipe().key)
