"""Fixtures for all tests: a private `var/` folder, an in-memory broker and standard users.

The user `ada` is the instructor. `bob` and `eve` are students with a team each, and `vic` is a
student without a team. `anonymous` is a test client that is not signed in.
"""

from __future__ import annotations

import os
import signal
import sqlite3
import subprocess
import tempfile
import threading
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from django.conf import settings as django_settings
from django.contrib import auth
from django.contrib.contenttypes.management import create_contenttypes
from django.contrib.sessions.backends.db import SessionStore
from django.db import connection
from django.db.models.signals import post_migrate
from django.test import Client, override_settings
from hypothesis import HealthCheck, settings

from pacman_engine.agent_api import current_rules
from pacman_engine.rules import MODERN
from tests.migrated_db import copy_migrated_db
from tests.timeouts import LONG_TIMEOUT
from tournament import celery_app
from tournament.core import cache
from tournament.core.background import work
from tournament.processes import sandbox_images

if TYPE_CHECKING:
    from pacman_engine.client.login import Login
    from tournament.domain.accounts.models import User
    from tournament.domain.agents.models import Team

# Variables that the developer's shell may have set for a demo or for another sandbox backend.
_SITE_VARIABLES = ("SERVE", "WEB_HOST", "WEB_PORT", "SITE_URL", "SANDBOX", "NATIVE_TRUSTED")
# With these variables set, a `make` started by a test would run as a sub-make of `make test`.
_MAKE_VARIABLES = ("MAKEFLAGS", "MAKELEVEL", "MFLAGS")
for _name in (*_SITE_VARIABLES, *_MAKE_VARIABLES, "ALLOW_LIGHT_ISOLATION"):
    os.environ.pop(_name, None)
# Building the numpy runtime image takes minutes, so only the tests that need it turn it on.
os.environ["NUMPY"] = "0"
# Trial matches after each upload check are slow, so they are also off by default.
os.environ["WHOLE_MATCHES"] = "0"
# Neither a test nor a program that it starts may see the developer's own login.
for _name in ("PACMAN_SITE", "PACMAN_TOKEN", "PACMAN_COURSE"):
    os.environ.pop(_name, None)
os.environ["PACMAN_CONFIG_DIR"] = os.path.join(os.devnull, "no-login")
PASSWORD = "correct horse battery"


def _disable_hypothesis_deadlines() -> None:
    """Turn off Hypothesis's time limits, which would only measure how busy the machine is."""
    slow = [HealthCheck.too_slow]
    settings.register_profile("any machine", deadline=None, suppress_health_check=slow)
    settings.load_profile("any machine")


def pytest_configure(config: pytest.Config) -> None:
    """Prepare the sandbox once for all tests, and let programs started by tests receive Ctrl-C."""
    _disable_hypothesis_deadlines()
    if not hasattr(config, "workerinput"):  # only in the xdist controller process
        sandbox_images.prepare_image(lambda line: print(line, flush=True))
    # A background job ignores Ctrl-C, and its child processes would inherit that.
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_itemcollected(item: pytest.Item) -> None:
    """Add markers based on a test's fixtures and parameters. `scripts/test.sh` selects by them."""
    if item.get_closest_marker("journey"):
        assert item.nodeid.startswith("tests/system/"), "journeys are looked for nowhere else"
    fixtures = getattr(item, "fixturenames", ())
    if "open_page" in fixtures:  # these tests share one running site, so one process runs them all
        item.add_marker(pytest.mark.xdist_group("pages"))
    if "numpy_image" in fixtures:
        item.add_marker(pytest.mark.numpy)
    backend = getattr(item, "callspec", None) and item.callspec.params.get("backend")
    if backend == "native":  # the native backend needs bubblewrap
        item.add_marker(pytest.mark.system)


