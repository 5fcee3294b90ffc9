"""Test helpers that connect fake volunteer hosts to the site's BOINC project and run the master
step by step.
"""

from __future__ import annotations

import time
from collections.abc import Callable

from pymw_bridge import Master
from pymw_bridge.boinc.rows import AppFile, AppVersion
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.transfer.downloads import Downloads
from pymw_bridge.boinc.transfer.uploads import Uploads
from tests.pymw_bridge.boinc.in_process_server import InProcessServer
from tests.pymw_bridge.boinc.scripted_hosts import LINUX, ScriptedHost
from tests.tournament.volunteers.boinc_factories import make_volunteer
from tournament.domain.accounts.models import User
from tournament.domain.tournaments import master_lease
from tournament.pipeline.dispatch.dispatcher import Dispatcher
from tournament.pipeline.dispatch.validation import Validator
from tournament.volunteers import account_keys, project
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.jobs.interface import computed_by, volunteer_interface
from tournament.volunteers.jobs.official_project import official_interface
from tournament.volunteers.models import Device

STEP_TIMEOUT = 90.0


class SiteProject(InProcessServer):
    """The site's BOINC project, to which fake volunteer computers (`ScriptedHost`) connect.

    It uses the site's database and settings.
    """

    clock = staticmethod(time.time)

    def __init__(self) -> None:
        self.store = DjangoStore()
        program = AppFile(
            "worker_" + "0" * 32, "1" * 64, "2" * 32, 10, "12ab\n.", main_program=True
        )
        app = project.native_app()
        self.store.add_app_version(AppVersion(0, app, "Pacman", 100, LINUX, "7.20.0", (program,)))

    def host(self, name: str, **behaviour: object) -> ScriptedHost:
        """Return a new scripted host for the named user, who is created and admitted if
        necessary.
        """
        user, made = User.objects.get_or_create(
            username=name, defaults={"email": f"{name}@example.org"}
        )
        if made:
            make_volunteer(user)
        device = Device.objects.create(user=user, name="pc", nonce=account_keys.new_nonce())
        return ScriptedHost(self, name, account_keys.device_key(device), **behaviour)

    def parts(self) -> tuple[ProjectSettings, Uploads, Downloads]:
        return project.project_settings(), project.uploads(), project.downloads()


class DrivenMaster:
    """The site's master, which dispatches jobs only while a test calls `until()`."""

    def __init__(self, name: str = "boinc") -> None:
        owner = master_lease.acquire(interface=name, workers=1)
        self._checker = Validator()
        if name == "official":
            interface = official_interface(workers=1, nice=0, checker=self._checker)
            self._poll = interface._inner[0].poll_now
        else:
            interface = volunteer_interface(name, workers=1, checker=self._checker)
            self._poll = interface.poll_now
        self._pymw = Master(interface, remember=0)
        self.dispatcher = Dispatcher(
            pymw=self._pymw,
            checker=self._checker,
            owner=owner,
            workers=1,
            computed_by=computed_by,
        )
        self._owner = owner

    def until(self, condition: Callable[[], bool], *hosts: ScriptedHost) -> None:
        """Step the master and `hosts` until `condition()` is true."""
        end = time.monotonic() + STEP_TIMEOUT
        while not condition():
            assert time.monotonic() < end, "it never came to that"
            self.dispatcher.step()
            for host in hosts:
                host.step()
            self._poll()
            self.dispatcher.wait(0.05)

    def leave(self) -> None:
        """Shut down the master without cancelling the work that hosts are computing."""
        self.dispatcher.abandon()
        self._pymw.leave()
        self._checker.close()
        master_lease.release(self._owner)
