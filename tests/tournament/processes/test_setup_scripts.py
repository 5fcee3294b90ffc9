"""Tests for the set-up scripts, with stubs for the system commands."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.live_site import ROOT


class Machine:
    """A fake system whose PATH contains only the stub commands that a test adds."""

    def __init__(self, folder: Path) -> None:
        self.bin = folder / "bin"
        self.bin.mkdir()
        self.policy = folder / "policy-rc.d"
        self.calls = folder / "calls"
        self.add_command("env", 'while [ "${1%%=*}" != "$1" ]; do shift; done; exec "$@"')

    def add_command(self, name: str, script: str) -> None:
        path = self.bin / name
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)

    def add_recording_command(self, name: str) -> None:
        self.add_command(name, f'echo {name} "$@" >> "{self.calls}"')

    def run(self, script: str, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["/bin/sh", str(ROOT / "scripts" / script), *arguments],
            env={"PATH": str(self.bin), "POLICY_FILE": str(self.policy)},
            capture_output=True,
            text=True,
        )


@pytest.fixture
def machine(tmp_path: Path) -> Machine:
    return Machine(tmp_path)


REAL = f'exec {sys.executable} "$@"'
OLD = "exit 1"  # an old Python fails the `version_info` check
SHIM = 'echo "python3.15: command not found" >&2; exit 127'


def test_the_first_working_python_is_chosen(machine: Machine):
    machine.add_command("python3.15", SHIM)
    machine.add_command("python3", REAL)
    found = machine.run("find-python.sh")
    assert found.stdout.strip() == str(machine.bin / "python3")


def test_an_old_python_is_rejected_with_installation_advice(machine: Machine):
    machine.add_command("python3", OLD)
    found = machine.run("find-python.sh")
    assert found.returncode == 2
    assert "needs Python 3.15 or later" in found.stderr
    assert "docs/installation.md" in found.stderr


def test_root_installs_what_is_missing(machine: Machine):
    machine.add_command("id", "echo 0")
    machine.add_recording_command("apt-get")
    done = machine.run("system-packages.sh", "chromium", "libmariadb-dev")
    assert done.returncode == 0, done.stderr
    update, install = machine.calls.read_text().splitlines()
    assert update.startswith("apt-get update")
    assert install.endswith("--no-install-recommends chromium libmariadb-dev")


def test_sudo_without_a_password_is_used(machine: Machine):
    machine.add_command("id", "echo 1000")
    machine.add_command("sudo", '[ "$1" = -n ] && exit 0; exec "$@"')
    machine.add_recording_command("apt-get")
    assert machine.run("system-packages.sh", "chromium").returncode == 0
    assert "chromium" in machine.calls.read_text()


@pytest.fixture
def with_services(machine: Machine) -> Machine:
    """Return a fake system, run as root, whose `apt-get install` runs Debian's `policy-rc.d` script
    and logs its exit code.
    """
    machine.add_command("id", "echo 0")
    ask = f'"$POLICY_FILE"; echo "the policy says $?" >> "{machine.calls}"'
    machine.add_command("apt-get", f'if [ "$1" = install ]; then {ask}; fi')
    for name in ("tee", "chmod", "rm"):
        machine.add_command(name, f'exec {shutil.which(name)} "$@"')
    machine.add_recording_command("systemctl")
    machine.add_recording_command("update-rc.d")
    return machine


def test_installed_services_are_neither_started_nor_enabled(with_services: Machine):
    done = with_services.run("system-packages.sh", "chromium", "boinc-client", "nginx")
    assert done.returncode == 0, done.stderr
    assert with_services.calls.read_text().splitlines() == [
        "the policy says 101",  # 101 forbids starting services
        "systemctl disable boinc-client",
        "update-rc.d boinc-client disable",
        "systemctl disable nginx",
        "update-rc.d nginx disable",
    ]
    assert not with_services.policy.exists()


def test_an_existing_service_policy_is_kept(with_services: Machine):
    with_services.policy.write_text("#!/bin/sh\nexit 101\n")
    with_services.policy.chmod(0o755)
    assert with_services.run("system-packages.sh", "boinc-client").returncode == 0
    assert with_services.policy.read_text() == "#!/bin/sh\nexit 101\n"


def test_an_installation_that_fails_leaves_no_policy_behind(with_services: Machine):
    with_services.add_command("apt-get", '[ "$1" = update ]')
    assert with_services.run("system-packages.sh", "boinc-client").returncode != 0
    assert not with_services.policy.exists()


@pytest.mark.parametrize("sudo", ["exit 1", None])
def test_without_rights_the_exact_command_is_printed(machine: Machine, sudo: str | None):
    machine.add_command("id", "echo 1000")
    machine.add_recording_command("apt-get")
    if sudo:
        machine.add_command("sudo", sudo)
    done = machine.run("system-packages.sh", "chromium", "mariadb-server-core")
    assert done.returncode == 2
    assert (
        "sudo apt-get install --no-install-recommends chromium mariadb-server-core" in done.stderr
    )
    assert not machine.calls.exists()


def test_a_system_without_apt_names_what_is_missing(machine: Machine):
    done = machine.run("system-packages.sh", "chromium")
    assert done.returncode == 2
    assert "chromium" in done.stderr


def test_an_empty_package_list_succeeds(machine: Machine):
    assert machine.run("system-packages.sh").returncode == 0


PIP = """
case "$*" in
    *download*) exit {download} ;;
    *install*-r\\ requirements*) exit {install} ;;
    *install*) sed "s/^/installed /" "${{@: -1}}" ;;
