"""Fixtures for the tests of stall reports, which warn staff about work that makes no progress."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest

from tests.tournament.web.test_no_server_instructions import SERVER_COMMAND_OR_SETTING
from tournament.core.background.backlog import unfinished
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import master_lease
from tournament.web.stalls import report
from tournament.web.stalls.stall import Stall


@pytest.fixture
def stalls(course: Course, clock: Any) -> Callable[[], list[Stall]]:
    """A function that returns the course's stalls (warnings about work that makes no progress).

    The function also asserts that each stall has advice for instructors and a hint for the
    operator.
    """

    def find() -> list[Stall]:
        found = report.course_stalls(course, unfinished())
        for stall in found:
            assert stall.advice
            assert stall.hint
            assert not SERVER_COMMAND_OR_SETTING.search(stall.sentence + stall.advice)
        return found

    return find


class Master:
    """A fake master that renews its lease as time passes and does no work."""

    def __init__(self, clock: Any) -> None:
        self._clock = clock
        self.owner = master_lease.acquire(interface="multicore", workers=1)

    def idle(self, **duration: float) -> None:
        self._clock.shift(timedelta(**duration))
        master_lease.renew(self.owner)


@pytest.fixture
def master(db: None, clock: Any) -> Master:
    return Master(clock)
