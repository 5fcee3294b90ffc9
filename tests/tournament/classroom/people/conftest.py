"""Fixtures for the tests of participants and merges."""

import pytest
from django.db import transaction

from tests.tournament.built_once import built_once
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion
from tournament.classroom.grades.models import Grading
from tournament.domain.courses.enrolment import lock


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
@built_once
def grading(rivals, staff, vic):
    """Return a scheme under which bob gets 100, eve gets 10 and vic, who has no team, gets 0."""
    tournament = started_tournament(rivals)
    play_to_completion()
    with transaction.atomic():
        lock(tournament.course_id)
        tournament.gradings.create(
            name="Contest", parts=parts_of(participation=10, rank=90), absent_get_zero=True
        )
    return Grading.objects.get()