esac
"""


@pytest.fixture
def with_pip(tmp_path: Path) -> Callable[..., subprocess.CompletedProcess[str]]:
    """Return a function that runs `python-packages.sh` with a stub pip.

    The `install` and `download` arguments are the exit codes of those pip commands.
    """

    def run(mode: str, *, install: int, download: int = 0) -> subprocess.CompletedProcess[str]:
        python = tmp_path / "python"
        python.write_text("#!/bin/bash\n" + PIP.format(install=install, download=download))
        python.chmod(0o755)
        script = ROOT / "scripts" / "python-packages.sh"
        return subprocess.run(
            [script, python, mode, "requirements.txt"], cwd=ROOT, capture_output=True, text=True
        )

    return run


def test_on_an_unsupported_platform_the_sandbox_packages_are_skipped(with_pip):
    done = with_pip("run", install=1, download=1)
    assert done.returncode == 0, done.stderr
    assert "installed Django==" in done.stdout
    assert "installed wasmtime" not in done.stdout
    assert "installed componentize-py" not in done.stdout
    assert re.search("without the sandbox.*wasmtime==", done.stdout)


@pytest.mark.parametrize(("mode", "download"), [("run", 0), ("dev", 1)])
def test_any_other_pip_failure_stops_the_set_up(with_pip, mode: str, download: int):
    """In `dev` mode, set-up also fails if the sandbox packages are unavailable for the platform."""
    done = with_pip(mode, install=1, download=download)
    assert done.returncode == 2
    assert "without the sandbox" not in done.stdout


def test_packages_that_can_be_installed_are_installed_once(with_pip):
    done = with_pip("run", install=0)
    assert done.returncode == 0
    assert done.stdout == "Installing Python packages from requirements.txt\n"


def test_make_alone_lists_the_targets():
    done = subprocess.run(["make"], cwd=ROOT, capture_output=True, text=True)
    listed = {line.split()[1] for line in done.stdout.splitlines()}
    assert {"help", "demo", "up", "test", "test-all", "lint", "bench"} <= listed


def test_make_bench_installs_the_external_services():
    """Only the `test-all` set-up installs the databases, brokers, clients and browser."""
    done = subprocess.run(["make", "-n", "bench"], cwd=ROOT, capture_output=True, text=True)
    assert done.stdout.startswith("scripts/setup.sh test-all\n")
