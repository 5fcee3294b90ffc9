"""End-to-end tests of one site that is installed with the guide's Compose commands.

A first start takes minutes, so the tests share the site, and each leaves it running.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import zipfile
from pathlib import Path

import pytest

from pacman_engine.teams.upload.archive import builtin_team
from pymw_bridge.interpreter.images import Image
from tests.pymw_bridge.boinc.real_client import RealClient
from tests.pymw_bridge.celery.brokers import Redis, running
from tests.system.container import guide
from tests.system.container.engine import ADDRESS, Engine
from tests.system.container.installation import PAIRINGS, TEAMS, URL, Installation
from tests.system.container.mirrors import Relay
from tests.system.container.repository import Repository
from tests.system.volunteers.client_helpers import attach
from tournament.processes.app_build import own_platform
from tournament.processes.doctor.mail import DOCKER_HOST_NAME
from tournament.web.pages.student_package import WHEEL

pytestmark = [pytest.mark.conda, pytest.mark.container, pytest.mark.xdist_group("container")]

PAGES = ["/guide/installation/", "/static/guide/play.png", f"/kit/{WHEEL}"]
KEYS_AND_IMAGES = ("sh", "-c", "cat var/secret_key && ls var/images/*.wasm")
ORDINARY_USER = 1234


@pytest.fixture(scope="module")
def site(
    docker: Engine, relay: Relay, repository: Repository, tmp_path_factory: pytest.TempPathFactory
) -> Installation:
    """Return a site with an instructor and three teams. It has needed no package sources."""
    installation = Installation(docker, tmp_path_factory.mktemp("server"))
    installation.cache_build(repository, "checkout")
    installation.install(repository)
    installation.enter_teams()
    assert installation.address_of("site") not in relay.clients
    assert "restarting" not in installation.run("docker compose logs site")
    return installation


def test_the_proxy_serves_pages_and_static_files(site: Installation) -> None:
    visitor = site.visitor()
    for path in PAGES:
        with visitor.open(path) as response:
            assert response.read()
    style_sheet = re.findall(r'"(/static/[^"]*\.css[^"]*)"', visitor.get("/"))[0]
    with visitor.open(style_sheet, Accept_Encoding="gzip") as response:
        assert response.headers.get_content_type() == "text/css"


def test_the_site_runs_without_privileges(site: Installation) -> None:
    lines = site.execute("cat", "/proc/1/status").splitlines()
    status = {name: values for name, *values in map(str.split, lines)}
    assert status["Name:"] == ["tini"]
    assert "0" not in status["Uid:"]
    assert int(status["CapBnd:"][0], 16) == 0
    assert (status["NoNewPrivs:"], status["Seccomp:"]) == (["1"], ["2"])
    assert re.search(r"^\S+ / \S+ ro,", site.execute("cat", "/proc/mounts"), re.MULTILINE)


def test_commands_work_in_the_running_container(site: Installation) -> None:
    assert DOCKER_HOST_NAME in site.execute("env", "EMAIL_HOST=127.0.0.1", "manage.py", "doctor")
    assert site.execute("getent", "hosts", DOCKER_HOST_NAME)
    site.execute("python", "-m", "pacman_engine", "check", "baseline")
    site.run(guide.command("maintenance", "RETENTION_DAYS=30"))


def test_a_tournament_survives_a_killed_container_and_a_restart_of_the_engine(
    site: Installation,
) -> None:
    kept, jobs = site.execute(*KEYS_AND_IMAGES), 3 * PAIRINGS
    tournament = site.start_tournament("Spring cup", rounds=3)
    site.await_played(tournament, 1)
    os.kill(site.engine.process("tini -- .* manage.py up"), signal.SIGKILL)
    played = site.played(tournament)
    site.wait_for(lambda: site.inspect("site")["RestartCount"] == 1, "Docker restarts the site")

    site.await_played(tournament, played + 1)
    with site.master_suspended():
        assert site.played(tournament) < jobs
        site.engine.restart()
    site.await_ready()

    site.assert_finishes_correctly(tournament, jobs)
    standings = json.loads(site.instructor().get("/tournaments/spring-cup/standings.json"))
    assert [team["jobs"] for team in standings["standings"]] == [6] * len(TEAMS)
    assert site.execute(*KEYS_AND_IMAGES) == kept


def test_a_boinc_client_runs_the_app_that_the_container_builds(
    site: Installation, runtime_image: Image, tmp_path: Path
) -> None:
    with site.settings(PYMW_INTERFACE="boinc"):
        site.execute("manage.py", "boinc_release", "deploy", f"--platform={own_platform()}")
        instructor, volunteer = site.instructor(), site.visitor()
        volunteer.sign_up("vera")
        page = volunteer.post("/volunteer/keys/", name="Laptop")
        ((url, key),) = set(re.findall(r"--project_attach (\S+) ([0-9a-f]{40})", page))
        assert url.startswith(URL)
        ((person,),) = site.rows("SELECT MAX(id) FROM volunteers_volunteer")
        instructor.post(f"/instructor/volunteers/people/{person}/admit/")
        instructor.post("/instructor/volunteers/students/", choice="allow")

        client = RealClient(tmp_path / "client")
        shutil.copy(site.certificate, client.folder / "ca-bundle.crt")
        with client:
            attach(client, url, key, runtime_image)
            hosts = f"SELECT id FROM volunteers_host WHERE device_id = {int(key[:8], 16)}"
            ((host,),) = client.wait_for(lambda: site.rows(hosts), "the site knows the host")
            instructor.post(f"/volunteer/hosts/{host}/trust/")
            tournament = site.start_tournament("Volunteers", computed_by="trusted")
            client.wait_for(lambda: site.played(tournament) == PAIRINGS, "the jobs are played")
        site.assert_finishes_correctly(tournament, PAIRINGS)
        agreed = site.rows("SELECT hosts FROM tournaments_job WHERE tournament_id = %s", tournament)
        assert all(host in json.loads(hosts) for (hosts,) in agreed)


class Broker(Redis):
    """Redis on an address that containers reach, with a password."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder, ADDRESS)
        self._port = 6379

    @property
    def url(self) -> str:
        return f"redis://:PASSWORD@{ADDRESS}:{self._port}/0"

    def options(self) -> dict[str, str]:
        return {**super().options(), "requirepass": "PASSWORD"}


