"""Tests that `make test-all` runs the container tests where it can, and otherwise says why not."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.tournament.processes.test_conda_scripts import INSTALL, RUN_TESTS, Checkout

UNPACK = "scripts/docker-engine.sh"


@pytest.fixture
def checkout(tmp_path: Path) -> Checkout:
    """Return a checkout of root's, with the whole history and conda-forge's programs."""
    made = Checkout(tmp_path)
    made.add_installer()
    made.run(*INSTALL)
    made.add_stub("bin/id", "echo 0")
    made.add_stub("bin/git")
    made.add_stub("bin/apt-get", "touch engine.deb")
    made.add_stub("bin/dpkg")
    return made


def test_the_engine_is_unpacked_once_and_never_installed(checkout: Checkout) -> None:
    assert [checkout.run(UNPACK).returncode for _ in range(2)] == [0, 0]
    assert [call.split()[1] for call in checkout.calls("apt-get")] == ["download"]
    assert checkout.calls("dpkg") == ["dpkg --extract engine.deb ."]
    assert "NOT RUN" not in checkout.run(*RUN_TESTS).stdout
    assert "container" in checkout.stages()


@pytest.mark.parametrize(
    ("program", "script", "advice"),
    [("id", "echo 1000", "root"), ("apt-get", "exit 1", UNPACK), ("git", "exit 1", "history")],
)
def test_tests_that_cannot_run_are_listed(
    checkout: Checkout, program: str, script: str, advice: str
) -> None:
    checkout.add_stub(f"bin/{program}", script)
    checkout.run(UNPACK)
    listed = checkout.run(*RUN_TESTS).stdout.partition("Docker Compose.\n")[2]
    assert advice in listed.splitlines()[0]
    assert "container" not in checkout.stages()
