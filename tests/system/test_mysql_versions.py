"""A site's whole life on the oldest and the newest MySQL."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from pacman_engine.runtime import Image
from tests import conda_programs, mysql
from tests.live_site import Site

pytestmark = [pytest.mark.conda, pytest.mark.stack, pytest.mark.long]

DEMO = ("manage.py", "demo", "--no-serve", "--teams", "4", "--length", "20")


def fingerprint_in(output: str) -> str:
    (fingerprint,) = re.findall(r"^Fingerprint.* ([0-9a-f]{64})$", output, re.MULTILINE)
    return str(fingerprint)


@pytest.mark.parametrize("environment", ["conda", "mysql/newest"], ids=["oldest", "newest"])
def test_a_site_is_migrated_plays_and_is_restored(
    environment: str, tmp_path: Path, runtime_image: Image
) -> None:
    program = conda_programs.find("mysqld", environment)
    settings = {"DEBUG": "1", "WHOLE_MATCHES": "0", "IMAGES_DIR": str(runtime_image.path.parent)}
    backup = str(tmp_path / "backup.tar")
    with mysql.server(tcp=True, program=program) as url:
        site = Site(tmp_path / "first", DATABASE_URL=url, **settings)
        site.run("manage.py", "migrate")
        played = site.run(*DEMO)
        site.run("manage.py", "backup", backup)
    with mysql.server(tcp=True, program=program) as url:
        site = Site(tmp_path / "second", DATABASE_URL=url, **settings)
        site.run("manage.py", "restore", backup)
        restored = site.run(*DEMO)
    assert "already been played" in restored
    assert fingerprint_in(restored) == fingerprint_in(played)
