"""Fixtures that provide `Chore`, a kind of background work that exists only in tests."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from django.db import connection

from tests.tournament.core.background.fake_work import Chore
from tournament.core.background import work_queue


@pytest.fixture(scope="session")
def django_db_setup(django_db_setup: None, django_db_blocker: Any) -> None:
    """Add the table for the test-only `Chore` model to the test database."""
    with django_db_blocker.unblock(), connection.schema_editor() as editor:
        editor.create_model(Chore)


@pytest.fixture
def fake_queue(db: None, monkeypatch: pytest.MonkeyPatch) -> Chores:
    monkeypatch.setattr(work_queue, "_kinds", {})
    return Chores(monkeypatch)


class Chores:
    """Test helper that registers the function that processes `Chore` rows, and records the wake-up
    messages sent to workers.
    """

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.woken: list[int] = []
        monkeypatch.setattr(work_queue, "wake", lambda kind, pk: self.woken.append(pk))

    def set_runner(self, runner: Callable[[Chore], None]) -> None:
        work_queue.register("chores", Chore, runner)
