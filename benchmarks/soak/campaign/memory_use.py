"""Prints, as JSON, the peak memory of a site on MySQL whose teams all fill their memory.

    python -m benchmarks.soak.campaign.memory_use GIGABYTES

The site sees a machine of that size, through a `/proc/meminfo` in its own mount namespace. Nothing
enforces the size, so the peak shows what the site would ask for.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from benchmarks.load.process_usage import proportional_memory
from tests.system.volunteers.project_site import ProjectSite

from .installation import Database
from .volumes import Volume, enter_own_namespace

SECONDS, UPLOAD_INTERVAL = 150, 10
STUDENTS = ("ada", "bob", "eve", "kim")
_USABLE = 0.95  # The kernel keeps the rest.
FILLING_TEAM = """\
from captureAgents import CaptureAgent

filled = []
try:
    while True:
        filled.append(bytearray(b"x") * 2**20)
except MemoryError:
    del filled[-8:]


class Agent(CaptureAgent):
    def chooseAction(self, gameState):
        sum(range(200_000))
        return gameState.getLegalActions(self.index)[0]


def createTeam(firstIndex, secondIndex, isRed):
    return [Agent(firstIndex), Agent(secondIndex)]
"""


def main(gigabytes: float) -> None:
    enter_own_namespace(__spec__.name)
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        _pretend_memory(folder / "meminfo", gigabytes)
        volume = Volume(folder / "database")
        stack.callback(volume.unmount)
        database = Database(volume, folder / "mysql.log")
        stack.callback(database.stop)
        database.start()
        os.environ.pop("MATCH_WORKERS", None)
        site = ProjectSite(folder, database.url, WHOLE_MATCHES="1", UPLOADS_PER_HOUR="1000")
        stack.callback(site.stop)
        site.start(PYMW_INTERFACE="multicore")
        site.people()
        (folder / "myTeam.py").write_text(FILLING_TEAM)
        site.enter(*((name, f"Team {name}", str(folder / "myTeam.py")) for name in STUDENTS))
        print(json.dumps(_peaks(site, database, folder / "myTeam.py")))


def _pretend_memory(file: Path, gigabytes: float) -> None:
    _, *others = Path("/proc/meminfo").read_text().splitlines(keepends=True)
    file.write_text(f"MemTotal: {int(gigabytes * _USABLE * 2**20)} kB\n{''.join(others)}")
    subprocess.run(["mount", "--bind", file, "/proc/meminfo"], check=True)


def _peaks(site: ProjectSite, database: Database, team: Path) -> dict[str, float]:
    """Trials begin on every core. A tournament then pauses some, while two teams keep uploading."""
    assert database.process
    peaks = {"site": 0.0, "mysql": 0.0}
    began = uploaded = time.monotonic()
    site.start_tournament(1200, "server", rounds=5)
    while (now := time.monotonic()) < began + SECONDS:
        if now > uploaded + UPLOAD_INTERVAL and not site.value(_CHECKS):
            uploaded = now
            team.write_text(f"{FILLING_TEAM}# {now}\n")
            for name in STUDENTS[:2]:
                site.run("-m", "tests.seed_site", "upload", name, str(team))
        for name, pid in (("site", site.pid), ("mysql", database.process.pid)):
            with suppress(OSError):  # A process has just ended.
                peaks[name] = max(peaks[name], proportional_memory(pid))
        time.sleep(0.1)
    return peaks


_CHECKS = "SELECT COUNT(*) FROM agents_check WHERE state IN ('queued', 'running')"

if __name__ == "__main__":
    main(float(sys.argv[1]))