def pytest_runtest_teardown() -> None:
    """Wait for the threads of upload checks and trial matches to finish.

    An interrupted check or trial still completes its current move, which must not overlap with the
    next test.
    """
    for thread in threading.enumerate():
        if thread.name in ("check", "trial"):
            thread.join(LONG_TIMEOUT)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Run the tests marked `long` first."""
    items.sort(key=lambda item: item.get_closest_marker("long") is None)


@pytest.fixture(scope="session")
def django_db_setup(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[None]:
    """Load the migrated tables into SQLite's memory. Even an idle `migrate` takes seconds."""
    if connection.vendor != "sqlite":
        yield request.getfixturevalue("django_db_setup")
        return
    copy_migrated_db(var := tmp_path_factory.mktemp("tables"))
    # The site reads neither table, and filling them again would follow every transactional test.
    post_migrate.disconnect(create_contenttypes)
    post_migrate.disconnect(dispatch_uid="django.contrib.auth.management.create_permissions")
    connection.close()
    connection.settings_dict["OPTIONS"]["cached_statements"] = 4096
    connection.settings_dict["NAME"] = name = connection.creation._get_test_db_name()
    with closing(sqlite3.connect(name, uri=True)) as memory:
        with closing(sqlite3.connect(var / "site.sqlite3")) as file:
            file.backup(memory)
        with request.getfixturevalue("django_db_blocker").unblock():
            connection.ensure_connection()
        yield


