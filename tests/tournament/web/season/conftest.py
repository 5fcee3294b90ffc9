import pytest

from tests.tournament.built_once import built_once
from tests.tournament.web.season.league import League, create_league


@pytest.fixture
def staff(client_of, ada, settings):
    settings.SESSION_COOKIE_AGE = 10**8
    return client_of(ada)


@pytest.fixture
@built_once
def _series(clock, rivals, staff):
    create_league(staff)


@pytest.fixture
def league(clock, staff, _series):
    return League(clock, staff)
