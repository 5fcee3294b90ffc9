"""A registered platform, and a course that is connected to it.

The platform is Moodle, unless a test is marked with one of the marks in `steps`.
"""

import pytest
from cryptography.hazmat.primitives import serialization
from django.utils import timezone

from tests.tournament.classroom.lti.book import Book
from tests.tournament.classroom.lti.fake_moodle import Moodle
from tests.tournament.classroom.lti.fake_platform import CLIENT_ID, DEPLOYMENT_ID, FIRST, rsa_key
from tests.tournament.classroom.lti.steps import sync, verified_launch
from tournament.classroom.lti import connections, keys, platforms
from tournament.classroom.lti.remote.services import key_set


@pytest.fixture
def site_key(monkeypatch):
    """Give the site a key without generating and loading one for each test."""
    form = (serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    keys.key_path().write_bytes(rsa_key("site").private_bytes(serialization.Encoding.PEM, *form))
    monkeypatch.setattr(keys, "_load", lambda text: rsa_key("site"))


@pytest.fixture
def product():
    return Moodle


@pytest.fixture
def unregistered(product, db, site_key):
    with product() as platform:
        platform.get_registration().set_tool_key_set(key_set())
        platform.tess = platform.add("Tess", "Hartmann", "teacher", role="teacher", sections="345")
        platform.anna = platform.add("Anna", "Müller", "amuller", "0012345")
        platform.lin = platform.add("Lin", "Wei", "lwei", "0012347")
        yield platform


@pytest.fixture
def platform(unregistered):
    platforms.save(
        issuer=unregistered.issuer,
        client_id=CLIENT_ID,
        deployment_ids=[DEPLOYMENT_ID],
        urls=unregistered.addresses,
        **unregistered.endpoints(),
    )
    return unregistered


@pytest.fixture
def moodle(platform):
    assert isinstance(platform, Moodle)
    return platform


@pytest.fixture
def connect(platform, course, ada):
    def connect(section=FIRST):
        launch = verified_launch(platform, platform.tess, section)
        return connections.connect(launch=launch, course=course, by=ada)

    return connect


@pytest.fixture
def connection(connect):
    return connect()


@pytest.fixture
def staff(connection, ada, client_of):
    return client_of(ada)


@pytest.fixture
def book(staff, course, ada, time_machine):
    time_machine.move_to(timezone.now(), tick=False)
    sync(staff)
    return Book(staff, course, ada, time_machine)


@pytest.fixture
def report(book):
    return book.add(amuller="17,5", lwei=0)