@pytest.fixture(scope="session")
def folder_of_sites(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the parent folder of every test's `var/` folder.

    A separate parent is used because pytest lists all its temporary folders whenever it creates
    another one.
    """
    return tmp_path_factory.mktemp("sites")


@pytest.fixture(autouse=True)
def _private_site(folder_of_sites: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Give each test its own file store, command-line login and empty cache.

    The runtime image is shared. The numpy image is hidden, so that results do not depend on whether
    it has been built. This is one fixture because each one adds seconds to a run of all tests.
    """
    var = Path(tempfile.mkdtemp(prefix="var", dir=folder_of_sites))
    monkeypatch.setenv("PACMAN_CONFIG_DIR", f"{var}-login")
    monkeypatch.setattr("pacman_engine.numpy_image.find", lambda: None)
    cache.clear_all()  # Rows created by different tests can have the same primary keys.
    current_rules.use(MODERN)  # A match that ran in this process has left its rules in the API.
    with override_settings(VAR=var):
        yield


@pytest.fixture(scope="session", autouse=True)
def _test_settings() -> Iterator[None]:
    with override_settings(
        SANDBOX="wasm",
        ALLOW_LIGHT_ISOLATION=False,
        NATIVE_TRUSTED=False,
        WHITENOISE_AUTOREFRESH=True,  # otherwise each client scans all static files first
        PASSWORD_HASHERS=["django.contrib.auth.hashers.MD5PasswordHasher"],
    ):
        yield


@pytest.fixture
def site_url(live_server: Any, transactional_db: None, settings: Any) -> str:
    """Serve the site over HTTP on this computer, from a thread of this process. Return its URL.

    No background worker runs, so call `finish_work` to check a submission.
    """
    settings.SITE_URL = live_server.url
    return str(live_server.url)


@pytest.fixture
def log_in(site_url: str) -> Callable[..., Login]:
    """Return a function that saves a login for the command line, called as `log_in(user, *scopes)`.

    The token has all scopes by default, and the course is the site's first one.
    """
    from pacman_engine.client.login import Login, save_login
    from tests.tournament.web.api.clients import token_for
    from tournament.domain.courses.models import FIRST, Course

    def save(user: User, *scopes: str) -> Login:
        login = Login(site_url, token_for(user, *scopes), Course.objects.get(pk=FIRST).slug)
        save_login(login)
        return login

    return save


@pytest.fixture
def light_isolation(settings: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """Allow agents to run in plain processes, for tests of the weakly isolated
    `process` backend.
    """
    settings.ALLOW_LIGHT_ISOLATION = True
    monkeypatch.setenv("ALLOW_LIGHT_ISOLATION", "1")


@pytest.fixture(scope="session", autouse=True)
def _broker_in_memory() -> Iterator[None]:
    celery_app.conf.broker_url = "memory://"
    celery_app.conf.broker_transport_options = {}
    yield
    celery_app.pool.force_close_all()


@pytest.fixture
def short_trials(monkeypatch):
    """Play eight trial matches, for tests that need no exact level."""
    monkeypatch.setattr("pacman_engine.trials.plan.MIN_MATCHES", 8)
    monkeypatch.setattr("pacman_engine.trials.plan.MAX_MATCHES", 8)


@pytest.fixture(scope="session")
def runtime_image() -> Any:
    """Return the WebAssembly image in which agents run. It is built on first use and cached."""
    from pacman_engine.runtime import current_image

    return current_image()


@pytest.fixture(scope="session")
def numpy_image() -> Any:
    """Return the runtime image that includes numpy.

    The first test that needs the image builds it. Other test processes wait for that build.
    """
    from pacman_engine.numpy_image import numpy_recipe, store

    subprocess.run([*sandbox_images.BUILD_COMMAND, "--numpy"], check=True)
    return store().of_recipe(numpy_recipe().key)


@pytest.fixture
def finish_work() -> Callable[[], int]:
    """Return a function that runs all queued background work in this process.

    The function returns the number of work items that it ran.
    """

    def finish() -> int:
        done = 0
        for kind in work.worker_kinds():
            waiting = kind.model._default_manager.filter(state=work.WorkState.QUEUED)
            for pk in list(waiting.order_by("pk").values_list("pk", flat=True)):
                work.run(kind.name, pk)
                done += 1
        return done

    return finish


@pytest.fixture
def make_user(db: None) -> Callable[..., User]:
    """Return a factory for users, called as `make_user("zoe", role="student")`.

    Every user's password is `PASSWORD`.
    """
    from tournament.domain.accounts.models import User

    def make(username: str, **fields: Any) -> User:
        fields.setdefault("email", f"{username}@uni.example")
        return User.objects.create_user(username=username, password=PASSWORD, **fields)

    return make


@pytest.fixture
def ada(make_user: Callable[..., User]) -> User:
    """An instructor."""
    return make_user("ada", role="instructor")


@pytest.fixture
def bob(make_user: Callable[..., User]) -> User:
    """A student. The `bobs_team` fixture puts him in the team Night Owls."""
    return make_user("bob")


@pytest.fixture
def eve(make_user: Callable[..., User]) -> User:
    """A student. The `eves_team` fixture puts her in the team Early Birds."""
    return make_user("eve")


@pytest.fixture
def vic(make_user: Callable[..., User]) -> User:
    """A student without a team."""
    return make_user("vic")


@pytest.fixture
def make_team(db: None) -> Callable[..., Team]:
    """Return a factory for teams, called as `make_team("Name", member, ...)`."""
    from django.utils.text import slugify

    from tournament.domain.agents.models import Membership, Team

    def make(name: str, *members: User) -> Team:
        team = Team.objects.create(name=name, slug=slugify(name))
        for member in members:
            Membership.objects.create(team=team, user=member)
        return team

    return make


@pytest.fixture
def bobs_team(make_team: Callable[..., Team], bob: User) -> Team:
    return make_team("Night Owls", bob)


@pytest.fixture
def eves_team(make_team: Callable[..., Team], eve: User) -> Team:
    return make_team("Early Birds", eve)


@pytest.fixture
def anonymous() -> Client:
    """A test client that is not signed in."""
    return Client()


@pytest.fixture
def client_of() -> Callable[[User], Client]:
    """Return a function that creates a test client signed in as the given user."""

    def sign_in(user: User) -> Client:
        # `force_login` would store a session twice and delete one, in thousands of tests.
        client, session = Client(), SessionStore()
        session[auth.SESSION_KEY] = str(user.pk)
        session[auth.BACKEND_SESSION_KEY] = django_settings.AUTHENTICATION_BACKENDS[0]
        session[auth.HASH_SESSION_KEY] = user.get_session_auth_hash()
        session.create()
        auth.user_logged_in.send(type(user), request=None, user=user)
        client.cookies[django_settings.SESSION_COOKIE_NAME] = session.session_key
        return client

    return sign_in
