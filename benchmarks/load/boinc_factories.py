"""Database rows for the BOINC load test: volunteers' hosts and queued workunits.

Each workunit looks like a real new one. It has two unsent results and lists four input files: the
task, two team archives and the runtime image. The files themselves do not exist, because the
simulated clients download nothing.
"""

from __future__ import annotations

import hashlib
import itertools
import time

from benchmarks.load.simulated_client import trusted_key
from pacman_engine import ENGINE_VERSION
from pymw_bridge.boinc.rows import AppFile, AppVersion, InputFile, Result, Workunit
from pymw_bridge.boinc.transfer.tokens import private_name, public_name
from tournament.domain.accounts.models import User
from tournament.volunteers import account_keys, keyring, models
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.project import APP_NAME, APPS, FRIENDLY_NAME, native_app

__all__ = ["add_hosts", "add_workunits", "publish_dummy_app"]

OWNERS = 200
TEAMS = 50
BATCH = 1000
DAY = 86_400
LINUX = "x86_64-pc-linux-gnu"
SIGNATURE = "\n".join(["5e" * 32] * 4) + "\n."


def publish_dummy_app() -> None:
    """Store a signing key that the simulated clients trust, and a dummy app version."""
    keyring.save_keyring(keyring.Keyring(trusted_key()))
    program = AppFile("worker_" + "0" * 32, "1" * 64, "2" * 32, 60_000_000, SIGNATURE, True)
    version = AppVersion(0, native_app(), FRIENDLY_NAME, 100, LINUX, "7.20.0", (program,))
    DjangoStore().add_app_version(version)


def add_hosts(number: int) -> list[tuple[int, str]]:
    """Create `number` hosts, owned by up to `OWNERS` users. Return (host ID, account key) pairs."""
    owners = itertools.cycle(_create_volunteers(min(OWNERS, number)))
    for _ in range(number):
        device = models.Device(user=next(owners), name="a computer", nonce=account_keys.new_nonce())
        device.save()
    now = time.time()
    devices = list(models.Device.objects.select_related("user"))
    models.Host.objects.bulk_create(
        models.Host(user=device.user, device=device, created=now, last_rpc=now, valid=1)
        for device in devices
    )
    hosts = models.Host.objects.select_related("device")
    return [(host.pk, account_keys.device_key(host.device)) for host in hosts]


def _create_volunteers(number: int) -> list[User]:
    User.objects.bulk_create(
        User(username=f"volunteer{n}", email=f"volunteer{n}@example.org", password="!")
        for n in range(number)
    )
    people = list(User.objects.all())
    models.Volunteer.objects.bulk_create(
        models.Volunteer(user=user, admitted=True, nonce=account_keys.new_nonce())
        for user in people
    )
    return people


def add_workunits(number: int) -> None:
    """Queue `number` workunits, inserting `BATCH` at a time as the real task submission does."""
    store, first = DjangoStore(), models.Workunit.objects.count()
    for start in range(first, first + number, BATCH):
        batch = range(start, min(start + BATCH, first + number))
        stored = store.add_workunits([_workunit(n) for n in batch])
        store.add_results([result for unit in stored for result in _results(unit)])


def _results(unit: Workunit) -> list[Result]:
    return [
        Result(0, f"{unit.name}_{n}", unit.id, unit.created) for n in range(unit.target_nresults)
    ]


def _workunit(number: int) -> Workunit:
    now = time.time()
    return Workunit(
        id=0,
        name=f"{APP_NAME}_{number:016x}",
        key=f"load.1.{number}#0",
        app_name=APPS[ENGINE_VERSION],
        created=now,
        transition_time=now + DAY,
        label=f"load.1.{number}",
        excluded=(number % TEAMS + 1, number % (TEAMS - 1) + 2),
        min_quorum=2,
        target_nresults=2,
        memory_bound=1e9,
        max_output=16_000_000,
        files=_files(number),
    )


def _files(number: int) -> tuple[InputFile, ...]:
    contents = [f"task {number}", f"team {number % TEAMS}", f"team {number % (TEAMS - 1) + 1}"]
    digests = [hashlib.sha256(content.encode()).hexdigest() for content in contents]
    secret, image = account_keys.project_secret(), "1a" * 32
    private = [
        InputFile(private_name(secret, sha), opened, sha, sha[:32], 4_000, private=True)
        for opened, sha in zip(("task", "in_1", "in_2"), digests, strict=True)
    ]
    name = public_name("image", image)
    return (*private, InputFile(name, "image", image, "3b" * 16, 30_000_000, sticky=True))
