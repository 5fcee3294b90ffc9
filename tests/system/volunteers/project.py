"""A running site whose jobs go to volunteers, and the people around it."""

from __future__ import annotations

import json
import re
from contextlib import closing
from itertools import chain
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from pacman_engine.runtime import find_image
from pymw_bridge.interpreter.images import Image
from tests.live_site import Site
from tests.system.volunteers.visitor import Visitor


class ProjectSite(Site):
    """`manage.py up` with volunteers, on SQLite or on a `database` of `tests.mariadb.server`."""

    def __init__(self, folder: Path, database: str = "", **environment: str) -> None:
        super().__init__(folder, DATABASE_URL=database, PYMW_INTERFACE="fallback", **environment)
        self._folder = folder
        self._database = urlsplit(database)
        self.project = f"{self.url}/boinc/"

    def rows(self, query: str, *values: object) -> list[tuple[Any, ...]]:
        """What a query finds in the site's database; its values are marked by %s."""
        if not self._database.query:
            return super().rows(query.replace("%s", "?"), *values)
        with closing(self._connected()) as connection, closing(connection.cursor()) as cursor:
            cursor.execute(query, values)
            return list(cursor.fetchall())

    def execute(self, statement: str) -> None:
        """Change the site's MariaDB behind its back."""
        with closing(self._connected()) as connection, closing(connection.cursor()) as cursor:
            cursor.execute(statement)
            connection.commit()

    def _connected(self) -> Any:
        import MySQLdb  # here alone: the quick tests do without

        (socket,) = parse_qs(self._database.query)["unix_socket"]
        name = self._database.path.strip("/")
        return MySQLdb.connect(user="root", unix_socket=socket, database=name)

    def publish(self, worker: Path) -> None:
        """Release the worker in a folder as an operator does."""
        key = self._folder / "signing.key"
        release = ("manage.py", "boinc_release")
        self.run(*release, "keygen", str(key))
        self.run(*release, "use", f"{key}.pub")
        self.run(*release, "publish", str(worker), "--key", str(key))

    def people(self) -> Visitor:
        """Ada, who teaches, and students; the visitor is she."""
        self.run("-m", "tests.seed_site", "people")
        ada = Visitor(self.url)
        ada.sign_in("ada")
        return ada

    def image(self) -> Image:
        """What it plays matches of the sample teams in: they have no use for numpy."""
        current = "from pacman_engine.runtime import current_image as current"
        return find_image(self.run("-c", f"{current}; print(current(build=False).path)").strip())

    def enter(self, *agents: tuple[str, str, str]) -> None:
        """Found teams (user, name, agent) and wait until their agents are ready."""
        self.run("-m", "tests.seed_site", "teams", *chain(*agents))
        ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
        self.wait_for(lambda: self.value(ready) == len(agents), "the agents are ready")

    def volunteer(self, ada: Visitor, name: str, computers: int = 1) -> list[str]:
        """Somebody signs up and makes account keys, and ada admits them; the keys."""
        person = Visitor(self.url)
        person.sign_up(name)
        keys = [_key_on(person.post("/volunteer/keys/", name=f"pc {n}")) for n in range(computers)]
        query = "SELECT id FROM accounts_user WHERE username = %s"
        query = f"SELECT id FROM volunteers_volunteer WHERE user_id = ({query})"
        ada.post(f"/instructor/volunteers/people/{self.value(query, name)}/admit/")
        return keys

    def host_of(self, key: str) -> int | None:
        """The number of the host that attached with this key; None before it has called."""
        query = "SELECT id FROM volunteers_host WHERE device_id = %s"
        found = self.value(query, int(key[:8], 16))
        return None if found is None else int(found)

    def start_cup(self, length: int, computed_by: str, rounds: int = 1) -> str:
        """Start a tournament of all teams that are ready; its address."""
        words = ("start", "Spring cup", str(length), computed_by, str(rounds))
        self.run("-m", "tests.seed_site", *words)
        return f"/tournaments/{self.value('SELECT slug FROM tournaments_tournament')}/"

    def is_finished(self) -> bool:
        return self.value("SELECT state FROM tournaments_tournament") == "finished"

    def evidence(self) -> dict[str, list[str]]:
        """By the key of a job, the evidence digests of its matches as they are written down."""
        found: dict[str, list[str]] = {}
        for key, digest in self.rows(_EVIDENCE):
            found.setdefault(key, []).append(digest)
        return found

    def played_here(self) -> dict[str, list[str]]:
        """The same, when this machine plays all jobs by the interface multicore."""
        found = json.loads(self.run("-m", "tests.system.volunteers.play_locally"))
        assert isinstance(found, dict)
        return found


def _key_on(page: str) -> str:
    """The account key in the command that the page "Volunteer" tells people to type."""
    found = re.search(r"--project_attach \S+ ([0-9a-f]{40})", page)
    assert found, page
    return found[1]


_EVIDENCE = """
    SELECT job.key, match_.evidence_digest
    FROM tournaments_match AS match_ JOIN tournaments_job AS job ON job.id = match_.job_id
    ORDER BY job.id, match_.number
"""
