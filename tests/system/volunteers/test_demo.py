"""End-to-end tests of `make demo-volunteers`, which runs two real BOINC clients."""

from __future__ import annotations

import os
import signal
import sys
from pathlib import Path

import pytest
from django.conf import settings

from tests.live_site import ROOT, free_port
from tests.subprocesses import Program, await_gone, command_of, descendants
from tournament.processes.demo.volunteers.clients import COMPUTERS

pytestmark = [pytest.mark.stack, pytest.mark.long]
TIMEOUT = 900.0  # seconds
SHORT = ("--teams", "3", "--length", "40")
FINGERPRINT = r"^Fingerprint.* ([0-9a-f]{64})$"


def demo(folder: Path, *command: str) -> Program:
    variables = {"VAR_DIR": str(folder), "IMAGES_DIR": str(settings.IMAGES), "DATABASE_URL": ""}
    variables |= {"WEB_PORT": str(free_port()), "DEBUG": "1"}
    return Program([sys.executable, *command, *SHORT], variables)


def volunteers_demo(folder: Path) -> Program:
    return demo(folder, "-m", "tournament.processes.demo.volunteers")


def running(program: Program, word: str) -> list[int]:
    """Return the PIDs of the program's descendants whose command line contains `word`."""
    return [pid for pid in descendants(program.process.pid) if word in command_of(pid)]


def stop(program: Program, group: int, signal_number: int) -> int:
    """Signal a process group, wait until all of the demo has exited, and return its exit code."""
    started = descendants(program.process.pid)
    os.killpg(group, signal_number)
    code = program.await_end()
    for pid in started:
        await_gone(pid)
    assert not any("Traceback" in line for line in program.lines)
    return code


def test_two_clients_give_the_plain_demos_fingerprint(tmp_path):
    with demo(tmp_path, str(ROOT / "manage.py"), "demo", "--no-serve") as plain:
        expected = plain.await_line(FINGERPRINT, TIMEOUT)[1]
        assert plain.await_end() == 0
    database = (tmp_path / "site.sqlite3").read_bytes()

    with volunteers_demo(tmp_path) as killed:
        killed.await_true(lambda: running(killed, "projects/127.0.0.1"), TIMEOUT)  # an app
        stop(killed, killed.process.pid, signal.SIGKILL)

    with volunteers_demo(tmp_path) as program:
        assert program.await_line(FINGERPRINT, TIMEOUT)[1] == expected
        program.await_line("Ctrl-C")
        assert stop(program, program.process.pid, signal.SIGINT) == 0
    pairings = [line for line in program.lines if " v " in line]
    assert len(pairings) == 3
    assert all(any(computer in line for computer in COMPUTERS.values()) for line in pairings)
    assert (tmp_path / "site.sqlite3").read_bytes() == database
    assert not (tmp_path / "boinc" / "public_keys.json").exists()


def test_a_client_that_dies_ends_the_demo(tmp_path):
    computer = COMPUTERS["vera"]
    with volunteers_demo(tmp_path) as program:
        program.await_line(f"{computer}: BOINC", TIMEOUT)
        (client,) = running(program, f"clients/{computer} ")
        assert stop(program, client, signal.SIGKILL) == 1
    assert computer in program.lines[-1]
