"""Factories that create BOINC hosts, workunits and results without computing anything."""

from __future__ import annotations

import time
from itertools import count

from django.db import transaction

from pacman_engine import ENGINE_VERSION
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import FIRST
from tournament.volunteers.account_keys import new_nonce
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import (
    AppVersion,
    CoursePolicy,
    Device,
    Host,
    Result,
    Volunteer,
    Workunit,
)
from tournament.volunteers.project import APPS, native_app
from tournament.volunteers.states import (
    AssimilateState,
    ClientState,
    Outcome,
    ServerState,
    ValidateState,
)
from tournament.web.common.templatetags.components import moment

HOUR = 3600.0
NUMBERS = count(1)
UBUNTU = {
    "os_name": "Linux Debian",
    "os_version": "Debian GNU/Linux 12 (bookworm) [6.1.0-18-amd64|libc 2.36]",
    "cpu_model": "AMD Ryzen 7 5800X 8-Core Processor",
    "platform": "x86_64-pc-linux-gnu",
    "client_version": "7.20.5",
    "memory": 16e9,
}


def allow_students(course=FIRST):
    with transaction.atomic():
        row = lock(course, even_archived=True)
        CoursePolicy.objects.update_or_create(course=row, defaults={"allows_students": True})


def make_volunteer(user, *, admitted=True, **fields):
    values = {"admitted": admitted, "nonce": new_nonce(), **fields}
    volunteer, _ = Volunteer.objects.update_or_create(user=user, defaults=values)
    volunteer.courses.set([FIRST] if admitted else [])
    if admitted:
        allow_students()
    return volunteer


def make_device(user, name="laptop", **fields):
    return Device.objects.create(user=user, name=name, nonce=new_nonce(), **fields)


def make_host(user, name="laptop", *, ago=5.0, device=None, **fields):
    """Create a host that last contacted the scheduler `ago` seconds ago."""
    now = time.time()
    values = {
        "domain_name": name,
        "created": now - 30 * 24 * HOUR,
        "last_rpc": now - ago if ago is not None else 0.0,
        "ncpus": 4,
        **UBUNTU,
        **fields,
    }
    device = device or make_device(user, name, last_seen=moment(values["last_rpc"]))
    return Host.objects.create(user=user, device=device, **values)


def make_server(**fields):
    """Create the host row that represents the server itself."""
    values = {"domain_name": "this server", "server": True, "trusted": True, **fields}
    return Host.objects.create(user=None, device=None, **values)


def make_workunit(job=None, *, ago=HOUR, **fields):
    """Create a workunit, `ago` seconds old, for `job` or for an unrelated task if `job` is None."""
    number = next(NUMBERS)
    created = time.time() - ago
    values = {
        "name": f"pacman_{number:016x}",
        "key": job.task_key if job is not None else f"task-{number}",
        "app_name": APPS[ENGINE_VERSION],
        "created": created,
        "transition_time": created,
        **fields,
    }
    return Workunit.objects.create(**values)


def make_result(workunit, host=None, **fields):
    """Create a result for the workunit. The result is unsent unless `fields` override its state."""
    number = workunit.results.count()
    values = {
        "name": f"{workunit.name}_{number}",
        "created": workunit.created,
        "host": host,
        "user": host.user if host is not None else None,
        **fields,
    }
    return Result.objects.create(workunit=workunit, **values)


def make_sent_result(workunit, host, *, progress=0.4, ago=300.0, **fields):
    """Create an in-progress result that was sent to `host` `ago` seconds ago."""
    sent = time.time() - ago
    return make_result(
        workunit,
        host,
        server_state=ServerState.IN_PROGRESS,
        client_state=ClientState.FILES_DOWNLOADED,
        sent=sent,
        deadline=sent + 6 * HOUR,
        progress=progress,
        **fields,
    )


def make_returned_result(
    workunit, host, validate_state=ValidateState.VALID, *, ago=900.0, **fields
):
    """Create a result that `host` has returned. The first valid result becomes canonical."""
    sent = time.time() - ago
    result = make_result(
        workunit,
        host,
        **{
            "server_state": ServerState.OVER,
            "outcome": Outcome.SUCCESS,
            "validate_state": validate_state,
            "sent": sent,
            "deadline": sent + 6 * HOUR,
            "received": sent + 400,
            "elapsed": 371.0,
            "digest": "ab" * 32,
            "credit": 12.5 if validate_state == ValidateState.VALID else 0.0,
            **fields,
        },
    )
    if validate_state == ValidateState.VALID and not workunit.canonical:
        workunit.canonical = result.pk
        workunit.assimilate_state = AssimilateState.DONE
        workunit.save()
    return result


def make_failed_result(workunit, host, outcome=Outcome.CLIENT_ERROR, *, ago=1800.0, **fields):
    """Create a result that ended unsuccessfully with `outcome`."""
    sent = time.time() - ago
    values = {"sent": sent, "deadline": sent + HOUR, "received": sent + 60, **fields}
    return make_result(workunit, host, server_state=ServerState.OVER, outcome=outcome, **values)


def make_app_version(platform="x86_64-pc-linux-gnu", number=100):
    """Create a BOINC app version (a published build of the volunteer app) for `platform`."""
    return AppVersion.objects.create(
        app_name=native_app(),
        friendly_name="Pacman",
        number=number,
        platform=platform,
        api_version="7.20.0",
    )


def purge_workunits(*workunits):
    """Purge the given workunits, or all workunits if none is given, as the site does
    with old ones.
    """
    DjangoStore().remove_workunits([unit.pk for unit in workunits or Workunit.objects.all()])
