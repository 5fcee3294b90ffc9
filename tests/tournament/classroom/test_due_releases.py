"""Tests for which hidden results are waiting for an instructor to release them."""

from datetime import timedelta

from django.utils import timezone

from tests.tournament.factories import make_tournament
from tournament.classroom.due_releases import Due, GradingStates, due, unsettled
from tournament.domain.tournaments.models import HIDDEN


def test_results_with_a_release_time_do_not_wait_for_the_instructor(course):
    hidden = {"state": "finished", "shown_until": HIDDEN}
    timed = make_tournament("Timed", public_at=timezone.now() + timedelta(days=1), **hidden)
    untimed = make_tournament("Untimed", **hidden)
    assert list(unsettled(course)) == [timed, untimed]
    assert due(unsettled(course), GradingStates(course.gradings.all())) == [Due([untimed])]
