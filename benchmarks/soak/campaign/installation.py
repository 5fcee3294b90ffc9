"""The campaign's programs: MySQL, Redis, the site, two lab machines and a BOINC client."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, closing, suppress
from pathlib import Path
from typing import Any
from urllib.parse import quote

import MySQLdb

from pacman_engine.runtime.images import images_folder
from tests import conda_programs, database_server
from tests.live_site import ROOT
from tests.packaging.native_worker import native_worker
from tests.pymw_bridge.boinc.real_client import RealClient
from tests.pymw_bridge.celery.brokers import Redis, running
from tests.subprocesses import await_true, descendants
from tests.system.volunteers.client_helpers import attach
from tests.system.volunteers.project_site import ProjectSite
from tests.system.volunteers.visitor import Visitor
from tournament.processes import subprocesses

from . import clock
from .volumes import Volume

METRICS_TOKEN = "campaign-" * 4
_SETTINGS = {
    "METRICS_TOKEN": METRICS_TOKEN,
    "MATCH_WORKERS": "1",
    "WHOLE_MATCHES": "1",
    "NUMPY": "0",
    "UPLOADS_PER_HOUR": "10000",
    "VOLUNTEER_POLL": "5",
    "VOLUNTEER_PATIENCE": "45",
    "VOLUNTEER_DEADLINE": "60",
}


class Daemon:
    """A program that can be stopped and started again, with its output appended to `log`."""

    def __init__(self, argv: Sequence[str], log: Path, environment: Mapping[str, str]) -> None:
        self._argv, self._environment, self.log = argv, environment, log
        self.process: subprocess.Popen[bytes] | None = None

    @property
    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def pids(self) -> list[int]:
        return [self.process.pid, *descendants(self.process.pid)] if self.process else []

    def start(self) -> None:
        with self.log.open("ab") as log:
            self.process = subprocesses.start(
                self._argv,
                environment={**os.environ, **self._environment},
                death_signal=signal.SIGKILL,
                cwd=ROOT,
                stdout=log,
                stderr=log,
            )

    def signal_all(self, number: int) -> None:
        for pid in self.pids():
            with suppress(ProcessLookupError):
                os.kill(pid, number)

    def stop(self, number: int = signal.SIGKILL) -> None:
        if self.process:
            self.process.send_signal(number)
            self.process.wait()
        self.process = None


class Database(Daemon):
    """MySQL with its default durability and binary log. Killing it must lose no committed row."""

    def __init__(self, volume: Volume, log: Path) -> None:
        self._folder = volume.path
        server = [
            conda_programs.find("mysqld"),
            *database_server.folder_options(self._folder),
            "--character-set-server=utf8mb4",
        ]
        database_server.initialise([*server, "--initialize-insecure"])
        socket = self._folder / "socket"
        super().__init__(
            [*server, "--skip-networking", "--mysqlx=OFF", f"--socket={socket}"], log, {}
        )
        self.url = f"mysql://root@localhost/contest?unix_socket={quote(str(socket))}"

    def start(self) -> None:
        super().start()
        assert self.process
        await_true(self._answers, "MySQL answers", self.process, log=self.log.read_text)

    def session(self) -> closing[Any]:
        return closing(MySQLdb.connect(user="root", unix_socket=str(self._folder / "socket")))

    def _answers(self) -> bool:
        try:
            database_server.execute(self._folder, "CREATE DATABASE IF NOT EXISTS contest")
        except MySQLdb.OperationalError:
            return False
        return True


class LabMachine(Daemon):
    """A lab worker with its own host name, `/tmp` and runtime images."""

    def __init__(self, folder: Path, tmp: Volume, broker: str) -> None:
        self.name, self.tmp, self.images = folder.name, tmp, folder / "images"
        shutil.copytree(images_folder(), self.images, ignore=shutil.ignore_patterns("*.gz"))
        play = [sys.executable, "-u", "manage.py", "worker", "--play", "--processes", "1"]
        named = ["unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"', self.name]
        own = {"VAR_DIR": folder / "var", "IMAGES_DIR": self.images, "TMPDIR": tmp.path}
        environment = {name: str(path) for name, path in own.items()}
        environment |= {"CELERY_BROKER_URL": broker, "DATABASE_URL": ""}
        super().__init__([*named, *play], folder / "log", environment)


class Installation(ExitStack):
    """Sets this process's environment to the site's, so it must be entered before Django is set up.

    A site uses lab machines or volunteers, never both. It begins with the lab.
    """

    def __init__(self, folder: Path) -> None:
        super().__init__()
        self._folder = folder
        self.client: RealClient | None = None

    def start(self) -> None:
        folder = self._folder
        os.environ[clock.VARIABLE] = str(folder / "clock")
        clock.set_offset(0)
        clock.follow()
        self.tmp, self.database_disk = self._volume("tmp"), self._volume("database")
        (folder / "var").mkdir(mode=0o700)
        self.store = self._volume("var/store")
        self.database = Database(self.database_disk, folder / "mysql.log")
        self._run(self.database)
        self.broker = self.enter_context(running(Redis(folder / "redis")))
        self.labs = [
            LabMachine(folder / name, self._volume(f"{name}/tmp"), self.broker.url)
            for name in ("lab-1", "lab-2")
        ]
        for lab in self.labs:
            self._run(lab)
        os.environ.update(_SETTINGS, IMAGES_DIR=str(images_folder()), VAR_DIR=str(folder / "var"))
        os.environ.update(CELERY_BROKER_URL=self.broker.url, DATABASE_URL=self.database.url)
        startup = str(Path(__file__).with_name("startup"))
        self.site = ProjectSite(folder, self.database.url, PYTHONPATH=startup)
        self.callback(self.site.stop)
        self.site.start(PYMW_INTERFACE="celery", TMPDIR=str(self.tmp.path))

    def use_volunteers(self, instructor: Visitor) -> None:
        self.site.stop()
        self.site.start(PYMW_INTERFACE="fallback")
        self.site.publish(native_worker(self._folder / "app").folder)
        (key,) = self.site.volunteer(instructor, "vera")
        options = {"report_results_immediately": "1"}
        self.client = self.enter_context(RealClient(self._folder / "boinc", options=options))
        attach(self.client, f"{self.site.url}/", key, self.site.image())
        host = self.client.wait_for(lambda: self.site.host_of(key), "the project knows the host")
        instructor.post(f"/volunteer/hosts/{host}/trust/")

    def _volume(self, name: str) -> Volume:
        volume = Volume(self._folder / name)
        self.callback(volume.unmount)
        return volume

    def _run(self, daemon: Daemon) -> None:
        self.callback(daemon.stop)
        daemon.start()
