"""What every test may rely on: a private var/, no real broker, and a fixed cast.

The cast: ada teaches the course; bob and eve are students with a team each; vic is a student
without a team; `anonymous` is a visitor.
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
from django.core.cache import cache
from django.db import connection
from django.test import Client
from hypothesis import HealthCheck, settings

from tests.migrated_db import give_tables
from tests.timeouts import PLENTY
from tournament import celery_app
from tournament.core.background import work
from tournament.processes import sandbox

if TYPE_CHECKING:
    from tournament.domain.accounts.models import User
    from tournament.domain.agents.models import Team

# What a shell may have set for a demo or for another backend.
_FOREIGN = ("SERVE", "WEB_HOST", "WEB_PORT", "SITE_URL", "SANDBOX", "NATIVE_TRUSTED")
# A make that a test starts would take itself for a part of `make test`.
_OF_MAKE = ("MAKEFLAGS", "MAKELEVEL", "MFLAGS")
for _name in (*_FOREIGN, *_OF_MAKE, "ALLOW_LIGHT_ISOLATION"):
    os.environ.pop(_name, None)
# Making numpy ready takes minutes; the tests of it say so themselves.
os.environ["NUMPY"] = "0"
# Nor do tests of other things pay for the matches that follow each check.
os.environ["WHOLE_MATCHES"] = "0"
PASSWORD = "correct horse battery"


def _let_examples_take_their_time() -> None:
    """How long an example of Hypothesis takes says how busy the machine is, not what it shows."""
    slow = [HealthCheck.too_slow]
    settings.register_profile("any machine", deadline=None, suppress_health_check=slow)
    settings.load_profile("any machine")


def pytest_configure(config: pytest.Config) -> None:
    """Make the sandbox ready, once for all tests, and let Ctrl-C reach the programs of tests."""
    _let_examples_take_their_time()
    if not hasattr(config, "workerinput"):  # the one process that starts the others
        sandbox.prepare(lambda line: print(line, flush=True))
    # Programs started in the background ignore Ctrl-C, and so does all that they start.
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_itemcollected(item: pytest.Item) -> None:
    """Mark tests by what they share, for the steps of scripts/test.sh."""
    if item.get_closest_marker("journey"):
        assert item.nodeid.startswith("tests/system/"), "journeys are looked for nowhere else"
    fixtures = getattr(item, "fixturenames", ())
    if "open_page" in fixtures:  # they have one running site, so one process opens all pages
        item.add_marker(pytest.mark.xdist_group("pages"))
    if "numpy_image" in fixtures:
        item.add_marker(pytest.mark.numpy)
    played_in = getattr(item, "callspec", None) and item.callspec.params.get("backend")
    if played_in == "native":  # which needs a jail
        item.add_marker(pytest.mark.system)


def pytest_runtest_teardown() -> None:
    """A check or trial that was cut short plays its move to the end: not beside the next test."""
    for thread in threading.enumerate():
        if thread.name in ("check", "trial"):
            thread.join(PLENTY)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Long tests come first."""
    items.sort(key=lambda item: item.get_closest_marker("long") is None)


@pytest.fixture(scope="session")
def django_db_modify_db_settings(
    django_db_modify_db_settings: None, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[None]:
    """Django finds its database in SQLite's memory with the tables in it."""
    if connection.vendor != "sqlite":
        yield
        return
    give_tables(var := tmp_path_factory.mktemp("tables"))
    with closing(sqlite3.connect(connection.creation._get_test_db_name(), uri=True)) as memory:
        with closing(sqlite3.connect(var / "site.sqlite3")) as file:
            file.backup(memory)
        yield


@pytest.fixture(scope="session")
def folder_of_sites(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Pytest reads the names of all its folders to make another, so these lie in one."""
    return tmp_path_factory.mktemp("sites")


@pytest.fixture(autouse=True)
def _private_site(settings: Any, folder_of_sites: Path) -> None:
    """Each test has a file store of its own and cheap passwords; all share the runtime image."""
    settings.VAR = Path(tempfile.mkdtemp(prefix="var", dir=folder_of_sites))
    settings.SANDBOX = "wasm"
    settings.ALLOW_LIGHT_ISOLATION = settings.NATIVE_TRUSTED = False
    settings.WHITENOISE_AUTOREFRESH = True  # or each client would list all static files first
    settings.PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]


@pytest.fixture(autouse=True)
def _plain_image(monkeypatch: pytest.MonkeyPatch) -> None:
    """Whether the image with numpy lies ready here decides no test: those that want it say so."""
    monkeypatch.setattr("pacman_engine.numpy_image.find", lambda: None)


@pytest.fixture
def light_isolation(settings: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """A machine on which agents may run in plain processes: for tests of that backend."""
    settings.ALLOW_LIGHT_ISOLATION = True
    monkeypatch.setenv("ALLOW_LIGHT_ISOLATION", "1")


@pytest.fixture(autouse=True)
def _nothing_remembered() -> None:
    """The rows of the next test may have the same keys."""
    cache.clear()


@pytest.fixture(scope="session", autouse=True)
def _broker_in_memory() -> Iterator[None]:
    celery_app.conf.broker_url = "memory://"
    celery_app.conf.broker_transport_options = {}
    yield
    celery_app.pool.force_close_all()


@pytest.fixture(scope="session")
def runtime_image() -> Any:
    """The image that agents run in; built by the first test that needs one, then kept."""
    from pacman_engine.runtime import current_image

    return current_image()


@pytest.fixture(scope="session")
def numpy_image() -> Any:
    """The image with numpy: the first test that needs it has it built, and all others wait."""
    from pacman_engine.numpy_image import numpy_recipe, store

    subprocess.run([*sandbox.BUILD, "--numpy"], check=True)
    return store().of_recipe(numpy_recipe().key)


@pytest.fixture
def finish_work() -> Callable[[], int]:
    """Does all waiting background work in this process; returns how many pieces it did."""

    def finish() -> int:
        done = 0
        for kind in work.kinds():
            waiting = kind.model._default_manager.filter(state=work.WorkState.QUEUED)
            for pk in list(waiting.order_by("pk").values_list("pk", flat=True)):
                work.run(kind.name, pk)
                done += 1
        return done

    return finish


@pytest.fixture
def make_user(db: None) -> Callable[..., User]:
    """make_user("zoe", role="student") -> User; everybody's password is PASSWORD."""
    from tournament.domain.accounts.models import User

    def make(username: str, **fields: Any) -> User:
        fields.setdefault("email", f"{username}@uni.example")
        return User.objects.create_user(username=username, password=PASSWORD, **fields)

    return make


@pytest.fixture
def ada(make_user: Callable[..., User]) -> User:
    """The instructor."""
    return make_user("ada", role="instructor")


@pytest.fixture
def bob(make_user: Callable[..., User]) -> User:
    """A student, of the team Night Owls (bobs_team)."""
    return make_user("bob")


@pytest.fixture
def eve(make_user: Callable[..., User]) -> User:
    """A student, of the team Early Birds (eves_team)."""
    return make_user("eve")


@pytest.fixture
def vic(make_user: Callable[..., User]) -> User:
    """A student without a team."""
    return make_user("vic")


@pytest.fixture
def make_team(db: None) -> Callable[..., Team]:
    """make_team("Name", member, ...) -> Team."""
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
    """A browser in which nobody has signed in."""
    return Client()


@pytest.fixture
def client_of() -> Callable[[User], Client]:
    """client_of(bob) -> a browser in which bob has signed in."""

    def sign_in(user: User) -> Client:
        client = Client()
        client.force_login(user)
        return client

    return sign_in
