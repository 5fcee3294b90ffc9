"""Tests that the tests' Docker engine leaves this machine as it was."""

from __future__ import annotations

import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from tests.subprocesses import Program, await_gone, command_of, descendants, find_program

pytestmark = [pytest.mark.conda, pytest.mark.container, pytest.mark.xdist_group("container")]

RUN_A_CONTAINER = """
import pathlib, signal, sys
from tests.system.container import engine, official_images
with engine.running(folder := pathlib.Path(sys.argv[1])) as docker:
    official_images.publish(docker, folder)
    docker.run("docker run --detach --publish 8000:8000 debian:12-slim sleep 1234567")
    with docker.network():
        print("routes:", docker.run("ip route show default") or "none", flush=True)
    signal.pause()
"""


def network_of_this_machine() -> tuple[object, ...]:
    rules = subprocess.check_output([find_program("iptables-save", "iptables")], text=True)
    bridges = [name for _, name in socket.if_nameindex() if name.startswith(("docker", "br-"))]
    forwarding = Path("/proc/sys/net/ipv4/ip_forward").read_text()
    return bridges, forwarding, [line for line in rules.splitlines() if line.startswith("-")]


def test_the_engine_has_its_own_network_and_ends_with_a_killed_test(tmp_path: Path) -> None:
    before = network_of_this_machine()
    with Program([sys.executable, "-c", RUN_A_CONTAINER, str(tmp_path)]) as test:
        assert test.await_line("routes: (.*)", limit=3600)[1] == "none"  # It may wait for its turn.
        assert network_of_this_machine() == before
        started = descendants(test.process.pid)
        assert "sleep 1234567 " in map(command_of, started)
        test.process.send_signal(signal.SIGKILL)
        for pid in started:
            await_gone(pid)
