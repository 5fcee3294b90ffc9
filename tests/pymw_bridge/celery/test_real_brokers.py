"""Tests with real Celery workers and brokers: crashes and outages lose or duplicate no task."""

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
from pymw_bridge.celery.broker import abort_connection, get_broker
from tests.pymw_bridge.celery.brokers import RabbitMQ, Redis, StrictRabbitMQ, running
from tests.pymw_bridge.celery.flaky_proxy import FlakyProxy
from tests.pymw_bridge.master.conftest import wait_until
from tests.subprocesses import WAIT_TIMEOUT, Program

pytestmark = pytest.mark.stack

ROOT = Path(__file__).parents[3]
WAIT = "tests.pymw_bridge.master.jobs:half_way"
IDENTITY = "tests.pymw_bridge.master.jobs:identity"
HANG = "tests.pymw_bridge.master.jobs:hang"
DIE = "tests.pymw_bridge.master.jobs:kill_myself"
ENTRIES = [WAIT, IDENTITY, HANG, DIE]


@contextmanager
def non_waiting_master(interface: object) -> Iterator[Master]:
    """Yield a master that does not wait for its tasks on exit, so that a failing test
    cannot hang.
    """
    master = Master(interface)
    try:
        yield master
    finally:
        master.leave()


def worker(url: str) -> Program:
    """Return a Celery worker process, with the command line that an operator would use."""
    options = ["--processes", "2", *(word for entry in ENTRIES for word in ("--entry", entry))]
    command = [sys.executable, "-m", "pymw_bridge.celery", "worker", *options]
    return Program(command, {"CELERY_BROKER_URL": url})


@pytest.mark.parametrize("kind", [Redis, RabbitMQ])
def test_killing_workers_and_brokers_loses_and_duplicates_no_task(
    kind, tmp_path, monkeypatch, caplog
):
    monkeypatch.setattr(server, "LEASE", 8.0)
    broker, flag = kind(tmp_path / "broker"), tmp_path / "flag"
    interface = get_interface("celery", broker=broker.url, entries=ENTRIES)
    completions: Counter[object] = Counter()
    with non_waiting_master(interface) as master, worker(broker.url) as first:
        long = [master.submit_task(WAIT, (str(flag),)) for _ in range(2)]
        short = [master.submit_task(IDENTITY, (n,)) for n in range(20)]
        for task in [*long, *short]:
            task.add_done_callback(lambda done: completions.update([done]))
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
                assert [task.result(WAIT_TIMEOUT) for task in short] == list(range(20))
                assert all(task.exception(WAIT_TIMEOUT) is None for task in long)
                second.process.terminate()
                assert second.await_end() == 0
    assert set(completions.values()) == {1}
    assert len(completions) == 22


@pytest.mark.parametrize("kind", [Redis, StrictRabbitMQ])
def test_a_worker_recovers_from_a_silent_connection_and_handles_large_tasks(kind, tmp_path):
    flag, large = tmp_path / "flag", os.urandom(2_500_000).hex()
    with running(kind(tmp_path / "broker")) as broker, FlakyProxy(broker.url) as line:
        interface = get_interface("celery", broker=line.url, entries=ENTRIES)
        with non_waiting_master(interface) as master, worker(line.url) as machine:
            long = [master.submit_task(WAIT, (str(flag),)) for _ in range(3)]
            wait_until(lambda: [task.progress for task in long] == [0.5, 0.5, 0])
            if kind is StrictRabbitMQ:
                assert_certificates_are_checked(broker)
                # Tasks exceed the acknowledgement timeout.
                machine.await_line("PRECONDITION_FAILED")
            with line.silent():
                later = [master.submit_task(IDENTITY, (value,)) for value in (1, 2, 3, large)]
                flag.touch()
                machine.await_line("cannot reach the broker")
                machine.await_true(lambda: "cannot reach" in interface.get_status()["trouble"])
            machine.await_true(lambda: all(task.done() for task in [*long, *later]))
            assert [task.result(WAIT_TIMEOUT) for task in long] == 3 * ["done"]
            assert [task.result(WAIT_TIMEOUT) for task in later] == [1, 2, 3, large]


def assert_certificates_are_checked(broker: StrictRabbitMQ) -> None:
    def connect(host: str, query: str) -> None:
        abort_connection(
            get_broker(f"amqps://guest:guest@{host}:{broker.tls_port}//{query}", "pymw").connect()
        )

    trusted = f"?ssl_ca_certs={broker.certificate}"
    connect("localhost", trusted)
    for host, query, why in (("127.0.0.2", trusted, "mismatch"), ("localhost", "", "self.signed")):
        with pytest.raises(ssl.SSLCertVerificationError, match=why):
            connect(host, query)


def test_timeouts_crashes_and_cancellation_behave_as_they_do_locally(tmp_path):
    with running(Redis(tmp_path / "broker")) as broker, worker(broker.url):
        interface = get_interface("celery", broker=broker.url, entries=ENTRIES)
        with non_waiting_master(interface) as master:
            hanging = master.submit_task(HANG, timeout=3)
            dying = master.submit_task(DIE)
            unwanted = master.submit_task(HANG)
            with pytest.raises(TaskTimeout, match="ran longer than its timeout"):
                hanging.result(WAIT_TIMEOUT)
            assert hanging.stdout == "I hang now\n"
            with pytest.raises(WorkerDied, match="SIGKILL"):
                dying.result(WAIT_TIMEOUT)
            wait_until(lambda: unwanted.progress == 0.5)
            assert unwanted.cancel()
            assert [master.submit_task(IDENTITY, (n,)).result(WAIT_TIMEOUT) for n in range(2)] == [
                0,
                1,
            ]
            wait_until(lambda: interface.get_status()["hosts"] == {})


def test_a_remote_worker_needs_nothing_but_the_broker(tmp_path):
    command = ["unshare", "--user", "--map-root-user", "--net", sys.executable]
    program = [*command, "-m", "tests.pymw_bridge.celery.two_machines", str(tmp_path)]
    process = subprocess.run(
        program, cwd=ROOT, capture_output=True, text=True, timeout=WAIT_TIMEOUT
    )
    assert process.returncode == 0, f"needs ip, and user and network namespaces: {process.stderr}"
    assert json.loads(process.stdout) == [["of the first machine"], ["lab2"]]


def test_a_worker_explains_a_missing_or_invalid_broker_url():
    command = [sys.executable, "-m", "pymw_bridge.celery", "worker"]
    for address, reason in {
        "": "no broker URL was given",
        "http://broker": "the broker URL must start with redis://",
        "redis://broker:port": "the host or port in the broker URL",
    }.items():
        with Program(command, {"CELERY_BROKER_URL": address}) as program:
            program.await_line(reason)
            assert program.await_end() == 2
