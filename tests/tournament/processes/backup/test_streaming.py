"""Tests of `backup -` as a real process that writes to a pipe."""

from __future__ import annotations

import io
import os
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.live_site import ROOT
from tests.tournament.processes.backup.conftest import Site
from tournament.processes.backup import archive, manifest

LARGE = 8 * archive.CHUNK
FAILING = """
import django
django.setup()
from tournament.__main__ import main
from tournament.processes.backup import creation

creation._add_store = lambda *arguments: 1 / 0
main()
"""


def add_large_file(site: Site) -> Site:
    (site.var / "boinc/uploads/ab/large").write_bytes(bytes(LARGE))
    return site


@contextmanager
def streaming(site: Site, *program: str):
    with subprocess.Popen(
        [sys.executable, *(program or ["manage.py"]), "backup", "-"],
        cwd=ROOT,
        env=site.environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    ) as process:
        try:
            yield process
        finally:
            process.kill()


@pytest.mark.database
def test_a_stalled_reader_causes_no_copy_and_blocks_no_restore(new_site, backup, tmp_path):
    site = add_large_file(new_site().fill("bob"))
    before = site.data(), site.files()
    with streaming(site) as process:
        start = process.stdout.read(100)
        opened = [one for one in Path(f"/proc/{process.pid}/fd").iterdir() if one.is_file()]
        temporary = [one for one in opened if os.readlink(one).endswith("(deleted)")]
        assert sum(one.stat().st_size for one in temporary) < archive.CHUNK
        site.manage("restore", backup, "--overwrite")  # This needs every table and lock.
        (tmp_path / "streamed.tar").write_bytes(start + process.stdout.read())
        assert process.wait() == 0
    copy = Site(tmp_path / "copy")
    copy.manage("restore", tmp_path / "streamed.tar")
    assert copy.data() | {"users": None} == before[0] | {"users": None}
    assert copy.sql("SELECT username FROM accounts_user") == [("bob",)]
    assert before[1].items() <= copy.files().items()


def test_a_failure_midway_gives_status_2_and_a_stream_that_is_refused(tmp_path):
    site = add_large_file(Site(tmp_path).fill("bob"))
    with streaming(site, "-c", FAILING) as process:
        stream, _ = process.communicate()
    assert (process.returncode, len(stream) > LARGE) == (2, True)
    with pytest.raises(archive.Damaged):
        manifest.verify(io.BytesIO(stream))
    with streaming(site) as process:
        process.stdout.read(100)
        process.stdout.close()
        assert b"Traceback" not in process.stderr.read()
        assert process.wait() == 2
