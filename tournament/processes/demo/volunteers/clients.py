"""The demo's two volunteers, each with an account and a running BOINC client."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path

from django.conf import settings
from django.core.management.base import CommandError

from pymw_bridge.interpreter.images import Image
from tournament.core.cpu_affinity import core_count
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import FIRST, Course
from tournament.processes import boinc_client, subprocesses
from tournament.processes.child_process import describe_exit
from tournament.processes.demo.site_process import SiteProcess
from tournament.volunteers.account_keys import device_key
from tournament.volunteers.models import Host
from tournament.volunteers.project import master_url
from tournament.volunteers.services import devices, hosts
from tournament.volunteers.services.people import admit
from tournament.volunteers.services.students import set_students_choice

COMPUTERS = {"vera": "vera-laptop", "walt": "walt-desktop"}
"""The name of each volunteer's computer, by username."""
MAX_CPUS = 4
_OPTIONS = {
    "report_results_immediately": "1",
    "max_file_xfers": "32",  # Each batch of transfers takes two seconds, however small the files.
    "max_file_xfers_per_project": "32",
}


def find_client() -> str:
    program = shutil.which("boinc")
    if program is None:
        raise CommandError(
            "The BOINC client (the program `boinc`) is not installed. `make demo-volunteers` "
            "installs it on Debian and Ubuntu, where its package is boinc-client.",
            returncode=2,
        )
    return os.path.abspath(program)


@contextmanager
def running_clients(program: str, site: SiteProcess, instructor: User) -> Iterator[None]:
    """Approve the volunteers, and run a client for each for the duration of the `with` block.

    If a client exits, the next call of `site.pause` raises CommandError.
    """
    # The demo's course is open, so its volunteers are enrolled like everyone else.
    set_students_choice(course=Course.objects.get(pk=FIRST), actor=instructor, is_allowed=True)
    with ExitStack() as stack:
        for username, computer in COMPUTERS.items():
            user = User.objects.get(username=username, is_demo=True)
            admit(user=user, actor=instructor, course=FIRST)
            key = device_key(devices.create_device(user=user, name=computer))
            client = _start(program, computer, key)
            stack.callback(_kill, client)
            site.watch(partial(_check_running, client, computer))
        yield


def connected_hosts() -> list[Host]:
    found = Host.objects.filter(user__username__in=COMPUTERS).select_related("user")
    return list(found.order_by("user__username"))


def trust_hosts(instructor: User) -> None:
    """Mark both hosts as trusted, so that they share the jobs instead of both playing every job."""
    for host in connected_hosts():
        hosts.trust(host=host, actor=instructor)


def share_machine_code(image: Image) -> None:
    """Give the attached clients this machine's compiled copy of the runtime image.

    Each client would otherwise compile the image on one core before its first job.
    """
    for computer in COMPUTERS.values():
        project = boinc_client.project_folder(_folder(computer), master_url())
        boinc_client.copy_machine_code(image, project / boinc_client.CODE_FOLDER)


def _folder(computer: str) -> Path:
    return Path(settings.VAR, "clients", computer)


def _start(program: str, computer: str, key: str) -> subprocess.Popen[bytes]:
    folder = _folder(computer)
    # A client pauses for a second or two between tasks, so each one is offered all of the cores.
    cpus = min(MAX_CPUS, core_count())
    options = {**_OPTIONS, "device_name": computer}
    boinc_client.configure(folder, cpus=cpus, proxy_port=settings.WEB_PORT, options=options)
    return boinc_client.start(program, folder, "--attach_project", master_url(), key)


def _check_running(client: subprocess.Popen[bytes], computer: str) -> None:
    code = client.poll()
    if code is not None:
        log = _folder(computer) / boinc_client.LOG_NAME
        raise CommandError(f"The BOINC client of {computer} {describe_exit(code)}. See {log}")


def _kill(client: subprocess.Popen[bytes]) -> None:
    """Kill a BOINC client and its volunteer apps. That is safe, as their state is never reused."""
    subprocesses.signal_group(client, signal.SIGKILL)
    client.wait()
