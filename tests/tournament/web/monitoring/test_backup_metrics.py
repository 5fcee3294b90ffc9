"""Tests for the metrics of nightly backups, and that the backup disk cannot harm the site."""

from __future__ import annotations

import os
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.tournament.web.monitoring.conftest import AUTHORISED, parse
from tournament.core.files import backup_status, disk
from tournament.web.monitoring import metrics, readiness

LAST, NEXT = ("pacman_backup_last_success_timestamp_seconds",), ("pacman_backup_next_size_bytes",)
FREE = ("pacman_disk_free_bytes", "backups")


@pytest.fixture(autouse=True)
def folder(settings, tmp_path, monkeypatch):
    monkeypatch.setitem(readiness.CHECKS, "database", lambda: ["down"])
    settings.BACKUP_DIR = tmp_path / "backups"
    settings.BACKUP_DIR.mkdir()
    return settings.BACKUP_DIR


def scrape(client):
    return parse(client.get("/metrics", headers=AUTHORISED).text)


def test_the_metrics_follow_the_last_good_backup(client, folder, settings, monkeypatch):
    monkeypatch.setattr(disk, "MIN_FREE_BYTES", 7)
    found = scrape(client)
    assert found[LAST] == 0
    assert found["pacman_disk_size_bytes", "backups"] >= found[FREE] > 0
    assert ("pacman_disk_free_bytes", "data") in found
    (folder / "good.tar").touch()
    backup_status.update(good_name="good.tar", good_at=1234.0, estimated_size=100)
    assert [scrape(client)[key] for key in (LAST, NEXT)] == [1234, 107]
    (folder / "good.tar").unlink()
    assert scrape(client)[LAST] == 0
    settings.BACKUP_DIR = None
    assert not {LAST, NEXT, FREE} & set(scrape(client))


def test_a_full_or_missing_backup_disk_leaves_the_site_ready(client, folder, monkeypatch):
    statvfs, full = os.statvfs, os.statvfs_result((4096, 4096, 100, 0, 0, 100, 0, 0, 0, 255))
    monkeypatch.setattr(disk, "MIN_FREE_BYTES", 1)
    with monkeypatch.context() as patch:
        patch.setattr(os, "statvfs", lambda path: full if path == folder else statvfs(path))
        assert scrape(client)[FREE] == 0
        assert client.get("/readyz?check=disk").status_code == 200
    folder.rmdir()
    assert FREE not in scrape(client)
    assert client.get("/readyz?check=disk").status_code == 200


def test_a_backup_disk_that_hangs_occupies_only_one_scrape(client, monkeypatch):
    def hang():
        hanging.set()
        released.wait()

    hanging, released = threading.Event(), threading.Event()
    monkeypatch.setattr(disk, "backup_volume", hang)
    monkeypatch.setattr(metrics, "_BACKUP_DISK_TIMEOUT", 0)
    with ThreadPoolExecutor() as threads:
        try:
            threads.submit(list, metrics.SiteCollector().collect())
            assert hanging.wait(60)
            assert LAST in scrape(client)
        finally:
            released.set()
