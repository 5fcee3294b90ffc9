"""End-to-end test: a tournament in a container on MySQL continues from a backup on a new site."""

from __future__ import annotations

import os
import signal
from contextlib import closing
from urllib.parse import urlsplit
from urllib.request import ProxyHandler, build_opener

import pytest

from tests import mysql
from tests.live_site import ROOT, free_port
from tests.subprocesses import Program
from tests.system.container import compose
from tests.system.container.containers import process_in

pytestmark = [pytest.mark.conda, pytest.mark.container, pytest.mark.xdist_group("container")]

SEED = (ROOT / "tests/seed_site.py").read_text()
TEAMS = [
    *("ada", "Lamplighters", "baseline", "bob", "Night Owls", "pensive-greedy"),
    *("eve", "Early Birds", "greedy", "kim", "Slow Coaches", "pensive-baseline"),
]
JOBS = 6
DIGESTS = """
    SELECT j.key, m.number, m.digest, m.evidence_digest, m.replay_sha256
    FROM {0}.tournaments_match m JOIN {0}.tournaments_job j ON j.id = m.job_id ORDER BY 1, 2
"""
PLAYED = "SELECT COUNT(*) FROM {}.tournaments_job WHERE outcome != ''"


class Database:
    """A connection to the MySQL server that holds the databases of both sites."""

    def __init__(self, url: str) -> None:
        import MySQLdb  # imported late, because the fast tests do not need this driver

        parts = urlsplit(url)
        self.address = f"{parts.hostname}:{parts.port}"
        self._connection = MySQLdb.connect(
            parts.hostname, parts.username, parts.password, port=parts.port, autocommit=True
        )

    def close(self) -> None:
        self._connection.close()

    def rows(self, statement: str, *parameters: str) -> tuple:
        with self._connection.cursor() as cursor:
            cursor.execute(statement, parameters or None)
            return cursor.fetchall()

    def value(self, statement: str):
        return self.rows(statement)[0][0]

    def await_finished(self, name: str, program: Program) -> None:
        state = f"SELECT state FROM {name}.tournaments_tournament"
        program.await_true(lambda: self.value(state) == "finished")


def test_a_tournament_restored_halfway_finishes_with_the_same_digests(new_container, tmp_path):
    first, second = new_container("first"), new_container("second")
    port = free_port()
    settings = compose.SETTINGS.replace("https://contest.example", f"http://127.0.0.1:{port}")
    environment = compose.services(tmp_path, settings)["site"]["environment"]
    with mysql.server(tcp=True) as url, closing(Database(url)) as database:
        database.rows("SET PASSWORD = %s", compose.PASSWORD)
        database.rows("CREATE DATABASE contest2")
        for container, name in ((first, "contest"), (second, "contest2")):
            here = environment["DATABASE_URL"].replace("database/contest", f"{database.address}/")
            container.settings |= {**environment, "DATABASE_URL": here + name}

        with first.running("manage.py", "up", "--no-web") as site:
            site.await_line("worker.*started")
            first.run("python", "-", "people", stdin=SEED)
            first.run("python", "-", "teams", *TEAMS, stdin=SEED)
            ready = "SELECT COUNT(*) FROM contest.agents_agent WHERE state = 'ready'"
            site.await_true(lambda: database.value(ready) == 4)
        first.run("python", "-", "start", "Spring cup", "100", "server", stdin=SEED)

        # One job is played at a time, and the master is suspended so that the backup is halfway.
        with first.running("manage.py", "master", "--workers=1") as master:
            master.await_true(lambda: database.value(PLAYED.format("contest")) >= 2)
            os.kill(pid := process_in(master, "python "), signal.SIGSTOP)
            first.run("sh", "-c", "manage.py backup - > /backups/halfway.tar")
            os.kill(pid, signal.SIGCONT)
            database.await_finished("contest", master)

        second.run("sh", "-c", "cat /backups/halfway.tar | manage.py restore -")
        assert 2 <= database.value(PLAYED.format("contest2")) < JOBS
        with second.running("manage.py", "up", "--host=127.0.0.1", f"--port={port}") as site:
            database.await_finished("contest2", site)
            with build_opener(ProxyHandler({})).open(
                f"http://127.0.0.1:{port}/tournaments/"
            ) as page:
                assert b"Spring cup" in page.read()
            second.run("manage.py", "doctor")

        digests = database.rows(DIGESTS.format("contest"))
        assert len(digests) == 3 * JOBS
        assert database.rows(DIGESTS.format("contest2")) == digests
    assert second.run("cat", "var/secret_key") == first.run("cat", "var/secret_key")
