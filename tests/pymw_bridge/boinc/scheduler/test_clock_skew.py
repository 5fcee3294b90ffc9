"""Tests that deadlines are shifted to compensate for a client's wrong clock."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.protocol.reply import SchedulerReply
from tests.pymw_bridge.boinc.sqlite_project import Client, SqliteProject

MINUTE, HOUR, DAY = 60.0, 3600.0, 86_400.0


def work_for(ada: Client, fast: float) -> SchedulerReply:
    """Request work with a client clock that is `fast` seconds ahead, and return the reply."""
    return ada.call(cpu_req_secs=1.0, clock=ada.world.now + fast)


@pytest.mark.parametrize(
    ("fast", "words"),
    [
        (40 * MINUTE, "40 minutes fast"),
        (-40 * MINUTE, "40 minutes slow"),
        (2 * HOUR, "2 hours fast"),
        (-11 * HOUR, "11 hours slow"),
        (400 * DAY, "400 days fast"),
        (-SqliteProject.now + 5.0, "days slow"),  # a clock that resets to 1970 at every boot
    ],
)
def test_a_wrong_clock_leaves_as_much_time_as_a_right_one(
    world: SqliteProject, ada: Client, fast: float, words: str
) -> None:
    (unit,) = world.submit(delay_bound=600.0)
    reply = work_for(ada, fast)
    assert reply.results[0].report_deadline == world.now + fast + 600.0
    assert world.results(unit)[0].deadline == world.now + 600.0
    assert words in reply.messages[-1].text


@pytest.mark.parametrize("fast", [-SqliteProject.now, -20.0, 0.0, 20.0])
def test_a_correct_or_unreported_clock_changes_nothing(
    world: SqliteProject, ada: Client, fast: float
) -> None:
    world.submit(delay_bound=600.0)
    reply = work_for(ada, fast)
    assert reply.results[0].report_deadline == world.now + 600.0
    assert reply.messages == ()


def test_a_resent_result_has_a_shifted_deadline_too(world: SqliteProject, ada: Client) -> None:
    world.submit(delay_bound=600.0)
    due = work_for(ada, HOUR).results[0].report_deadline
    ada.jobs.clear()
    assert work_for(ada, HOUR).results[0].report_deadline == due
