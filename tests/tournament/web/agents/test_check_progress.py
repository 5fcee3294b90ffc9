"""A waiting check says its place in the queue and when it will start."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

import pytest
from django.utils import timezone

from tests.tournament.pipeline.submissions.uploads import uploaded
from tournament.core.background import work
from tournament.domain.agents.models import Check
from tournament.web.agents.check_progress import about, place_of, starts_in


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
def test_workers_take_the_next_check_when_one_is_done(running, ahead, seconds):
    assert starts_in(running, ahead, taken=[10, 10, 10]) == seconds


def test_a_check_that_lasts_is_expected_to_take_as_long_as_others_that_did():
    assert starts_in([8], 0, taken=[4, 5, 20]) == 12


def test_times_to_wait_are_told_no_finer_than_they_are_known():
    told = [about(seconds) for seconds in (0, 4.9, 8, 22, 58, 61, 200)]
    assert told == [
        *("in a moment", "in a moment", "in about 10 s", "in about 20 s"),
        *("in about 60 s", "in about 1 min", "in about 3 min"),
    ]


@pytest.fixture
def queue(make_team: Any, make_user: Any) -> list[Check]:
    """One check is done, which took ten seconds, one runs since now, two wait."""
    found = []
    for name in ("one", "two", "three", "four"):
        user = make_user(name)
        found.append(uploaded(make_team(f"Team {name}", user), user).check_row)
    now = timezone.now()
    assert work.claim(Check, found[0].pk)
    done = {"state": "done", "started_at": now - timedelta(seconds=10), "finished_at": now}
    Check.objects.filter(pk=found[0].pk).update(**done)
    assert work.claim(Check, found[1].pk)
    return list(Check.objects.order_by("pk"))


@pytest.mark.django_db
def test_a_waiting_check_shows_its_place_and_when_it_starts(queue, client_of):
    user = queue[3].agent.uploaded_by
    words = "2nd in the queue and will start in about 20 s"
    for path in (f"/agents/{queue[3].agent_id}/", "/my-team/"):
        page = client_of(user).get(path).text
        assert words in page
        assert "data-live" in page


@pytest.mark.django_db
def test_who_waits_for_numpy_is_in_nobodys_way(queue):
    Check.objects.filter(pk=queue[2].pk).update(report={"waits_for_numpy": "some step"})
    place = place_of(queue[3])
    assert place is not None
    assert place.number == 1
    assert place_of(Check.objects.get(pk=queue[2].pk)) is None


@pytest.mark.django_db
def test_no_time_is_promised_where_no_worker_is_seen_or_nothing_is_known(queue, client_of):
    Check.objects.filter(state="done").delete()
    place = place_of(queue[2])
    assert place is not None
    assert (place.number, place.starts) == (1, "")
    Check.objects.filter(state="running").delete()
    Check.objects.update(created_at=timezone.now() - timedelta(minutes=5))
    assert place_of(Check.objects.get(pk=queue[2].pk)) is None
    page = client_of(queue[2].agent.uploaded_by).get(f"/agents/{queue[2].agent_id}/").text
    assert "waiting for the server" in page
