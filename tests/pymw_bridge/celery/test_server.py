"""Tests that a Celery master counts each task once, despite lost or duplicated messages."""

from __future__ import annotations

import itertools
import queue
import threading
from collections.abc import Iterator

import pytest

from pymw_bridge import Master, TaskError, WorkerDied
from pymw_bridge.boinc.task_documents import WorkunitDocument, pack_output
from pymw_bridge.celery import server, wakeups
from pymw_bridge.celery.broker import get_broker
from pymw_bridge.celery.messages import Message, decode_bytes, encode_bytes
from pymw_bridge.celery.transport import Transport
from pymw_bridge.codec import ResultDocument
from pymw_bridge.interfaces import celery as interface_module
from pymw_bridge.interfaces.celery import CeleryInterface
from tests.pymw_bridge.celery.in_process_worker import MEMORY, lab_machine, make_interface
from tests.pymw_bridge.master import jobs
from tests.pymw_bridge.master.conftest import wait_until

POW = "builtins:pow"
LIMIT = 60


class FakeWorker:
    """A fake Celery worker that sends only the messages that the test tells it to send."""

    _numbers = itertools.count(1)

    def __init__(self, interface: CeleryInterface) -> None:
        self.name = f"hand {next(self._numbers)}"
        self._master = interface._transport.inbox
        self._messages: queue.SimpleQueue[Message] = queue.SimpleQueue()
        self._transport = Transport(get_broker(MEMORY, "pymw"), self.name, self._messages.put)
        self._transport.open()
        # Requests are sent only once, and a reply to an inbox that does not exist yet is lost.
        wait_until(lambda: self._transport.up_since and interface._transport.up_since)

    def ask(self, kind: str, **content: object) -> dict:
        """Send the master a request of the given kind, and return the content of its reply.

        The fake worker runs one task attempt at a time, which is identified by the worker's name.
        """
        number = str(next(self._numbers))
        self._transport.send(self._master, Message(kind, self.name, number, self.name, content))
        while (answer := self.next()).number != number:
            continue
        return answer.content

    def next(self) -> Message:
        """Wait for the next message from the master and return it."""
        return self._messages.get(timeout=LIMIT)

    def take(self) -> list | None:
        """Request a task and return its arguments, or None if the master has no task."""
        job = self.ask("work", host=self.name)
        return WorkunitDocument.load(decode_bytes(job["document"], 10_000)).args if job else None

    def send_result(self, value: object) -> None:
        result = ResultDocument(ok=True, value=value)
        self.ask("end", result=encode_bytes(pack_output(result)))

    def close(self) -> None:
        self._transport.close()


@pytest.fixture
def interface(tmp_path) -> CeleryInterface:
    """Return an interface whose wake-up messages reach no real Celery worker."""
    return make_interface(tmp_path, entries=(POW,), program="by-hand")


@pytest.fixture
def master(interface) -> Iterator[Master]:
    made = Master(interface)
    yield made
    made.leave()


@pytest.fixture
def hands(interface, master) -> Iterator[Iterator[FakeWorker]]:
    made: list[FakeWorker] = []

    def all_tasks_reached_interface() -> bool:
        status = master.status()
        open_tasks = sum(status[state] for state in ("queued", "sent", "running"))
        return open_tasks == status["interface"]["tasks_in_flight"]

    def more() -> Iterator[FakeWorker]:
        while True:
            made.append(FakeWorker(interface))
            wait_until(all_tasks_reached_interface)
            yield made[-1]

    yield more()
    for worker in made:
        worker.close()


def test_a_repeated_request_gets_the_same_task(master, hands):
    tasks = [master.submit_task(POW, (2, n)) for n in range(2)]
    first, second = next(hands), next(hands)
    assert first.take() == first.take() == [2, 0]
    assert second.take() == [2, 1]
    assert next(hands).take() is None
    second.send_result(2)
    first.send_result(1)
    first.send_result(7)
    assert [task.result(LIMIT) for task in tasks] == [1, 2]


def test_the_highest_priority_task_is_assigned_first(master, hands):
    tasks = [master.submit_task(POW, (2, n), priority=n % 3) for n in range(4)]
    workers = [next(hands) for _ in tasks]
    assert [worker.take() for worker in workers] == [[2, 2], [2, 1], [2, 0], [2, 3]]
    for worker in workers:
        worker.send_result(0)


def test_the_task_of_a_lost_worker_is_reassigned_and_counts_once(master, hands, monkeypatch):
    task = master.submit_task(POW, (2, 5))
    lost, other = next(hands), next(hands)
    assert lost.take() == [2, 5]
    monkeypatch.setattr(server, "LEASE", 0.0)
    wait_until(lambda: master.status()["interface"]["hosts"] == {})
    monkeypatch.undo()
    assert other.take() == [2, 5]
    lost.send_result("too late")
    assert lost.ask("beat", progress=0.5) == {"wanted": False}
    assert not task.done()
    other.send_result(32)
    assert task.result(LIMIT) == 32


