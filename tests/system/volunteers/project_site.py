"""A running test site that sends its jobs to volunteers, with helpers to set up its users."""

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
    """A running site with volunteer computing enabled.

    `database` is a URL from `tests.mariadb.server`, or empty for SQLite.
    """

    def __init__(self, folder: Path, database: str = "", **environment: str) -> None:
        super().__init__(folder, DATABASE_URL=database, PYMW_INTERFACE="fallback", **environment)
        self._folder = folder
        self._database = urlsplit(database)
        self.project = f"{self.url}/boinc/"

    def rows(self, query: str, *values: object) -> list[tuple[Any, ...]]:
        """Run a query on the site's database and return the rows. Use `%s` for placeholders."""
        if not self._database.query:
            return super().rows(query.replace("%s", "?"), *values)
        with closing(self._connect()) as connection, closing(connection.cursor()) as cursor:
            cursor.execute(query, values)
            return list(cursor.fetchall())

    def execute(self, statement: str) -> None:
        """Execute and commit a statement directly on the site's MariaDB database."""
        with closing(self._connect()) as connection, closing(connection.cursor()) as cursor:
            cursor.execute(statement)
            connection.commit()

    def _connect(self) -> Any:
        import MySQLdb  # imported late, because the fast tests do not need this driver

        (socket,) = parse_qs(self._database.query)["unix_socket"]
        name = self._database.path.strip("/")
        return MySQLdb.connect(user="root", unix_socket=socket, database=name)

    def publish(self, worker: Path) -> None:
        """Sign and publish the volunteer app in the folder `worker`, using the
        operator's command.
        """
        key = self._folder / "signing.key"
        self.run("manage.py", "boinc_release", "deploy", str(worker), "--key", str(key))

    def people(self) -> Visitor:
        """Create the instructor ada and some students, and return a visitor signed in as ada."""
        self.run("-m", "tests.seed_site", "people")
        ada = Visitor(self.url)
        ada.sign_in("ada")
        return ada

    def image(self) -> Image:
        """Return the site's runtime image without numpy, in which the sample teams play."""
        current = "from pacman_engine.runtime import current_image as current"
        return find_image(self.run("-c", f"{current}; print(current(build=False).path)").strip())

    def enter(self, *agents: tuple[str, str, str]) -> None:
        """Create teams from (user, team name, sample team) tuples, and wait for their checks to
        pass.
        """
        self.run("-m", "tests.seed_site", "teams", *chain(*agents))
        ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
        self.wait_for(lambda: self.value(ready) == len(agents), "the agents are ready")

    def volunteer(self, ada: Visitor, name: str, computers: int = 1) -> list[str]:
        """Sign up a volunteer, have `ada` approve them, and return one account key per computer."""
        person = Visitor(self.url)
        person.sign_up(name)
        keys = [
            _account_key(person.post("/volunteer/keys/", name=f"pc {n}")) for n in range(computers)
        ]
        query = "SELECT id FROM accounts_user WHERE username = %s"
        query = f"SELECT id FROM volunteers_volunteer WHERE user_id = ({query})"
        ada.post(f"/instructor/volunteers/people/{self.value(query, name)}/admit/")
        ada.post("/instructor/volunteers/students/", choice="allow")
        return keys

    def host_of(self, key: str) -> int | None:
        """Return the ID of the host with this account key, or None if it has not contacted the
        site.
        """
        query = "SELECT id FROM volunteers_host WHERE device_id = %s"
        found = self.value(query, int(key[:8], 16))
        return None if found is None else int(found)

    def start_tournament(self, length: int, computed_by: str, rounds: int = 1) -> str:
        """Start a tournament between all teams that are ready, and return its URL path."""
        arguments = ("start", "Spring cup", str(length), computed_by, str(rounds))
        self.run("-m", "tests.seed_site", *arguments)
        return f"/tournaments/{self.value('SELECT slug FROM tournaments_tournament')}/"

    def is_finished(self) -> bool:
        return self.value("SELECT state FROM tournaments_tournament") == "finished"

    def evidence(self) -> dict[str, list[str]]:
        """Return a dict of job key to the stored evidence digests of the job's matches."""
        found: dict[str, list[str]] = {}
        for key, digest in self.rows(_EVIDENCE):
            found.setdefault(key, []).append(digest)
        return found

    def local_evidence(self) -> dict[str, list[str]]:
        """Re-run all jobs locally, and return a dict of job key to the matches'
        evidence digests.
        """
        found = json.loads(self.run("-m", "tests.system.volunteers.play_locally"))
        assert isinstance(found, dict)
        return found


def _account_key(page: str) -> str:
    """Extract the account key from the attach command in the HTML of the volunteer page."""
    found = re.search(r"--project_attach \S+ ([0-9a-f]{40})", page)
    assert found, page
    return found[1]


_EVIDENCE = """
    SELECT job.key, match_.evidence_digest
    FROM tournaments_match AS match_ JOIN tournaments_job AS job ON job.id = match_.job_id
    ORDER BY job.id, match_.number
"""
