"""Tests for the lease that allows only one master process at a time."""

from __future__ import annotations

import os
import subprocess
import sys
from datetime import timedelta

import pytest
from django.utils import timezone

from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.models import MasterSeat

pytestmark = [pytest.mark.django_db, pytest.mark.database]


def dead_owner():
    """Return a lease owner ID that identifies a local process that has already exited."""
    code = "from tournament.core.background.lease_owner import new_owner; print(new_owner())"
    out = subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, check=True, cwd=os.getcwd()
    )
    return out.stdout.strip()


def set_lease(owner, lease):
    MasterSeat.row()
    until = timezone.now() + timedelta(seconds=lease)
    MasterSeat.objects.update(owner=owner, lease_until=until, workers=4)


def test_a_second_master_is_rejected_with_the_pid_of_the_first():
    master_lease.acquire(interface="multicore", workers=2)
    with pytest.raises(master_lease.LeaseHeld, match=f"process {os.getpid()}"):
        master_lease.acquire(interface="multicore", workers=2)


def test_a_released_lease_can_be_acquired_again():
    owner = master_lease.acquire(interface="multicore", workers=2)
    assert master_lease.current_master().workers == 2
    master_lease.release(owner)
    assert master_lease.current_master() is None
    master_lease.acquire(interface="multicore", workers=1)


def test_the_lease_of_a_dead_master_is_free_at_once():
    set_lease(dead_owner(), lease=1000)
    assert master_lease.current_master() is None
    master_lease.acquire(interface="multicore", workers=1)


def test_a_master_on_another_host_keeps_its_lease_until_it_expires():
    set_lease("elsewhere/boot/1/2/x", lease=10)
    with pytest.raises(master_lease.LeaseHeld, match="elsewhere"):
        master_lease.acquire(interface="multicore", workers=1)
    set_lease("elsewhere/boot/1/2/x", lease=-1)
    master_lease.acquire(interface="multicore", workers=1)


def test_a_lease_from_before_the_clock_was_set_back_is_free():
    set_lease("elsewhere/boot/1/2/x", lease=3600)
    assert master_lease.current_master() is None


def test_a_former_holder_cannot_renew_or_release_the_lease():
    first = master_lease.acquire(interface="multicore", workers=1)
    set_lease(first, lease=-1)
    second = master_lease.acquire(interface="multicore", workers=1)
    assert not master_lease.renew(first)
    master_lease.release(first)
    assert master_lease.renew(second)
