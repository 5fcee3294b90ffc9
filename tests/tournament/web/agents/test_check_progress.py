"""Tests for the queue position and estimated start time of a waiting upload check."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

import pytest
from django.utils import timezone

from tests.tournament.pipeline.submissions.upload_factories import upload_agent
from tournament.core.background import work
from tournament.domain.agents.models import Check
from tournament.web.agents.check_progress import format_wait, queue_position, seconds_until_start


@pytest.mark.parametrize(
    ("running", "ahead", "seconds"),
    [
        ([], 0, 0),
        ([], 2, 20),
        ([4], 0, 6),
        ([4], 1, 16),
        ([4, 9], 0, 1),
        ([4, 9], 1, 6),
        ([4, 9], 2, 11),
        ([15], 0, 15),
    ],
)
def test_the_start_estimate_assumes_a_free_worker_takes_the_next_check(running, ahead, seconds):
    assert seconds_until_start(running, ahead, durations=[10, 10, 10]) == seconds


def test_a_long_running_check_is_estimated_from_other_long_checks():
    assert seconds_until_start([8], 0, durations=[4, 5, 20]) == 12


def test_waiting_times_are_rounded():
    texts = [format_wait(seconds) for seconds in (0, 4.9, 8, 22, 58, 61, 200)]
    assert texts == [
        *("in a moment", "in a moment", "in about 10 s", "in about 20 s"),
        *("in about 60 s", "in about 1 min", "in about 3 min"),
    ]


@pytest.fixture
def queue(make_team: Any, make_user: Any) -> list[Check]:
    """Four checks: one finished after ten seconds, one has just started, and two are waiting."""
    found = []
    for name in ("one", "two", "three", "four"):
        user = make_user(name)
        found.append(upload_agent(make_team(f"Team {name}", user), user).check_row)
    now = timezone.now()
    assert work.claim(Check, found[0].pk)
    done = {"state": "done", "started_at": now - timedelta(seconds=10), "finished_at": now}
    Check.objects.filter(pk=found[0].pk).update(**done)
    assert work.claim(Check, found[1].pk)
    return list(Check.objects.order_by("pk"))


@pytest.mark.django_db
def test_a_waiting_check_shows_its_position_and_start_time(queue, client_of):
    user = queue[3].agent.uploaded_by
    expected = "2nd in the queue and will start in about 20 s"
    for path in (f"/agents/{queue[3].agent_id}/", "/my-team/"):
        page = client_of(user).get(path).text
        assert expected in page
        assert "data-live" in page


@pytest.mark.django_db
def test_a_check_waiting_for_numpy_has_no_queue_position(queue):
    Check.objects.filter(pk=queue[2].pk).update(report={"waits_for_numpy": "some step"})
    position = queue_position(queue[3])
    assert position is not None
    assert position.number == 1
    assert queue_position(Check.objects.get(pk=queue[2].pk)) is None


@pytest.mark.django_db
def test_no_estimate_is_shown_without_a_worker_or_past_timings(queue, client_of):
    Check.objects.filter(state="done").delete()
    position = queue_position(queue[2])
    assert position is not None
    assert (position.number, position.starts) == (1, "")
    Check.objects.filter(state="running").delete()
    Check.objects.update(created_at=timezone.now() - timedelta(minutes=5))
    assert queue_position(Check.objects.get(pk=queue[2].pk)) is None
    page = client_of(queue[2].agent.uploaded_by).get(f"/agents/{queue[2].agent_id}/").text
    assert "waiting for the server" in page
