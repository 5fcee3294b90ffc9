"""Tests for the pool of database connections that the threads of a process share."""

from __future__ import annotations

import re
import threading
from collections import Counter

import pytest
from django.core import checks

from tests.timeouts import LONG_TIMEOUT
from tests.tournament.threads import run_concurrently
from tournament.core.database import pool as pools
from tournament.core.database import request_scope
from tournament.core.database.pool import MIN_PER_PROCESS, ConnectionLimit, Pool, connect_with_retry
from tournament.domain.accounts.models import User

pytestmark = pytest.mark.database

TOO_MANY_CONNECTIONS = OSError(1040, "Too many connections")


class Server:
    """A fake database server that accepts a limited number of simultaneous connections."""

    def __init__(self, most: int) -> None:
        self.most, self.open, self.made = most, 0, 0
        self._lock = threading.Lock()

    def connect(self) -> Connection:
        with self._lock:
            if self.open >= self.most:
                raise TOO_MANY_CONNECTIONS
            self.open, self.made = self.open + 1, self.made + 1
        return Connection(self)


class Connection:
    def __init__(self, server: Server) -> None:
        self.server, self.broken = server, False

    def ping(self) -> None:
        if self.broken:
            raise OSError("gone away")

    def close(self) -> None:
        self.server.open -= 1


def test_threads_share_a_smaller_number_of_connections():
    server, pool, done = Server(most=3), Pool(lambda _: 3), Counter()

    def work() -> None:
        for _ in range(20):
            connection, _ = pool.acquire(server.connect)
            done[connection] += 1
            pool.release(connection)

    threads = [threading.Thread(target=work) for _ in range(12)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(LONG_TIMEOUT)
    assert done.total() == 240
    assert server.made <= 3


def test_waiting_threads_get_connections_in_fifo_order():
    server, pool, served = Server(most=1), Pool(lambda _: 1), []
    only, _ = pool.acquire(server.connect)

    def wait(name: int) -> None:
        connection, _ = pool.acquire(server.connect)
        served.append(name)
        pool.release(connection)

    threads = []
    for name in range(5):
        threads.append(threading.Thread(target=wait, args=(name,)))
        threads[-1].start()
        with pool._condition:
            assert pool._condition.wait_for(lambda now=name: len(pool._queue) > now, LONG_TIMEOUT)
    pool.release(only)
    for thread in threads:
        thread.join(LONG_TIMEOUT)
    assert served == [0, 1, 2, 3, 4]


def test_a_connection_closed_by_the_server_is_replaced():
    server, pool = Server(most=1), Pool(lambda _: 1)
    first, _ = pool.acquire(server.connect)
    first.broken = True
    pool.release(first)
    second, is_new = pool.acquire(server.connect)
    assert is_new
    assert second is not first


def test_an_idle_connection_is_closed(monkeypatch):
    server, pool = Server(most=2), Pool(lambda _: 2)
    both = [pool.acquire(server.connect)[0] for _ in range(2)]
    monkeypatch.setattr(pools, "IDLE_TIMEOUT", -1.0)
    for each in both:
        pool.release(each)
    assert server.open == 0


def test_connecting_to_a_full_server_is_retried(monkeypatch):
    server = Server(most=1)
    other_client = server.connect()
    pause = threading.Event()
    monkeypatch.setattr(pools.time, "sleep", lambda _: (other_client.close(), pause.set()))
    assert connect_with_retry(server.connect).server is server
    assert pause.is_set()


def test_waiting_for_a_connection_times_out(monkeypatch):
    server, pool = Server(most=1), Pool(lambda _: 1)
    pool.acquire(server.connect)
    monkeypatch.setattr(pools, "ACQUIRE_TIMEOUT", 0.0)
    with pytest.raises(TimeoutError, match="limited to 1\\)"):
        pool.acquire(server.connect)
    with pytest.raises(OSError, match="Too many"):
        connect_with_retry(server.connect)


@pytest.mark.parametrize(
    ("most", "most_of_user", "processes", "each"),
    [(151, 0, 3, 21), (151, 60, 3, 6), (1000, 0, 1, 64), (30, 0, 4, 1), (10, 0, 1, -6)],
)
def test_the_per_process_limit_is_derived_from_the_server_limit(
    settings, most, most_of_user, processes, each
):
    settings.WEB_PROCESSES, settings.WEB_THREADS, settings.WORKER_PROCESSES = processes, 64, 2
    limit = ConnectionLimit.of(most, most_of_user)
    assert limit.per_process == each
    assert (limit.allowed >= limit.needed) == (each >= MIN_PER_PROCESS)


@pytest.mark.database_server
@pytest.mark.django_db
def test_doctor_warns_when_the_settings_need_too_many_connections(settings):
    def warnings() -> list[str]:
        found = checks.run_checks(databases=["default"])
        return [message.msg for message in found if message.id == "tournament.W010"]

    assert warnings() == []
    settings.WEB_PROCESSES = 64
    (warning,) = warnings()
    assert re.findall(r"\d+", warning) == ["151", "534", "64"]


@pytest.mark.database_server
@pytest.mark.django_db(transaction=True)
def test_a_thread_releases_its_connection_while_reading_the_request(monkeypatch):
    monkeypatch.setattr(request_scope, "pool", None)
    idle = []

    def record_idle() -> bytes:
        idle.append(len(request_scope.pool._idle))
        return b""

    class Network:
        read = staticmethod(record_idle)

    def application(environ, start_response):
        User.objects.exists()
        idle.append(len(request_scope.pool._idle))
        environ["wsgi.input"].read()
        User.objects.exists()
        return []

    def serve() -> None:
        shared = request_scope.with_connection_pool(application)
        shared({"wsgi.input": Network()}, None)
        record_idle()
        request_scope.pool.drop(request_scope.pool._idle.pop()[0])

    run_concurrently(serve)
    assert idle == [0, 1, 1]