def test_a_task_fails_after_losing_three_workers(master, hands, monkeypatch):
    task = master.submit_task(POW, (2, 5))
    for _ in range(3):
        assert next(hands).take() == [2, 5]
        # Expire the lease only now, because a lost worker's inbox is purged.
        monkeypatch.setattr(server, "LEASE", 0.0)
        wait_until(lambda: master.status()["interface"]["hosts"] == {})
        monkeypatch.setattr(server, "LEASE", LIMIT)
    with pytest.raises(WorkerDied, match="3 workers were lost"):
        task.result(LIMIT)


def test_a_task_released_by_a_stopping_worker_is_reassigned(master, hands):
    task = master.submit_task(POW, (2, 5))
    leaving, other = next(hands), next(hands)
    assert leaving.take() == [2, 5]
    leaving.ask("back")
    assert other.take() == [2, 5]
    other.send_result(32)
    assert task.result(LIMIT) == 32


def test_an_unreadable_result_fails_its_task_with_a_message(master, hands):
    task = master.submit_task(POW, (2, 5))
    worker = next(hands)
    worker.take()
    worker.ask("end", result="nonsense")
    with pytest.raises(TaskError, match=f"the result from {worker.name} cannot be read"):
        task.result(LIMIT)


def test_a_duplicated_result_chunk_counts_once(master, hands):
    task = master.submit_task(POW, (2, 5))
    worker = next(hands)
    worker.take()
    output = pack_output(ResultDocument(ok=True, value=32))
    for at in (0, 0, 10, 0):
        assert worker.ask("part", offset=at, data=encode_bytes(output[at : at + 10])) == {
            "wanted": True
        }
    worker.ask("end", result=encode_bytes(output[20:]))
    assert task.result(LIMIT) == 32


def test_arguments_that_are_too_large_fail_with_their_size(master, hands, monkeypatch):
    monkeypatch.setattr("pymw_bridge.celery.jobs._MAX_DOCUMENT_SIZE", 1_500_000)
    task = master.submit_task(POW, ("x" * 2_000_000,))
    assert next(hands).take() is None
    with pytest.raises(TaskError, match=r"arguments .* 200\d+ bytes .* 1500000 bytes"):
        task.result(LIMIT)


def test_files_that_were_not_offered_are_not_read(master, hands):
    worker = next(hands)
    assert worker.ask("piece", sha256="0" * 64, offset=0) == {}
    assert worker.ask("piece", sha256="/etc/hostname", offset=0) == {}


def test_two_masters_share_a_machine_and_each_gets_its_own_results(tmp_path, monkeypatch):
    monkeypatch.setattr(wakeups, "_POLL_INTERVAL", 0.1)
    with (
        lab_machine(tmp_path, 2),
        Master(make_interface(tmp_path)) as one,
        Master(make_interface(tmp_path)) as other,
    ):
        begin = threading.Barrier(2)
        found: dict[str, list] = {}

        def use(name: str, master: Master) -> None:
            begin.wait(LIMIT)
            tasks = [master.submit(jobs.identity, f"{name} {n}") for n in range(20)]
            found[name] = [task.result(LIMIT) for task in tasks]

        users = [threading.Thread(target=use, args=pair) for pair in (("a", one), ("b", other))]
        for user in users:
            user.start()
        for user in users:
            user.join()
    assert found == {name: [f"{name} {n}" for n in range(20)] for name in "ab"}


def test_lost_wake_up_messages_are_sent_again(tmp_path, monkeypatch):
    monkeypatch.setattr(wakeups, "_POLL_INTERVAL", 0.1)
    broker = get_broker(MEMORY, "pymw")
    with Master(make_interface(tmp_path)) as master, broker.connection() as connection:
        task = master.submit(jobs.identity, 5)
        wait_until(lambda: connection.default_channel.queue_purge(broker.queue))
        with lab_machine(tmp_path):
            assert task.result(LIMIT) == 5


def test_a_worker_learns_that_its_task_was_cancelled(master, interface, hands):
    task = master.submit_task(POW, (2, 5))
    worker = next(hands)
    worker.take()
    assert task.cancel()
    assert worker.ask("beat", progress=0.5) == {"wanted": False}


def test_workers_of_another_release_get_no_tasks_and_are_reported(tmp_path, monkeypatch):
    monkeypatch.setattr(interface_module, "_NO_WORKER_TIMEOUT", 0.0)
    newer = make_interface(tmp_path, program="newer")
    with lab_machine(tmp_path, program="older"), Master(newer) as master:
        task = master.submit(jobs.identity, 5)
        wait_until(lambda: "use the same release" in newer.get_status()["trouble"])
        assert "found: pymw-1-older-" in newer.get_status()["trouble"]
        assert task.cancel()


def test_a_master_notifies_its_workers_when_it_shuts_down(master, hands):
    task = master.submit_task(POW, (2, 5))
    worker = next(hands)
    worker.take()
    worker.send_result(32)
    assert task.result(LIMIT) == 32
    master.shutdown()
    assert worker.next().kind == "gone"
