"""A registered platform, and a course that is connected to it."""

from urllib.parse import parse_qsl, urlsplit

import pytest
from cryptography.hazmat.primitives import serialization

from tests.tournament.classroom.lti.fake_moodle import CLIENT_ID, DEPLOYMENT_ID, Moodle, rsa_key
from tournament.classroom.lti import connections, keys, launches, platforms
from tournament.classroom.lti.remote.services import key_set


@pytest.fixture
def site_key(monkeypatch):
    """Give the site a key without generating and loading one for each test."""
    form = (serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    keys.key_path().write_bytes(rsa_key("site").private_bytes(serialization.Encoding.PEM, *form))
    monkeypatch.setattr(keys, "_load", lambda text: rsa_key("site"))


@pytest.fixture
def unregistered(db, site_key):
    with Moodle() as moodle:
        moodle.get_registration().set_tool_key_set(key_set())
        moodle.tess = moodle.add("Tess", "Hartmann", "teacher", role="teacher")
        moodle.anna = moodle.add("Anna", "Müller", "amuller", "0012345")
        moodle.lin = moodle.add("Lin", "Wei", "lwei", "0012347")
        yield moodle


@pytest.fixture
def moodle(unregistered):
    platforms.save(
        issuer=unregistered.url,
        client_id=CLIENT_ID,
        deployment_ids=[DEPLOYMENT_ID],
        **unregistered.endpoints(),
    )
    return unregistered


@pytest.fixture
def connect(moodle, course, ada):
    def connect():
        fields = moodle.login_fields(moodle.tess)
        url, _ = launches.start(launches.find_platform(fields), fields)
        answer = moodle.launch_fields(dict(parse_qsl(urlsplit(url).query)))
        _, launch = launches.finish(launches.verify(answer["state"], answer["id_token"]))
        return connections.connect(launch=launch, course=course, by=ada)

    return connect


@pytest.fixture
def connection(connect):
    return connect()


@pytest.fixture
def staff(connection, ada, client_of):
    return client_of(ada)
