"""A site that is installed and run with the guide's Compose commands.

The calling thread must be on the engine's network.
"""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Any, TypeVar

from tests import seed_site
from tests.live_site import ROOT
from tests.system.container import compose, guide
from tests.system.container.engine import Engine
from tests.system.container.https_visitor import HttpsVisitor
from tests.system.container.repository import UMASK, Repository

T = TypeVar("T")

URL = "https://127.0.0.1"
"""Caddy issues the certificate for this URL itself, and BOINC accepts the host name."""
INSTRUCTOR = "ada"
TEAMS = {"bob": "pensive-greedy", "eve": "pensive-baseline", "kim": "pensive-wanderer"}
PAIRINGS = 3
# With one job at a time, a test can interrupt a tournament on a computer of any size.
_SETTINGS = "WHOLE_MATCHES=0\nMATCH_WORKERS=1\nVOLUNTEER_POLL=5\n"
_PLAY_AGAIN = (ROOT / "tests/system/volunteers/play_locally.py").read_text()
_MATCHES = """
    SELECT j.key, m.evidence_digest, m.digest, m.replay_sha256
    FROM tournaments_match m JOIN tournaments_job j ON j.id = m.job_id
    WHERE j.tournament_id = %s ORDER BY j.key, m.number
"""


class Installation:
    def __init__(self, engine: Engine, folder: Path) -> None:
        self.engine = engine
        self.clone = folder / "contest"
        self.certificate = folder / "trusted.pem"
        self._database_address = ""

    # --- The operator ---

    def install(self, repository: Repository) -> None:
        values = {
            "REPOSITORY_URL": repository.url,
            "https://contest.example": URL,
            "'PASSWORD'\n": f"'{compose.PASSWORD}'\n{_SETTINGS}",
            "USERNAME": INSTRUCTOR,
        }
        script = guide.filled_in(guide.commands("installation", "COMPOSE_PROFILES"), values)
        self.engine.attempt("docker rmi contest-site")  # Compose builds only a missing image.
        self.engine.run(f"{UMASK}\n{script}", cwd=self.clone.parent, stdin=seed_site.PASSWORD)
        self.await_ready()

    def cache_build(self, repository: Repository, name: str) -> None:
        """Build the image of the latest commit, and keep its stages under `name` for later runs.

        Compose finds them in the cache. Without a name, `docker image prune` would remove them.
        """
        # `docker build` would send other file attributes than Compose, and fill another cache.
        self.engine.run(f"{UMASK}; git clone {repository.url} {name}", cwd=self.clone.parent)
        for stage, target in (("application", {"target": "application"}), ("final", {})):
            service = {"image": f"{name}:{stage}", "build": {"context": name, **target}}
            file = json.dumps({"services": {"site": service}})
            self.engine.run("docker compose -p cache -f - build", cwd=self.clone.parent, stdin=file)

    def run(self, script: str, *arguments: str, stdin: str = "") -> str:
        """Run shell commands in the clone, and return their output."""
        return self.engine.run(f"{UMASK}\n{script}", *arguments, cwd=self.clone, stdin=stdin)

    def execute(self, *command: str, stdin: str = "") -> str:
        """Run a command in the site's container, and return its output."""
        return self.run('docker compose exec site "$@"', *command, stdin=stdin)

    def inspect(self, service: str) -> dict[str, Any]:
        return json.loads(self.run(f"docker inspect $(docker compose ps -aq {service})"))[0]

    def address_of(self, service: str) -> str:
        (network,) = self.inspect(service)["NetworkSettings"]["Networks"].values()
        return network["IPAddress"]

    @contextmanager
    def settings(self, **values: str) -> Iterator[None]:
        """Add lines to `.env` for the duration of the block."""
        file = self.clone / ".env"
        before = file.read_text()
        file.write_text(before + "".join(f"{name}={text}\n" for name, text in values.items()))
        try:
            self.start()
            yield
        finally:
            file.write_text(before)
            self.start()

    def start(self) -> None:
        self.run("docker compose up --wait")
        self.await_ready()

    def await_ready(self) -> None:
        """Wait until `/readyz` answers through the proxy, which may have a new certificate."""

        def is_ready() -> bool:
            with suppress(AssertionError, OSError):
                root = "/data/caddy/pki/authorities/local/root.crt"
                self.certificate.write_text(self.run(f"docker compose exec proxy cat {root}"))
                with self.visitor().open("/readyz") as response:
                    return bool(response.read())
            return False

        self.wait_for(is_ready, "the site is ready")
        self._database_address = self.address_of("database")

    def wait_for(self, condition: Callable[[], T], what: str) -> T:
        return self.engine.wait_for(condition, what, self.log)

    def log(self) -> str:
        return self.engine.attempt("docker compose logs --tail=60", cwd=self.clone).stdout

    @contextmanager
    def master_suspended(self) -> Iterator[None]:
        """Keep a running tournament where it is, without changing its state in the database."""
        master = self.engine.process(r"\S*python .*manage\.py master")
        os.kill(master, signal.SIGSTOP)
        try:
            yield
        finally:
            with suppress(ProcessLookupError):
                os.kill(master, signal.SIGCONT)

    # --- Instructors and students ---

    def visitor(self) -> HttpsVisitor:
        return HttpsVisitor(URL, self.certificate)

    def instructor(self) -> HttpsVisitor:
        visitor = self.visitor()
        visitor.sign_in(INSTRUCTOR)
        assert "Sign out" in visitor.get("/accounts/")
        return visitor

    def enter_teams(self) -> None:
        """Have each student sign up and upload a team, and wait until the checks have passed."""
        self.instructor().post("/instructor/course/access/", name="Pacman", access="open")
        for name, sample in TEAMS.items():
            student = self.visitor()
            student.sign_up(name)
            student.post("/my-team/found/", name=f"Team {name}")
            student.upload(seed_site.archive(sample))
        states = "SELECT state FROM agents_agent"
        self.wait_for(lambda: self.rows(states) == [("ready",)] * len(TEAMS), "the checks pass")

    def start_tournament(self, name: str, **settings: object) -> int:
        """Start a round robin of short matches, and return its ID."""
        instructor = self.instructor()
        (course,) = instructor.api("/courses")["items"]
        body = {"name": name, "length": 100, **settings}
        slug = instructor.api(f"/courses/{course['slug']}/tournaments", body)["slug"]
        instructor.api(f"/tournaments/{slug}/start", {"confirm": True})
        return self.rows("SELECT id FROM tournaments_tournament WHERE slug = %s", slug)[0][0]

    # --- Results ---

    def rows(self, statement: str, *parameters: object) -> list[tuple[Any, ...]]:
        import MySQLdb  # imported late, because the fast tests do not need this driver

        connection = MySQLdb.connect(self._database_address, "contest", compose.PASSWORD, "contest")
        with closing(connection), connection.cursor() as cursor:
            cursor.execute(statement, parameters)
            return list(cursor.fetchall())

    def played(self, tournament: int) -> int:
        query = "SELECT id FROM tournaments_job WHERE tournament_id = %s AND outcome != ''"
        return len(self.rows(query, tournament))

    def await_played(self, tournament: int, jobs: int) -> None:
        self.wait_for(lambda: self.played(tournament) >= jobs, f"{jobs} jobs are played")

    def await_finished(self, tournament: int) -> list[tuple[Any, ...]]:
        """Wait for a tournament's end, and return each match's job key and digests."""
        state = "SELECT state FROM tournaments_tournament WHERE id = %s"
        self.wait_for(lambda: self.rows(state, tournament) == [("finished",)], "it is finished")
        return self.rows(_MATCHES, tournament)

    def assert_finishes_correctly(self, tournament: int, jobs: int) -> None:
        """Wait for a tournament's end, and compare its matches with an undisturbed re-run."""
        stored = [(key, evidence) for key, evidence, *_ in self.await_finished(tournament)]
        assert len(stored) == 3 * jobs
        values = {"objects.all()": f"objects.filter(tournament={tournament})"}
        again = json.loads(self.execute("python", "-", stdin=guide.filled_in(_PLAY_AGAIN, values)))
        assert sorted(stored) == sorted((key, one) for key in again for one in again[key])
