"""End-to-end test: the guide's Compose commands upgrade a site that an earlier release set up."""

from __future__ import annotations

from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path

import pytest

from tests.system.container import guide
from tests.system.container.engine import Engine
from tests.system.container.installation import PAIRINGS, Installation
from tests.system.container.repository import Repository

pytestmark = [pytest.mark.conda, pytest.mark.container, pytest.mark.xdist_group("container")]

RELEASE = "6106fa79"
MIGRATIONS = "SELECT app, name FROM django_migrations"


def upgrade(site: Installation) -> None:
    site.run(guide.commands("upgrading", "docker compose pull"), stdin="y\n")
    site.await_ready()


def test_an_upgrade_keeps_the_data_and_a_running_tournament(docker: Engine, tmp_path: Path) -> None:
    repository = Repository(tmp_path / "contest.git")
    repository.add_release(RELEASE)
    site = Installation(docker, tmp_path)
    site.cache_build(repository, "release")
    site.install(repository)
    repository.add_checkout()
    site.cache_build(repository, "checkout")
    site.enter_teams()
    signed_in, migrations = site.instructor(), set(site.rows(MIGRATIONS))
    tournament, jobs = site.start_tournament("Spring cup", rounds=2), 2 * PAIRINGS
    site.await_played(tournament, 1)

    with site.master_suspended():  # Otherwise the tournament would end during the build.
        assert site.played(tournament) < jobs
        upgrade(site)
    assert set(site.rows(MIGRATIONS)) > migrations
    site.assert_finishes_correctly(tournament, jobs)
    assert signed_in.api("/tournaments/spring-cup")["state"] == "finished"
    assert "Spring cup" in site.instructor().get("/tournaments/")
    site.execute("manage.py", "doctor")

    # The proxy reads its configuration from the clone, but only when it starts.
    new_host = "\nhttp://upgraded.test {\n\trespond upgraded\n}\n"
    repository.add_lines("packaging/container/proxy/Caddyfile", new_host)
    upgrade(site)
    with closing(HTTPConnection("127.0.0.1")) as connection:
        connection.request("GET", "/", headers={"Host": "upgraded.test"})
        assert connection.getresponse().read() == b"upgraded"
