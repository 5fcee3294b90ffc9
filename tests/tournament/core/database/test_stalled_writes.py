"""The time limits for waiting writes. tests/system has the tests on real servers."""

from __future__ import annotations

from contextlib import nullcontext
from unittest.mock import MagicMock

import pytest
from django.db import OperationalError

from tournament.core.database import stalled_writes


def server(monkeypatch, seconds, state, database="contest"):
    """Return a connection to a server on which one statement has been in `state` for `seconds`."""
    wrapper = MagicMock(
        vendor="mysql", settings_dict={"NAME": "contest"}, wrap_database_errors=nullcontext()
    )
    cursor = wrapper.connection.cursor.return_value.__enter__.return_value
    cursor.fetchall.return_value = [(1, "site", "host", database, "Query", seconds, state, "")]
    monkeypatch.setattr(stalled_writes, "_latest", None)
    monkeypatch.setattr(stalled_writes, "connection", wrapper)
    return wrapper


def outcome(is_refused):
    return pytest.raises(OperationalError) if is_refused else nullcontext()


@pytest.mark.parametrize("state", ["Waiting for global read lock", "waiting for handler commit"])
@pytest.mark.parametrize(
    ("seconds", "database", "is_refused"),
    [(19, "contest", False), (20, "contest", True), (20, "another_site", False)],
)
def test_the_web_process_refuses_writes_once_one_has_waited_for_20_seconds(
    monkeypatch, state, seconds, database, is_refused
):
    context, execute = {"connection": server(monkeypatch, seconds, state, database)}, MagicMock()
    with outcome(is_refused):
        stalled_writes.refuse(execute, "UPDATE `counter` SET n = 1", (), False, context)
    assert execute.called is not is_refused


@pytest.mark.django_db
@pytest.mark.parametrize(("seconds", "is_refused"), [(2, False), (3, True)])
def test_a_write_that_has_waited_for_3_seconds_explains_a_missing_heartbeat(
    monkeypatch, seconds, is_refused
):
    server(monkeypatch, seconds, "waiting for handler commit")
    write = MagicMock()
    with outcome(is_refused):
        stalled_writes.try_write(write)
    assert write.called is not is_refused
