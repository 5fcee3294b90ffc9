"""Pytest plugin for tests that use the site: a private `var/`, an in-memory broker and users.

The user `ada` is the instructor. `bob` and `eve` are students with a team each, and `vic` is a
student without a team. `anonymous` is a test client that is not signed in.

The site's course is open, so that every new user is in it. The fixture `new_site` gives it the
settings that a real site begins with.
"""

from __future__ import annotations

import sqlite3
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from django.apps import apps
from django.conf import settings as django_settings
from django.contrib import auth
from django.contrib.contenttypes.management import create_contenttypes
from django.contrib.sessions.backends.db import SessionStore
from django.core.management import call_command
from django.db import connection
from django.db.models.signals import post_migrate
from django.test import Client, override_settings

from tests.migrated_db import OPEN_COURSES, copy_migrated_db
from tests.saved_databases import dump_tables, migrate_once, run_script, server_name
from tournament import celery_app
from tournament.core import cache
from tournament.core.background import work, work_queue
from tournament.core.failures import blame, outages, self_test
from tournament.processes import sandbox_images

if TYPE_CHECKING:
    from pacman_engine.client.login import Login
    from tournament.domain.accounts.models import User
    from tournament.domain.agents.models import Team

PASSWORD = "correct horse battery"


def pytest_configure(config: pytest.Config) -> None:
    if not hasattr(config, "workerinput"):  # only in the xdist controller process
        sandbox_images.prepare_image(lambda line: print(line, flush=True))


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """A skipped test would keep its suite from being remembered."""
    if connection.vendor == "sqlite":
        items[:] = [item for item in items if not item.get_closest_marker("database_server")]


class _MemoryConnection(sqlite3.Connection):
    """Closes itself, because Django's `close` leaves a connection to a database in memory open."""

    def __del__(self) -> None:
        self.close()


@pytest.fixture(scope="session")
def django_db_setup(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[None]:
    """Load the migrated tables, on SQLite into memory. Even an idle `migrate` takes seconds."""
    courses = apps.get_app_config("courses")
    post_migrate.connect(_open_course, sender=courses)  # A transactional test's flush recreates it.
    if connection.vendor != "sqlite":
        request.getfixturevalue("django_db_modify_db_settings")  # names one for each xdist worker
        with request.getfixturevalue("django_db_blocker").unblock():
            _create_tables_on_server()
            _open_course()
        yield
        return
    copy_migrated_db(var := tmp_path_factory.mktemp("tables"))
    # The site reads neither table, and filling them again would follow every transactional test.
    post_migrate.disconnect(create_contenttypes)
    post_migrate.disconnect(dispatch_uid="django.contrib.auth.management.create_permissions")
    connection.close()
    connection.settings_dict["OPTIONS"]["cached_statements"] = 4096
    connection.settings_dict["OPTIONS"]["factory"] = _MemoryConnection
    connection.settings_dict["NAME"] = name = connection.creation._get_test_db_name()
    with closing(sqlite3.connect(name, uri=True)) as memory:
        with closing(sqlite3.connect(var / "site.sqlite3")) as file:
            file.backup(memory)
        with request.getfixturevalue("django_db_blocker").unblock():
            _open_course()
        yield


def _open_course(plan: Any = None, **_: Any) -> None:
    if plan is None:  # Only `migrate` passes a plan, and its tables may be of another version.
        with connection.cursor() as cursor:
            cursor.execute(OPEN_COURSES)


@pytest.fixture
def new_site(db: None) -> None:
    """Give the course the default access. Request this before any fixture that creates a user."""
    from tournament.domain.courses.models import Course

    fresh = Course()
    Course.objects.update(anyone_joins=fresh.anyone_joins, is_private=fresh.is_private)


def _create_tables_on_server() -> None:
    name = connection.creation._create_test_db(verbosity=0, autoclobber=True)
    connection.close()
    connection.settings_dict["NAME"] = django_settings.DATABASES["default"]["NAME"] = name

    def migrate(saved: Path) -> None:
        call_command("migrate", verbosity=0, interactive=False, run_syncdb=True)
        (saved / "tables.sql").write_bytes(dump_tables(connection))

    def load(saved: Path) -> None:
        run_script(connection, (saved / "tables.sql").read_bytes())

    migrate_once(f"empty-{server_name(connection)}", migrate, load)


@pytest.fixture(autouse=True)
def _private_site(_private_var: Path) -> Iterator[None]:
    """Give each test its own file store and an empty cache."""
    cache.clear_all()  # Rows created by different tests can have the same primary keys.
    outages.forget_all()
    self_test.forget()
    blame.lab_machines.forget()
    with override_settings(VAR=_private_var):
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


@pytest.fixture(scope="session", autouse=True)
def _broker_in_memory() -> Iterator[None]:
    celery_app.conf.broker_url = "memory://"
    celery_app.conf.broker_transport_options = {}
    yield
    celery_app.pool.force_close_all()


@pytest.fixture
def finish_work() -> Callable[[], int]:
    """Return a function that runs all queued background work in this process.

    The function returns the number of work items that it ran.
    """

    def finish() -> int:
        done = 0
        for kind in work_queue.worker_kinds():
            waiting = kind.model._default_manager.filter(state=work.WorkState.QUEUED)
            for pk in list(waiting.order_by("pk").values_list("pk", flat=True)):
                work_queue.run(kind.name, pk)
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
