"""Tests that the backups of earlier releases are restored completely into every database."""

from __future__ import annotations

import pytest

from tests.system.released.releases import SERVERS, WITH_BACKUP_AND_RUN, open_release

pytestmark = pytest.mark.stack


@pytest.mark.parametrize("database", ["sqlite", *SERVERS])
@pytest.mark.parametrize("release", WITH_BACKUP_AND_RUN)
def test_the_backup_of_a_release_is_restored(release: str, database: str) -> None:
    assert open_release(release, database, "--from-backup") == "All of it is there.\n"
