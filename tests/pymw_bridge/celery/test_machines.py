"""Real workers at real brokers: what is killed, or away, costs nothing and doubles nothing."""

from __future__ import annotations

import json
import os
import signal
import ssl
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from pymw_bridge import Master, TaskTimeout, WorkerDied, get_interface
from pymw_bridge.celery import server
from pymw_bridge.celery.broker import broker_at, drop
from tests.pymw_bridge.celery.brokers import RabbitMQ, Redis, StrictRabbitMQ, running
from tests.pymw_bridge.celery.flaky_proxy import Line
from tests.pymw_bridge.master.conftest import wait_until
from tests.subprocesses import LIMIT, Program

pytestmark = pytest.mark.stack

ROOT = Path(__file__).parents[3]
WAIT = "tests.pymw_bridge.master.jobs:half_way"
SAY = "tests.pymw_bridge.master.jobs:identity"
HANG = "tests.pymw_bridge.master.jobs:hang"
DIE = "tests.pymw_bridge.master.jobs:kill_myself"
ENTRIES = [WAIT, SAY, HANG, DIE]


@contextmanager
def leaving(interface: object) -> Iterator[Master]:
    """A master that waits for nothing in the end: what failed must not hang."""
    master = Master(interface)
    try:
        yield master
    finally:
        master.leave()


def worker(url: str) -> Program:
    """The program of a lab's machine, as its operator starts it."""
    options = ["--processes", "2", *(word for entry in ENTRIES for word in ("--entry", entry))]
    command = [sys.executable, "-m", "pymw_bridge.celery", "worker", *options]
    return Program(command, {"CELERY_BROKER_URL": url})


@pytest.mark.parametrize("kind", [Redis, RabbitMQ])
def test_killed_workers_and_brokers_lose_nothing_and_double_nothing(
    kind, tmp_path, monkeypatch, caplog
):
    monkeypatch.setattr(server, "LEASE", 8.0)
    broker, flag = kind(tmp_path / "broker"), tmp_path / "flag"
    interface = get_interface("celery", broker=broker.url, entries=ENTRIES)
    ends: Counter[object] = Counter()
    with leaving(interface) as master, worker(broker.url) as first:
        long = [master.submit_task(WAIT, (str(flag),)) for _ in range(2)]
        short = [master.submit_task(SAY, (n,)) for n in range(20)]
        for task in [*long, *short]:
            task.add_done_callback(lambda done: ends.update([done]))
        first.await_line("cannot reach the broker .*; retrying")
        assert "cannot reach the broker" in interface.get_status()["trouble"]
        with running(broker):
            wait_until(lambda: [task.progress for task in long] == [0.5, 0.5])
            os.killpg(first.process.pid, signal.SIGKILL)
            with worker(broker.url) as second:
                wait_until(lambda: caplog.text.count("requeueing") == 2)
                wait_until(lambda: sum(interface.get_status()["hosts"].values()) == 2)
                broker.kill()
                second.await_line("cannot reach the broker")
                flag.touch()
                broker.start()
                assert [task.result(LIMIT) for task in short] == list(range(20))
                assert all(task.exception(LIMIT) is None for task in long)
                second.process.terminate()
                assert second.await_end() == 0
    assert set(ends.values()) == {1}
    assert len(ends) == 22


@pytest.mark.parametrize("kind", [Redis, StrictRabbitMQ])
def test_a_lab_goes_on_after_its_line_fell_silent_and_carries_large_tasks(kind, tmp_path):
    flag, large = tmp_path / "flag", os.urandom(2_500_000).hex()
    with running(kind(tmp_path / "broker")) as broker, Line(broker.url) as line:
        interface = get_interface("celery", broker=line.url, entries=ENTRIES)
        with leaving(interface) as master, worker(line.url) as machine:
            long = [master.submit_task(WAIT, (str(flag),)) for _ in range(3)]
            wait_until(lambda: [task.progress for task in long] == [0.5, 0.5, 0])
            if kind is StrictRabbitMQ:
                assert_certificates_are_checked(broker)
                machine.await_line("PRECONDITION_FAILED")  # tasks take longer than it waits
            with line.silent():
                later = [master.submit_task(SAY, (value,)) for value in (1, 2, 3, large)]
                flag.touch()
                machine.await_line("cannot reach the broker")
                machine.await_true(lambda: "cannot reach" in interface.get_status()["trouble"])
            machine.await_true(lambda: all(task.done() for task in [*long, *later]))
            assert [task.result(LIMIT) for task in long] == 3 * ["done"]
            assert [task.result(LIMIT) for task in later] == [1, 2, 3, large]


def assert_certificates_are_checked(broker: StrictRabbitMQ) -> None:
    def connect(host: str, query: str) -> None:
        drop(broker_at(f"amqps://guest:guest@{host}:{broker.tls_port}//{query}", "pymw").connect())

    trusted = f"?ssl_ca_certs={broker.certificate}"
    connect("localhost", trusted)
    for host, query, why in (("127.0.0.2", trusted, "mismatch"), ("localhost", "", "self.signed")):
        with pytest.raises(ssl.SSLCertVerificationError, match=why):
            connect(host, query)


def test_what_hangs_dies_or_is_cancelled_on_a_machine_ends_as_it_would_here(tmp_path):
    with running(Redis(tmp_path / "broker")) as broker, worker(broker.url):
        interface = get_interface("celery", broker=broker.url, entries=ENTRIES)
        with leaving(interface) as master:
            hanging = master.submit_task(HANG, timeout=3)
            dying = master.submit_task(DIE)
            unwanted = master.submit_task(HANG)
            with pytest.raises(TaskTimeout, match="ran longer than its timeout"):
                hanging.result(LIMIT)
            assert hanging.stdout == "I hang now\n"
            with pytest.raises(WorkerDied, match="SIGKILL"):
                dying.result(LIMIT)
            wait_until(lambda: unwanted.progress == 0.5)
            assert unwanted.cancel()
            assert [master.submit_task(SAY, (n,)).result(LIMIT) for n in range(2)] == [0, 1]
            wait_until(lambda: interface.get_status()["hosts"] == {})


def test_a_second_machine_shares_nothing_with_the_first_but_the_broker(tmp_path):
    command = ["unshare", "--user", "--map-root-user", "--net", sys.executable]
    program = [*command, "-m", "tests.pymw_bridge.celery.two_machines", str(tmp_path)]
    told = subprocess.run(program, cwd=ROOT, capture_output=True, text=True, timeout=LIMIT)
    assert told.returncode == 0, f"needs ip, and user and network namespaces: {told.stderr}"
    assert json.loads(told.stdout) == [["of the first machine"], ["lab2"]]


def test_a_worker_without_a_broker_says_what_to_give_it():
    command = [sys.executable, "-m", "pymw_bridge.celery", "worker"]
    for address, reason in {
        "": "no broker URL was given",
        "http://broker": "the broker URL must start with redis://",
        "redis://broker:port": "the host or port in the broker URL",
    }.items():
        with Program(command, {"CELERY_BROKER_URL": address}) as program:
            program.await_line(reason)
            assert program.await_end() == 2
