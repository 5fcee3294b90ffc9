"""End-to-end test of a PyMW example on an unmodified BOINC client with the real volunteer app."""

from __future__ import annotations

import re
import sys

import pytest

from pacman_engine.runtime import store
from pymw_bridge.boinc.functions.image import function_image
from tests.live_site import free_port
from tests.packaging.native_worker import native_worker
from tests.pymw_bridge.boinc.interface.test_example_programs import EXAMPLES
from tests.pymw_bridge.boinc.real_client import RealClient
from tests.subprocesses import Program
from tests.system.volunteers.client_helpers import attach

pytestmark = pytest.mark.stack
LIMIT = 600.0  # the runtime image is compiled during the test, and the machine may be busy


def command(*words, **environment):
    return Program([sys.executable, *words], environment)


def run(*words):
    """Run `python -m pymw_bridge.boinc` to completion and return its output."""
    with command("-m", "pymw_bridge.boinc", *words) as program:
        assert program.await_end() == 0, program.lines
        return "\n".join(program.lines)


def test_pi_is_estimated_by_a_real_client(tmp_path):
    folder = tmp_path / "project"
    where = ("--dir", str(folder))
    serve = ("-m", "pymw_bridge.boinc", "serve", *where, "--port", str(free_port()))
    with command(*serve) as server:
        server.await_line("Ctrl-C")
        added = run("device", "add", "ann", *where)
        url, key = re.search(r"--project_attach (\S+) (\S+)", added).groups()
        run("release", str(native_worker(tmp_path / "worker").folder), *where)
        for packed in (folder / "files").glob("*.gz"):
            packed.with_suffix("").write_bytes(b"")  # so that only the gzipped copy is usable
        image = function_image(store())  # reused, to avoid a rebuild for this project
        (folder / "images").symlink_to(image.path.parent)
        example = (str(EXAMPLES / "monte_pi.py"), "-i", "boinc", "-t", "4", "-d", "2000")
        with RealClient(tmp_path / "client") as client:
            attach(client, url, key, image)
            with command(*example, PYMW_BOINC_PROJECT=str(folder)) as program:
                client.wait_for(
                    lambda: re.search(r"unsent +4\n", run("status", *where)), "work waits"
                )
                client.update(url)
                assert program.await_end(LIMIT) == 0, program.lines
    assert re.search(r"pi is about 3\.\d", "\n".join(program.lines))
    assert key not in "\n".join(server.lines)
