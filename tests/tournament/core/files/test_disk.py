"""Tests for the warning about low disk space."""

from __future__ import annotations

import os

import pytest

from tests.tournament.processes.test_lost_files import doctor
from tournament.core.files import disk, store

PLENTY = 10**7


@pytest.fixture
def volume(monkeypatch, settings):
    """Return a function that sets the free 4 kB blocks and inodes of the site's only volume."""
    settings.IMAGES = settings.VAR
    store.put(b"x")

    def volume(blocks, inodes, total_inodes=PLENTY):
        usage = (4096, 4096, PLENTY, blocks, blocks, total_inodes, inodes, inodes, 0, 255)
        monkeypatch.setattr(os, "statvfs", lambda path: os.statvfs_result(usage))

    return volume


@pytest.mark.parametrize(
    ("free", "warnings"),
    [((PLENTY, PLENTY), 0), ((100, PLENTY), 1), ((PLENTY, 100), 1), ((PLENTY, 0, 0), 0)],
    ids=["enough", "few bytes", "few inodes", "no inode limit"],
)
def test_each_volume_with_low_space_is_reported_once(volume, free, warnings, settings, monkeypatch):
    monkeypatch.setitem(settings.DATABASES["default"], "NAME", settings.VAR / "store")
    volume(*free)
    assert len(disk.low_space()) == warnings


@pytest.mark.django_db
def test_doctor_warns_about_low_space(volume):
    volume(100, PLENTY)
    assert disk.low_space()[0] in doctor()
