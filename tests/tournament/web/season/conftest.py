import pytest

from tests.tournament.web.season.league import League


@pytest.fixture
def staff(client_of, ada, settings):
    settings.SESSION_COOKIE_AGE = 10**8
    return client_of(ada)


@pytest.fixture
def league(clock, rivals, staff):
    return League(clock, staff)
