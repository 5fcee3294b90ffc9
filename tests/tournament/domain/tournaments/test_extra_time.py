"""Tests for the extra time that accommodations give."""

import pytest

from tests.tournament.domain.tournaments.moments import BERLIN, DUE, TICK, at
from tournament.domain.agents.models import Membership, Team
from tournament.domain.tournaments import extra_time
from tournament.domain.tournaments.models import Accommodation


@pytest.mark.parametrize(("entered", "until"), [(DUE - TICK, 49), (DUE, 49), (DUE + TICK, 1)])
def test_the_longest_accommodation_entered_by_the_deadline_counts(entered, until):
    held = [Accommodation(hours=1, created_at=at(-1)), Accommodation(hours=48, created_at=entered)]
    assert extra_time.accommodated(DUE, held, BERLIN) == at(until)


def test_without_an_accommodation_there_is_no_extra_time():
    assert extra_time.accommodated_hours(DUE, []) == 0
    assert extra_time.accommodated(DUE, [], BERLIN) is None


def test_a_team_has_its_own_and_its_members_accommodations(
    course, bob, bobs_team, eves_team, vic, robotics
):
    elsewhere = Team.objects.create(course=robotics, name="Far", name_key="far", slug="far")
    Membership.objects.create(course=robotics, team=elsewhere, user=vic)
    robotics.accommodations.create(team=elsewhere, hours=1)
    give = course.accommodations.create
    bobs, _ = (give(person=course.enrolments.get(user=one), hours=1) for one in (bob, vic))
    first, second = (give(team=one, hours=1) for one in (bobs_team, eves_team))
    found = extra_time.accommodations_by_team(course.pk)
    assert found == {bobs_team.pk: [bobs, first], eves_team.pk: [second]}