def test_a_lab_worker_plays_for_the_site_and_for_the_run_command(
    site: Installation, image: str, tmp_path: Path
) -> None:
    docker = site.engine
    with running(Broker(tmp_path / "broker")) as broker:
        worker = docker.run(guide.command("installation", "worker --play"))

        def log() -> str:
            return docker.run(f"docker logs {worker} 2>&1")

        with site.settings(PYMW_INTERFACE="celery", CELERY_BROKER_URL=broker.url):
            docker.wait_for(lambda: "worker ready" in log(), "the worker is ready", log)
            site.assert_finishes_correctly(site.start_tournament("Lab"), PAIRINGS)
        assert log().count("play_job computed in") == PAIRINGS

        folder = folder_with_submissions(tmp_path / "instructor")
        values = {"$(id -u):$(id -g)": f"{ORDINARY_USER}:{ORDINARY_USER}"}
        command = guide.filled_in(guide.command("installation", "manage.py run"), values)
        options = f"--length=40 --no-gifs --interface=celery --broker={broker.url}"
        docker.run(f"{command} {options}", cwd=folder)
        assert len(json.loads((folder / "results/standings.json").read_text())["standings"]) == 2
        assert log().count("play_job computed in") == PAIRINGS + 1
        assert docker.run(f"docker stop {worker} >/dev/null; docker wait {worker}") == "0"


def folder_with_submissions(folder: Path) -> Path:
    folder.mkdir()
    with zipfile.ZipFile(folder / "submissions.zip", "w") as submissions:
        for name in ("baseline", "greedy"):
            team = builtin_team(name)
            submissions.writestr(f"{name}/myTeam.py", team.files[team.main])
    for path in (folder, *folder.iterdir()):
        os.chown(path, ORDINARY_USER, ORDINARY_USER)
    return folder


def test_a_nightly_backup_can_be_copied_out_of_its_volume(site: Installation, tmp_path) -> None:
    site.execute("manage.py", "backup", "--nightly")
    site.run('docker compose cp site:/backups "$1"', str(tmp_path))
    assert list(tmp_path.glob("backups/nightly-*.tar"))


def test_a_tournament_that_is_restored_into_new_volumes_finishes_with_the_same_digests(
    site: Installation,
) -> None:
    kept, jobs = site.execute(*KEYS_AND_IMAGES), 2 * PAIRINGS
    tournament = site.start_tournament("Autumn cup", rounds=2)
    site.await_played(tournament, 1)
    with site.master_suspended():
        site.run(guide.commands("maintenance", "backup - >"))
        assert site.played(tournament) < jobs
    matches = site.await_finished(tournament)
    assert len(matches) == 3 * jobs

    site.run("docker compose stop")
    assert site.inspect("site")["State"]["ExitCode"] == 0
    site.run("docker compose down --volumes")
    assert "contest" not in site.run("docker volume ls --quiet")
    restore = guide.commands("maintenance", "restore - <")
    site.run(guide.filled_in(restore, {"nightly-2027-01-31.tar": "contest.tar"}))
    site.await_ready()

    assert site.await_finished(tournament) == matches
    assert "Autumn cup" in site.instructor().get("/tournaments/")
    assert site.execute(*KEYS_AND_IMAGES) == kept
    site.execute("manage.py", "doctor")
