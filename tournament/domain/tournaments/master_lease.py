"""The lease, stored in the `MasterSeat` row, that lets only one master process run at a time."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from django.db import OperationalError, transaction
from django.utils import timezone

from tournament.core.background import lease_owner
from tournament.core.background.work import is_lease_valid
from tournament.core.database import stalled_writes
from tournament.core.database.optional_writes import update_unless_busy
from tournament.core.failures.causes import Kind, database_outage
from tournament.domain.tournaments.models import MasterSeat

LEASE = timedelta(seconds=30)


class Outage(NamedTuple):
    """A problem that the master reports. `kind` is a `Kind`, and `machine` names a lab machine."""

    kind: str
    sentence: str
    machine: str = ""


class MasterStatus(NamedTuple):
    """The master's health. `is_alive_here` can be true for a local process whose lease expired."""

    has_lease: bool
    is_alive_here: bool
    outages: list[Outage]


class LeaseHeld(Exception):
    """Another master holds the lease. The message names that process and says what to do."""


def acquire(*, interface: str, workers: int) -> str:
    """Acquire the lease that makes this process the only master, and return its owner token.

    The master marks the jobs that it claims with this token. Raises LeaseHeld if another master is
    alive. A master on this host counts as dead as soon as its process exits. A master on another
    host counts as alive until its lease expires.
    """
    owner = lease_owner.new_owner()
    now = timezone.now()
    with transaction.atomic():
        seat = MasterSeat.row(lock=True)
        if is_held(seat):
            raise LeaseHeld(
                f"Another master is running ({_describe_owner(seat.owner)}). Only one `manage.py "
                "master` process can run at a time, so stop the other one first."
            )
        seat.owner, seat.interface, seat.workers = owner, interface, workers
        seat.taken_at, seat.lease_until, seat.outages = now, now + LEASE, None
        seat.save()
    return owner


def renew(owner: str, outages: Sequence[Outage] = ()) -> bool:
    """Renew the master lease. Return False if `owner` no longer holds it."""
    seat = MasterSeat.objects.filter(pk=1, owner=owner)
    return bool(seat.update(lease_until=timezone.now() + LEASE, outages=list(outages)))


def status() -> MasterStatus:
    """Return the master's health. An unwritable database is reported if the lease has expired."""
    seat = MasterSeat.objects.filter(pk=MasterSeat.THE_SEAT).first()
    if seat is None or not seat.owner:
        return MasterStatus(has_lease=False, is_alive_here=False, outages=[])
    if is_held(seat):
        return MasterStatus(True, True, [Outage(*row) for row in seat.outages or ()])
    outages = [Outage(Kind.DATABASE, reason)] if (reason := _why_unwritable()) else []
    return MasterStatus(False, lease_owner.is_alive_here(seat.owner), outages)


def _why_unwritable() -> str:
    """Try a harmless write, and return why the database rejects it, or ""."""
    try:
        stalled_writes.try_write(
            lambda: update_unless_busy(MasterSeat.objects.all(), taken_at=timezone.now())
        )
    except OperationalError as error:
        return database_outage(error)
    return ""


def release(owner: str) -> None:
    MasterSeat.objects.filter(pk=1, owner=owner).update(owner="", lease_until=None, workers=0)


def is_held(seat: MasterSeat) -> bool:
    return (
        bool(seat.owner)
        and is_lease_valid(seat.lease_until, LEASE)
        and not lease_owner.is_dead(seat.owner)
    )


def current_master() -> MasterSeat | None:
    """Return the lease row if a live master holds the lease, or else None."""
    seat = MasterSeat.objects.filter(pk=MasterSeat.THE_SEAT).first()
    return seat if seat is not None and is_held(seat) else None


def last_renewal() -> datetime | None:
    """Return the time at which the lease was last renewed, or None if it was released."""
    until = MasterSeat.objects.values_list("lease_until", flat=True).first()
    return until - LEASE if until else None


def _describe_owner(owner: str) -> str:
    host, _, pid, *_ = [*owner.split("/"), "", "", ""]
    return f"process {pid} on {host}"
