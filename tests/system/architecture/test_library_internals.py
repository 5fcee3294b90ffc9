"""Tests that fail when a library changes a private part on which the site relies.

"Upgrade a dependency" in docs/developers.md says what to do then.
"""

from __future__ import annotations

import hashlib
import inspect
import multiprocessing
import signal
from concurrent.futures import ProcessPoolExecutor

import pytest
from billiard.pool import Pool
from celery.concurrency.prefork import TaskPool
from gunicorn.http.unreader import Unreader
from gunicorn.workers.gthread import TConn, ThreadWorker
from kombu.transport import filesystem, virtual
from pylti1p3.message_launch import MessageLaunch
from pylti1p3.service_connector import ServiceConnector

from tournament.core.background import broker
from tournament.core.process_pools import kill_pool

TESTED_SOURCE = {
    ThreadWorker: "2cde92a57d7b",
    TConn: "e3a2878ba952",
    Unreader: "84aaa8f91fcd",
}


@pytest.mark.parametrize("part", TESTED_SOURCE)
def test_the_web_worker_extends_the_gunicorn_code_that_it_was_tested_with(part):
    assert hashlib.sha256(inspect.getsource(part).encode()).hexdigest()[:12] == TESTED_SOURCE[part]


@pytest.mark.parametrize(
    ("base", "method"),
    [
        (ServiceConnector, "_get_cached_access_token"),
        (ServiceConnector, "_cache_access_token"),
        (MessageLaunch, "_get_request_param"),
    ],
)
def test_pylti1p3_still_calls_the_private_methods_that_the_site_overrides(base, method):
    assert f"self.{method}(" in inspect.getsource(base)


def test_celery_still_keeps_its_processes_where_the_watchdog_reads_them():
    assert "self._pool = Pool(" in inspect.getsource(TaskPool.on_start)
    assert issubclass(TaskPool.Pool, Pool)
    assert issubclass(TaskPool.BlockingPool, Pool)
    source = inspect.getsource(Pool)
    assert "self._pool.append(" in source
    assert "self.on_process_down(worker)" in source


def test_kombu_still_publishes_through_the_private_method_that_the_broker_overrides():
    assert "self._put(" in inspect.getsource(filesystem.Channel.basic_publish)
    assert "channel._put" in inspect.getsource(virtual.exchange.DirectExchange.deliver)
    ours, theirs = (inspect.signature(one.Channel._put) for one in (broker, filesystem))
    assert list(ours.parameters) == list(theirs.parameters)


def test_the_processes_of_an_executor_can_still_be_killed():
    others = set(multiprocessing.active_children())
    with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
        pool.submit(int)
        (process,) = set(multiprocessing.active_children()) - others
        kill_pool(pool)
        assert process.exitcode == -signal.SIGKILL
        kill_pool(pool)
