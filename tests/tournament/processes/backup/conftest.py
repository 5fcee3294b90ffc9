"""Sites whose commands run as real processes, on the database server that the tests use."""

from __future__ import annotations

import hashlib
import json
import os
import secrets
import signal
import sqlite3
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from django.db import connection

from tests.live_site import ROOT
from tournament.domain.accounts.models import User

FILL = """
import sys, django
django.setup()
from django.conf import settings
from django.db.migrations.loader import MigrationLoader
from django.db import connection
from tests.tournament.factories import add_agent
from tournament.core.files import runtime_images, store
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.processes.migrate import create_tables
from tournament.volunteers import keyring, private_keys

create_tables(MigrationLoader(connection))
for name in sys.argv[1:]:
    User.objects.create(username=name, email=f"{name}@uni.example")
    User.objects.create(username="deleted").delete()
    add_agent(Team.objects.create(name=name, slug=name), sha256=store.put(name.encode()))
    store.put(f'["{name}"]'.encode(), compress=True)
    runtime_images.store().add(name.encode(), store.put(name.encode()))
    keyring.save_keyring(keyring.Keyring(name))
    private_keys.default_path().parent.mkdir(parents=True)
    private_keys.default_path().write_text(name)
    (settings.VAR / "boinc/uploads/ab").mkdir(parents=True)
    (settings.VAR / "boinc/uploads/ab" / name).write_text(name)
"""


class Site:
    """A site in `folder`. It uses SQLite unless `database` names a database on the test server."""

    def __init__(self, folder: Path, database: str = "") -> None:
        self.folder, self.var, self._database = folder, folder / "var", database
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(folder),
            "VAR_DIR": str(self.var),
            "DJANGO_SETTINGS_MODULE": "tournament.settings",
        }
        if database:
            url = urlsplit(os.environ["DATABASE_URL"])
            self.environment["DATABASE_URL"] = url._replace(path=f"/{database}").geturl()

    def python(self, *arguments: object, status: int = 0, **variables: str) -> str:
        done = subprocess.run(
            [sys.executable, *map(str, arguments)],
            cwd=ROOT,
            env=self.environment | variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        assert done.returncode == status, done.stdout
        return done.stdout

    def manage(self, *arguments: object, status: int = 0, **variables: str) -> str:
        return self.python("manage.py", *arguments, status=status, **variables)

    def kill_after(self, step: str, *arguments: object) -> None:
        self.python("-m", f"{__package__}.killed", step, *arguments, status=-signal.SIGKILL)

    def fill(self, *users: str, **variables: str) -> Site:
        """Create the tables, and an account with a team, files and keys for the user, if any."""
        self.python("-c", FILL, *users, **variables)
        return self

    @contextmanager
    def _cursor(self) -> Iterator[sqlite3.Cursor]:
        if self._database:
            options = connection.get_connection_params() | {"database": self._database}
            opened = connection.Database.connect(**options)
        else:
            opened = sqlite3.connect(self.var / "site.sqlite3")
        with closing(opened), closing(opened.cursor()) as cursor:
            yield cursor
            opened.commit()

    def sql(self, statement: str) -> list[tuple]:
        with self._cursor() as cursor:
            cursor.execute(statement)
            return list(cursor.fetchall())

    def tables(self) -> set[str]:
        query = "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'"
        return {name for (name,) in self.sql("SHOW TABLES" if self._database else query)}

    def data(self) -> dict[str, object]:
        """Return the accounts, submissions, keys and submitted files, which a restore replaces."""
        digests = [digest for (digest,) in self.sql("SELECT sha256 FROM agents_agent")]
        # The order of the columns differs between migrated tables and those created from models.
        columns = ", ".join(field.column for field in User._meta.concrete_fields)
        return {
            "users": self.sql(f"SELECT {columns} FROM accounts_user"),
            "code": [(self.var / "store" / one[:2] / one[2:]).read_bytes() for one in digests],
            "key": (self.var / "secret_key").read_text(),
            "keyring": json.loads((self.var / "boinc/public_keys.json").read_text()),
        }

    def files(self) -> dict[str, str]:
        """Return the checksums of the stored files, runtime images, BOINC files and private key."""
        patterns = ("var/store/??/*", "var/images/**/*", "var/boinc/uploads/*/*", ".config/*/*")
        paths = (path for one in patterns for path in self.folder.glob(one) if path.is_file())
        return {
            str(path.relative_to(self.folder)): hashlib.sha256(path.read_bytes()).hexdigest()
            for path in paths
        }


@pytest.fixture
def new_site(transactional_db: None, tmp_path: Path) -> Iterator[Callable[[], Site]]:
    """Return a factory for sites with an empty database, of the kind that the tests run on."""
    databases = []

    def make() -> Site:
        name = f"test_contest_{secrets.token_hex(4)}"
        if connection.vendor == "sqlite":
            return Site(tmp_path / name)
        with connection.cursor() as cursor:
            cursor.execute(f"CREATE DATABASE {name} CHARACTER SET utf8mb4")
        databases.append(name)
        return Site(tmp_path / name, name)

    yield make
    for name in databases:
        with connection.cursor() as cursor:
            cursor.execute(f"DROP DATABASE {name}")


@pytest.fixture(scope="session")
def original(tmp_path_factory: pytest.TempPathFactory) -> Site:
    """An SQLite site with the user `ada`. Tests must not change it."""
    return Site(tmp_path_factory.mktemp("original")).fill("ada")


@pytest.fixture(scope="session")
def backup(original: Site) -> Path:
    """A backup of `original`."""
    original.manage("backup", path := original.folder / "backup.tar")
    return path
