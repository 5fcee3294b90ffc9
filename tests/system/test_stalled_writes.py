"""Tests, on real database servers, that writes are refused while an earlier one cannot end.

The campaign of failures has the case of a full disk, which needs a file system of its own.
"""

from __future__ import annotations

from contextlib import ExitStack, closing
from threading import Thread

import dj_database_url
import pytest
from django.db import OperationalError, connections
from django.db.utils import ConnectionHandler

from tests import mariadb, mysql
from tests.pymw_bridge.master.conftest import wait_until
from tests.timeouts import LONG_TIMEOUT
from tournament.core.database import stalled_writes
from tournament.core.failures.causes import database_outage

pytestmark = pytest.mark.stack
WRITE = "UPDATE counter SET n = n + 1"


@pytest.fixture(
    params=[mariadb, pytest.param(mysql, marks=pytest.mark.conda)], ids=["mariadb", "mysql"]
)
def connect(request, django_db_blocker, monkeypatch):
    monkeypatch.setattr(stalled_writes, "STALLED_SECONDS", 1)
    monkeypatch.setattr(stalled_writes, "SUSPICIOUS_SECONDS", 1)
    monkeypatch.setattr(stalled_writes, "_REUSE_SECONDS", -1.0)
    monkeypatch.setattr(stalled_writes, "_latest", None)
    with request.param.server() as url, django_db_blocker.unblock(), ExitStack() as stack:
        handler = ConnectionHandler({"default": dj_database_url.parse(url)})

        def new():
            connection = stack.enter_context(closing(handler.create_connection("default")))
            connection.inc_thread_sharing()
            return connection

        yield new


def run(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def outage(connection):
    usual, connections["default"] = connections["default"], connection
    try:
        stalled_writes.try_write(lambda: run(connection, "INSERT INTO counter VALUES (7)"))
    except OperationalError as error:
        return database_outage(error)
    finally:
        connections["default"] = usual
    return ""


def test_a_global_lock_is_an_outage_and_a_locked_row_is_not(connect):
    holder, writer, web = connect(), connect(), connect()
    web.execute_wrappers.append(stalled_writes.refuse)
    run(holder, "CREATE TABLE counter (n INT)", "INSERT INTO counter VALUES (0)")

    def waiting_write():
        thread = Thread(target=run, args=(writer, WRITE))
        thread.start()
        wait_until(
            lambda: any(row[7] == WRITE and row[5] >= 1 for row in run(web, "SHOW PROCESSLIST"))
        )
        return thread

    run(holder, "BEGIN", WRITE)
    thread = waiting_write()
    assert outage(web) == ""
    run(holder, "ROLLBACK")
    thread.join(LONG_TIMEOUT)

    run(holder, "FLUSH TABLES WITH READ LOCK")
    assert outage(web) == "", "no write waits yet, and the test must not wait itself"
    thread = waiting_write()
    assert "read-only" in outage(web)
    with pytest.raises(OperationalError):
        run(web, WRITE)
    assert run(web, "SELECT n FROM counter") == ((1,),)
    run(holder, "UNLOCK TABLES")
    thread.join(LONG_TIMEOUT)
    assert run(web, WRITE, "SELECT n FROM counter") == ((3,),)
    assert run(web, "SELECT @@lock_wait_timeout = @@global.lock_wait_timeout") == ((1,),)
