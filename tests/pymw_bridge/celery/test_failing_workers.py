"""Tests that a failing or unprepared worker costs a task nothing, and that no other is blamed."""

from __future__ import annotations

import logging
import threading
import time
from types import SimpleNamespace

import pytest
from celery.worker.consumer.consumer import CONNECTION_ERROR, CONNECTION_RETRY

from pymw_bridge import Master, WorkunitFailed
from pymw_bridge.boinc.task_documents import pack_output
from pymw_bridge.celery import reconnection_log, server, worker_health
from pymw_bridge.celery.jobs import error_result
from pymw_bridge.celery.messages import encode_bytes
from pymw_bridge.celery.worker_health import MAX_REST, MIN_REST, WorkerHealth
from pymw_bridge.interfaces import celery as interface_module
from pymw_bridge.interfaces.fallback import FallbackInterface
from pymw_bridge.interpreter import wasm
from tests.pymw_bridge.celery.in_process_worker import lab_machine, make_interface
from tests.pymw_bridge.celery.test_server import LIMIT, POW, FakeWorker
from tests.pymw_bridge.master import jobs
from tests.pymw_bridge.master.conftest import wait_until


class Lab:
    def __init__(self, tmp_path):
        self.now = 1000.0
        self.health = WorkerHealth(lambda error: "The disk is full." * (error.code == "ENOSPC"))
        self.interface = make_interface(tmp_path, entries=(POW,), program="x", health=self.health)
        self.master = Master(self.interface)
        self.workers = [FakeWorker(self.interface) for _ in range(4)]

    def submit(self):
        before = self.interface.get_status()["tasks_in_flight"]
        task = self.master.submit_task(POW, (2, 5))
        wait_until(lambda: self.interface.get_status()["tasks_in_flight"] > before)
        return task


@pytest.fixture
def lab(tmp_path, monkeypatch):
    made = Lab(tmp_path)
    monkeypatch.setattr(worker_health, "time", SimpleNamespace(monotonic=lambda: made.now))
    yield made
    made.master.leave()
    for worker in made.workers:
        worker.close()


def fail(worker, code=""):
    assert worker.take()
    worker.ask("end", result=encode_bytes(pack_output(error_result("Oops", "broken", code=code))))


def rest_of(worker):
    return worker.ask("work", host=worker.name, can_rest=True).get("rest")


def test_a_task_goes_to_another_worker_and_only_then_is_the_first_one_reported(lab):
    faulty, healthy, *_ = lab.workers
    assert healthy.take() is None
    task = lab.submit()
    fail(faulty)
    assert rest_of(faulty) == MIN_REST
    assert faulty.take() is None, "a worker of an earlier release just gets no task"
    assert lab.health.faulty_hosts() == {}
    assert healthy.take() == [2, 5]
    healthy.send_result(32)
    assert task.result(LIMIT) == 32
    lab.health.accept(task)
    assert lab.health.faulty_hosts() == {faulty.name: "Oops: broken"}


def test_a_task_that_fails_everywhere_ends_and_no_machine_is_reported(lab):
    assert [worker.take() for worker in lab.workers] == [None] * 4
    task = lab.submit()
    for worker in lab.workers[:3]:
        fail(worker)
    with pytest.raises(WorkunitFailed, match=f"{lab.workers[2].name} with Oops: broken"):
        task.result(LIMIT)
    assert lab.health.faulty_hosts() == {}


def test_rests_grow_to_a_minute_and_one_success_ends_them(lab, caplog):
    worker, rests = lab.workers[0], []
    for _ in range(6):
        task = lab.submit()
        fail(worker, "ENOSPC")
        assert isinstance(task.exception(LIMIT), WorkunitFailed), "no other worker is left"
        rests.append(rest_of(worker))
        lab.now += rests[-1]
    assert rests == [5, 10, 20, 40, MAX_REST, MAX_REST]
    assert lab.health.faulty_hosts() == {worker.name: "The disk is full."}
    task = lab.submit()
    worker.take()
    worker.send_result(32)
    lab.health.accept(task)
    assert (lab.health.faulty_hosts(), rest_of(worker)) == ({}, None)
    assert sum(worker.name in one.getMessage() for one in caplog.records) == 2


