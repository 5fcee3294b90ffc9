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
    """The token of a process on this host that has ended."""
    code = "from tournament.core.background.lease_owner import new_owner; print(new_owner())"
    out = subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, check=True, cwd=os.getcwd()
    )
    return out.stdout.strip()


def sit(owner, lease):
    MasterSeat.row()
    until = timezone.now() + timedelta(seconds=lease)
    MasterSeat.objects.update(owner=owner, lease_until=until, workers=4)


def test_a_second_master_is_told_where_the_first_one_runs():
    master_lease.take(interface="multicore", workers=2)
    with pytest.raises(master_lease.SeatTaken, match=f"process {os.getpid()}"):
        master_lease.take(interface="multicore", workers=2)


def test_the_seat_is_free_again_after_it_was_left():
    owner = master_lease.take(interface="multicore", workers=2)
    assert master_lease.current_master().workers == 2
    master_lease.leave(owner)
    assert master_lease.current_master() is None
    master_lease.take(interface="multicore", workers=1)


def test_a_dead_masters_seat_is_free_at_once_whatever_its_lease_says():
    sit(dead_owner(), lease=1000)
    assert master_lease.current_master() is None
    master_lease.take(interface="multicore", workers=1)


def test_a_master_on_another_host_keeps_its_seat_until_its_lease_ends():
    sit("elsewhere/boot/1/2/x", lease=10)
    with pytest.raises(master_lease.SeatTaken, match="elsewhere"):
        master_lease.take(interface="multicore", workers=1)
    sit("elsewhere/boot/1/2/x", lease=-1)
    master_lease.take(interface="multicore", workers=1)


def test_a_seat_is_free_whose_lease_is_from_before_the_clock_was_set_back():
    sit("elsewhere/boot/1/2/x", lease=3600)
    assert master_lease.current_master() is None


def test_who_lost_the_seat_cannot_hold_or_leave_it():
    first = master_lease.take(interface="multicore", workers=1)
    sit(first, lease=-1)
    second = master_lease.take(interface="multicore", workers=1)
    assert not master_lease.hold(first)
    master_lease.leave(first)
    assert master_lease.hold(second)
