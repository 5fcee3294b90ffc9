"""What can happen to the installation. Each failure lasts for its `with` block."""

from __future__ import annotations

import os
import re
import resource
import shutil
import signal
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass
from random import Random

from tests.subprocesses import command_of, descendants

from . import clock
from .installation import Installation
from .volumes import Volume

_SPARED = re.compile("resource_tracker|manage.py prune")
"""Python's tiny helper, and a command whose failure is rightly logged as an error."""


@dataclass(frozen=True)
class Trouble:
    """What the campaign expects while a failure lasts.

    - `status` is a pattern that `/readyz` must show within a minute. Only the `rests` may be named.
    - `tend` is called every second.
    - `master_works` means that the master must go on with its heartbeat and timed releases.
    - `spares_jobs` means that no pairing may be charged with a failed attempt.
    - `has_no_web` means that connections may be refused.
    - `blocks_writes` means that a write may wait until the end, unless the status shows it already.
    """

    status: str = ""
    rests: str = ""
    tend: Callable[[], None] = lambda: None
    master_works: bool = False
    spares_jobs: bool = True
    has_no_web: bool = False
    blocks_writes: bool = False


Failure = Callable[[Installation, Random], AbstractContextManager[Trouble]]
ANYWHERE: dict[str, Failure] = {}
WITH_LAB: dict[str, Failure] = {}
WITH_VOLUNTEERS: dict[str, Failure] = {}
Block = Iterator[Trouble]


def _failure(group: dict[str, Failure]) -> Callable[[Callable[..., Block]], None]:
    def register(function: Callable[..., Block]) -> None:
        group[function.__name__] = contextmanager(function)

    return register


def _kill(pids: list[int]) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


def _full(volume: Volume, **expected: str | bool) -> Block:
    volume.fill()
    yield Trouble(tend=volume.keep_full, **expected)
    volume.repair()


@_failure(ANYWHERE)
def kill_process(on: Installation, random: Random) -> Block:
    name = random.choice(["web", "worker", "master"])
    _kill([on.site.process(name)])
    yield Trouble(has_no_web=name == "web")


@_failure(ANYWHERE)
def kill_children(on: Installation, random: Random) -> Block:
    """As the kernel does when memory runs out. It can cost a pairing one of its attempts."""
    parent = on.site.process(random.choice(["worker", "master"]))
    _kill([pid for pid in descendants(parent) if not _SPARED.search(command_of(pid))])
    yield Trouble(spares_jobs=False)


@_failure(ANYWHERE)
def restart_site(on: Installation, random: Random) -> Block:
    random.choice([on.site.stop, on.site.kill])()
    yield Trouble(has_no_web=True)
    on.site.start()


@_failure(ANYWHERE)
def restart_mysql(on: Installation, random: Random) -> Block:
    on.database.stop(random.choice([signal.SIGTERM, signal.SIGKILL]))
    yield Trouble("cannot access the database")
    on.database.start()


@_failure(ANYWHERE)
def restart_redis(on: Installation, random: Random) -> Block:
    on.broker.kill()
    yield Trouble("broker cannot be reached", master_works=True)
    on.broker.start()


@_failure(ANYWHERE)
def clean_tmp(on: Installation, random: Random) -> Block:
    """A file that is in use may go too, which is harsher than any real cleaner."""
    for volume in (on.tmp, *(lab.tmp for lab in on.labs)):
        volume.clean()
    yield Trouble(master_works=True)


@_failure(ANYWHERE)
def full_tmp(on: Installation, random: Random) -> Block:
    yield from _full(on.tmp, status="disk is full.*temporary folder", master_works=True)


@_failure(ANYWHERE)
def full_store(on: Installation, random: Random) -> Block:
    yield from _full(on.store, status="disk is full.*file store", master_works=True)


@_failure(ANYWHERE)
def read_only_store(on: Installation, random: Random) -> Block:
    on.store.make_read_only()
    yield Trouble("read-only.*file store", master_works=True)
    on.store.repair()


@_failure(ANYWHERE)
def unmounted_store(on: Installation, random: Random) -> Block:
    empty = Volume(on.store.path)
    yield Trouble("may not be mounted", master_works=True)
    empty.unmount()


@_failure(ANYWHERE)
def full_database_disk(on: Installation, random: Random) -> Block:
    """MySQL waits for space for its binary log, and tries again every minute. It may also exit."""
    status = "database cannot write|cannot access the database"
    yield from _full(on.database_disk, status=status, blocks_writes=True)
    if not on.database.is_running:
        on.database.start()


@_failure(ANYWHERE)
def read_only_database(on: Installation, random: Random) -> Block:
    """Writes fail as after a failover, or wait as during a backup that locks all tables."""
    waits = random.choice([True, False])
    with on.database.session() as session:
        session.query("FLUSH TABLES WITH READ LOCK" if waits else "SET GLOBAL super_read_only = ON")
        yield Trouble("database is read-only", blocks_writes=waits)
        session.query("UNLOCK TABLES" if waits else "SET GLOBAL read_only = OFF")


@_failure(ANYWHERE)
def clock_jump(on: Installation, random: Random) -> Block:
    """Forwards and back in turn."""
    clock.set_offset(0 if clock.offset() else random.choice([600, 3600, 26 * 3600]))
    yield Trouble()


@_failure(WITH_LAB)
def restart_lab(on: Installation, random: Random) -> Block:
    lab = random.choice(on.labs)
    lab.stop(random.choice([signal.SIGTERM, signal.SIGKILL]))
    yield Trouble(master_works=True)
    lab.start()


@_failure(WITH_LAB)
def slow_lab(on: Installation, random: Random) -> Block:
    """The machine gets the processor for a moment in every second."""
    lab = random.choice(on.labs)

    def starve() -> None:
        lab.signal_all(signal.SIGCONT)
        lab.signal_all(signal.SIGSTOP)

    yield Trouble(tend=starve, master_works=True)
    lab.signal_all(signal.SIGCONT)


@_failure(WITH_LAB)
def lab_memory_limit(on: Installation, random: Random) -> Block:
    lab = random.choice(on.labs)

    def limit(size: int) -> None:
        for pid in lab.pids():
            with suppress(ProcessLookupError):
                resource.prlimit(pid, resource.RLIMIT_AS, (size, resource.RLIM_INFINITY))

    limit(64 << 30)
    yield Trouble(f"{lab.name} is failing.*ulimit", rests=lab.name, master_works=True)
    limit(resource.RLIM_INFINITY)


@_failure(WITH_LAB)
def full_lab_disk(on: Installation, random: Random) -> Block:
    lab = random.choice(on.labs)
    status = f"{lab.name} is failing.*disk is full"
    yield from _full(lab.tmp, status=status, rests=lab.name, master_works=True)


@_failure(WITH_LAB)
def new_lab_machine(on: Installation, random: Random) -> Block:
    lab = random.choice(on.labs)
    lab.stop()
    shutil.rmtree(lab.images, ignore_errors=True)
    lab.start()
    yield Trouble(master_works=True)


@_failure(WITH_VOLUNTEERS)
def restart_boinc_client(on: Installation, random: Random) -> Block:
    assert on.client
    on.client.kill()
    yield Trouble(master_works=True)
    on.client.start()