def test_a_machine_that_has_gone_is_not_reported_for_ever(lab):
    lab.submit()
    fail(lab.workers[0], "ENOSPC")
    lab.now += 3600
    assert lab.health.faulty_hosts() == {}


def test_tasks_do_not_wait_for_a_lab_in_which_every_worker_fails(lab, monkeypatch):
    monkeypatch.setattr(interface_module, "_NO_WORKER_TIMEOUT", 0.0)
    lab.submit()
    waiting = lab.submit()
    assert lab.interface.stalled(waiting, 3600) == ""
    fail(lab.workers[0])
    assert "failing" in lab.interface.stalled(waiting, 3600)
    wait_until(lambda: "failing" in lab.interface.trouble)
    waiting.cancel()
    wait_until(lambda: not lab.interface.get_status()["tasks_in_flight"])
    with pytest.raises(Exception, match="failing"):
        lab.interface._check_for_workers()
    waiting = lab.submit()
    lab.workers[1].ask("beat")
    assert lab.interface.stalled(waiting, 3600) == ""
    wait_until(lambda: "failing" not in lab.interface.trouble)


def test_a_task_that_stands_still_on_a_living_worker_is_stuck(lab, monkeypatch):
    task, worker = lab.submit(), lab.workers[0]
    worker.take()
    monkeypatch.setattr(server, "LEASE", 10_000.0)
    later = SimpleNamespace(monotonic=lambda: time.monotonic() + 700)
    for module in (server, interface_module):
        monkeypatch.setattr(module, "time", later)
    worker.ask("beat", progress=0.0)
    assert lab.interface.stalled(task, 1000) == ""
    assert worker.name in lab.interface.stalled(task, 600)
    assert lab.health.is_failing(worker.name)


def test_the_second_interface_finishes_a_task_and_the_failed_worker_is_known(tmp_path):
    health = WorkerHealth()
    first = make_interface(tmp_path, entries=(POW,), program="x", health=health)
    with Master(FallbackInterface(first, "inline")) as master:
        task, worker = master.submit_task(POW, (2, 5)), FakeWorker(first)
        wait_until(lambda: first.get_status()["tasks_in_flight"])
        fail(worker)
        worker.close()
        assert task.result(LIMIT) == 32
    health.accept(task)
    assert (task.workers.current, list(health.faulty_hosts())) == (None, [worker.name])


def test_compiling_an_image_holds_no_task_and_outlasts_a_cancelled_one(tmp_path, monkeypatch):
    compiling, may_finish, compiled = threading.Event(), threading.Event(), []

    def prepare(image):
        compiling.set()
        assert may_finish.wait(LIMIT)
        compiled.append(image)

    monkeypatch.setattr(wasm, "prepare", prepare)
    monkeypatch.setattr(wasm, "is_compiled", lambda image: bool(compiled))
    with lab_machine(tmp_path), Master(make_interface(tmp_path)) as master:
        first = master.submit(jobs.identity, 1)
        assert compiling.wait(LIMIT)
        assert first.workers.current is None, "it waits for any worker"
        first.cancel()
        second = master.submit(jobs.identity, 2)
        may_finish.set()
        assert second.result(LIMIT) == 2
    assert len(compiled) == 1


def test_celery_logs_one_warning_for_each_outage_of_the_broker(caplog):
    reconnection_log.shorten()
    consumer = logging.getLogger("celery.worker.consumer.consumer")
    with caplog.at_level(logging.INFO, "celery.worker.consumer.connection"):
        for _ in range(2):
            consumer.warning("%s (%r)", CONNECTION_RETRY, OSError())
            for _ in range(5):
                consumer.error(CONNECTION_ERROR, "redis://", "refused", "Trying again")
            logging.getLogger("celery.worker.consumer.connection").info("Connected to %s", "it")
    assert [one.levelname for one in caplog.records] == ["WARNING", "INFO"] * 2
