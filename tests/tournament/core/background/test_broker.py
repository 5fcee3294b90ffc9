"""Tests for the file-based Celery broker, and for brokers that stop responding."""

from __future__ import annotations

import socket
import stat
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from kombu import Connection
from kombu.simple import SimpleQueue

from tests.pymw_bridge.celery.brokers import RabbitMQ, running
from tests.pymw_bridge.celery.flaky_proxy import FlakyProxy
from tests.subprocesses import WAIT_TIMEOUT, Program
from tournament.core.background import broker


@contextmanager
def queue(root: Path, name: str = "checks") -> Iterator[SimpleQueue]:
    broker.install()
    broker.Transport.global_state.clear()  # forget the queue bindings of earlier tests
    options = broker.make_folders(root)
    with Connection("filesystem://localhost", transport_options=options) as connection:
        simple = connection.SimpleQueue(name)
        yield simple
        simple.close()


def test_messages_arrive_in_the_order_they_were_sent(tmp_path):
    with queue(tmp_path) as checks:
        for number in range(20):
            checks.put({"number": number})
        got = []
        for _ in range(20):
            message = checks.get(timeout=WAIT_TIMEOUT)
            got.append(message.payload["number"])
            message.ack()
    assert got == list(range(20))


def test_each_kind_of_work_has_its_own_queue(tmp_path):
    with queue(tmp_path, "checks") as checks, queue(tmp_path, "gifs") as gifs:
        gifs.put({"kind": "gif"})
        with pytest.raises(checks.Empty):
            checks.get(block=False)
        assert gifs.get(timeout=WAIT_TIMEOUT).payload == {"kind": "gif"}


def test_a_half_written_message_is_never_seen(tmp_path, monkeypatch):
    with queue(tmp_path) as checks:
        checks.put({"first": True})  # binds the queue

        def power_cut(*args: Any) -> None:
            raise OSError("gone")

        monkeypatch.setattr("tournament.core.background.broker.os.replace", power_cut)
        with pytest.raises(OSError, match="gone"):
            checks.put({"second": True})
        assert checks.get(timeout=WAIT_TIMEOUT).payload == {"first": True}
        with pytest.raises(checks.Empty):
            checks.get(block=False)


def test_the_broker_folders_are_private(tmp_path):
    broker.make_folders(tmp_path / "broker")
    for folder in [tmp_path / "broker", *(tmp_path / "broker").iterdir()]:
        assert stat.S_IMODE(folder.stat().st_mode) == 0o700


def test_sending_a_wake_up_does_not_block_on_an_unresponsive_broker(tmp_path):
    wakes = (
        "import django, signal; django.setup()\n"
        "from tournament.core.background import work_queue\n"
        "work_queue.wake('checks', 1); print('goes on', flush=True); signal.pause()"
    )
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.settimeout(WAIT_TIMEOUT)
        url = f"redis://127.0.0.1:{silent.getsockname()[1]}/0"
        site = {"CELERY_BROKER_URL": url, "VAR_DIR": str(tmp_path)}
        with Program([sys.executable, "-c", wakes], site) as page, silent.accept()[0]:
            page.await_line("goes on")
            assert page.lines[0] == "goes on"


@pytest.mark.stack
def test_wake_ups_resume_after_the_rabbitmq_connection_stalled(tmp_path):
    """RabbitMQ does not confirm these messages, so a sender that reused a stalled connection would
    never recover.
    """
    sweeps = (
        "import django, time; django.setup()\n"
        "from tournament.core.background import work_queue\n"
        "while True: work_queue.wake('checks', time.monotonic_ns()); time.sleep(0.2)"
    )
    with running(RabbitMQ(tmp_path / "broker")) as server, FlakyProxy(server.url) as line:
        site = {"CELERY_BROKER_URL": line.url, "VAR_DIR": str(tmp_path / "var")}
        with Program([sys.executable, "-c", sweeps], site), Connection(server.url) as direct:
            checks = direct.SimpleQueue("checks", no_ack=True)
            checks.get(timeout=WAIT_TIMEOUT)
            with line.silent():
                since = time.monotonic_ns()
            while checks.get(timeout=WAIT_TIMEOUT).payload[0][1] < since:
                continue
