"""Tests of how a wait is stored, and reported to the instructors."""

from datetime import timedelta

import pytest
from django.utils import timezone

from tests.tournament.factories import make_tournament
from tests.tournament.simulated_term import (
    DAY,
    notifications_of,
)
from tournament.core.obstacles import Obstacle
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.pipeline import waits
from tournament.results.notices.models import NoticeMail

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("clock")]

STUCK, TIMED, PENDING = (
    Obstacle("stuck", "It is stuck.", "Push it."),
    Obstacle("timed", "It is early.", "Wait.", ends_by_itself=True),
    Obstacle("pending-work", "It is busy.", "Wait."),
)


def note(tournament, *found):
    tournament.refresh_from_db()
    waits.wait_for(tournament, found)
    tournament.refresh_from_db()


@pytest.fixture
def owner(course, ada):
    course.enrolments.get_or_create(user=ada, defaults={"role": "owner"})
    return ada


@pytest.mark.parametrize(("state", "what"), [("draft", "start"), ("finished", "release")])
def test_each_cause_is_logged_and_reported_once(owner, state, what):
    run = make_tournament(state=state)
    note(run, STUCK)
    note(run, STUCK, TIMED)
    assert run.obstacles == [STUCK, TIMED]
    logged = list(run.events.order_by("pk").values_list("sentence", flat=True))
    assert logged == notifications_of(owner)
    for text, obstacle in zip(logged, run.obstacles, strict=True):
        assert (what in text, text.endswith(str(obstacle))) == (True, True)
    assert [one.notice.sentence for one in NoticeMail.objects.all()] == logged[:1]
    notice = owner.notices.first()
    assert (notice.title, notice.path, bool(notice.link_words)) == (
        run.name,
        f"tournaments/{run.slug}/",
        True,
    )
    note(run)
    assert run.waits_for is None


def test_pending_work_is_reported_once_it_has_delayed_the_request_for_too_long(owner, clock):
    run = make_tournament()
    clock.shift(DAY)
    Tournament.objects.update(start_asked_at=timezone.now())
    note(run, PENDING)
    assert (run.obstacles, notifications_of(owner)) == ([PENDING], [])
    clock.shift(waits.PATIENCE + timedelta(seconds=1))
    note(run, PENDING)
    note(run, PENDING, STUCK)
    assert run.events.count() == len(notifications_of(owner)) == 2


@pytest.mark.parametrize("change", [{"state": "cancelled"}, {"public_at": HIDDEN}, None])
def test_no_wait_is_stored_for_a_tournament_that_has_changed(owner, change):
    run, _ = make_tournament(), make_tournament("Other")
    if change:
        Tournament.objects.filter(pk=run.pk).update(**change)
    else:
        run.pk += 100  # as if it had been deleted
    waits.wait_for(run, [STUCK])
    assert (Tournament.objects.filter(waits_for__isnull=False).count(), owner.notices.count()) == (
        0,
        0,
    )
