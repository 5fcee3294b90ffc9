"""Fixtures for the tests that span the whole API."""

import pytest

from tests.tournament.domain.filled_course import fill_course


@pytest.fixture
def api_samples(course, job, bob, eve, vic, make_user, runtime_image, settings):
    """Fill the course, and return the samples that the paths in `ENDPOINTS` refer to."""
    settings.API_REQUESTS_PER_MINUTE = 1_000_000
    return fill_course(course, job, member=bob, rival=eve, invitee=make_user("ivy"), volunteer=vic)
