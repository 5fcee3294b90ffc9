"""Fixtures for the tests that span the whole API."""

import pytest

from tests.tournament.domain.filled_course import fill_course
from tests.tournament.permission_matrix import skip_recording_token_use


@pytest.fixture
def api_samples(course, job, bob, eve, vic, make_user, runtime_image, settings, monkeypatch):
    """Fill the course, and return the samples that the paths in `ENDPOINTS` refer to."""
    settings.API_REQUESTS_PER_MINUTE = 1_000_000
    skip_recording_token_use(monkeypatch)
    return fill_course(course, job, member=bob, rival=eve, invitee=make_user("ivy"), volunteer=vic)
