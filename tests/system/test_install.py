"""Tests that the installed package plays matches and runs the site without a source checkout."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import signal
import sqlite3
import subprocess
import sys
import zipfile
from collections.abc import Sequence
from contextlib import closing
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest

from pacman_engine.trials.ladder import label
from tests import normal_priority
from tests.live_site import ROOT
from tests.migrated_db import copy_migrated_db
from tests.subprocesses import Program, await_gone, busy_core, descendants
from tournament.processes.demo import entrants

pytestmark = pytest.mark.stack
PYMW = """
from pymw_bridge import Master, get_interface
with Master(get_interface("multicore", workers=1)) as master:
    print(master.submit(pow, 2, 10).result())
"""
API_REFERENCE = """
import django.test
django.setup()
client = django.test.Client(SERVER_NAME="localhost")
for path in ("/api/v1/docs", "/api/v1/openapi.json", "/static/ninja/swagger-ui-bundle.js"):
    assert client.get(path).status_code == 200, path
"""
ENTRANTS = entrants.entrant_names()
ONLY_THE_DEMO = {"NUMPY": "0", "WHOLE_MATCHES": "0"}
SHORT_DEMO = ("demo", "--no-serve", "--length", "40")
CONSTRAINTS = ROOT / "constraints.txt"
EVIDENCE = """
    SELECT job.key, match.number, match.digest, match.evidence_digest, match.fuel
    FROM tournaments_match AS match JOIN tournaments_job AS job ON job.id = match.job_id
    WHERE job.key NOT LIKE '%-final.%'
    ORDER BY job.id, match.number
"""


def run(folder: Path, *command: str | Path, **environment: str) -> str:
    """Run a command in `folder` with a minimal environment, and return its standard output."""
    inherited = {"PATH", "HOME", "LANG", "TMPDIR", *normal_priority.VARIABLES}
    done = subprocess.run(
        [str(word) for word in command],
        cwd=folder,
        env={k: v for k, v in os.environ.items() if k in inherited} | environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, f"{command}:\n{done.stdout[-5000:]}{done.stderr[-5000:]}"
    return done.stdout


def build_wheel(folder: Path, source: str | Path) -> dict[str, bytes]:
    """Build a wheel from `source` with pip, and return its files as a dict of name to contents."""
    pip = (sys.executable, "-m", "pip", "wheel", "-q", "--no-deps", "--no-build-isolation")
    folder.mkdir()
    run(folder, *pip, "--no-cache-dir", "-w", folder, source)
    (wheel,) = folder.glob("*.whl")
    with zipfile.ZipFile(wheel) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def test_wheels_built_from_a_folder_an_sdist_and_git_are_identical(tmp_path):
    run(ROOT, sys.executable, "-m", "hatchling", "build", "-t", "sdist", "-d", tmp_path)
    (sdist,) = tmp_path.glob("*.tar.gz")
    folder = tmp_path / "folder"
    folder.mkdir()
    run(folder, "tar", "-xf", sdist)
    (folder,) = folder.iterdir()
    # Use a new repository with a complete history. Pip requests a partial clone, and a partial
    # clone of an incomplete repository never finishes.
    run(folder, "git", "init", "-q")
    run(folder, "git", "add", "--all")
    author = ("-c", "user.name=T", "-c", "user.email=t@uni.example")
    run(folder, "git", *author, "commit", "-qm", "All")
    from_folder = build_wheel(tmp_path / "1", folder)
    beside = {"templates/home.html", "static/js/live.js", "docs/api.md", "docs/images/board.svg"}
    assert {f"tournament/{name}" for name in beside} < set(from_folder)
    assert build_wheel(tmp_path / "2", f"git+{folder.as_uri()}") == from_folder
    assert build_wheel(tmp_path / "3", sdist) == from_folder


@pytest.fixture(scope="module")
def wheel(tmp_path_factory) -> Path:
    dist = tmp_path_factory.mktemp("dist")
    run(ROOT, sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", dist)
    (built,) = dist.glob("*.whl")
    return built


@pytest.fixture(scope="module")
def bin(wheel, tmp_path_factory) -> Path:
    """Install the wheel in a new virtual environment, and return the environment's `bin` folder."""
    folder = tmp_path_factory.mktemp("installed")
    run(folder, sys.executable, "-m", "venv", "--without-pip", ".")
    pip = (sys.executable, "-m", "pip", "--python", folder / "bin" / "python")
    run(folder, *pip, "install", "-q", "--no-compile", "-c", CONSTRAINTS, f"{wheel}[site]")
    shutil.copy(normal_priority.PTH_FILE, *folder.glob("lib/*/site-packages"))
    return folder / "bin"


@pytest.fixture
def home(tmp_path) -> Path:
    (tmp_path / "home").mkdir()
    return tmp_path / "home"


@pytest.fixture
def here(tmp_path, runtime_image) -> dict[str, str]:
    """Return the environment variables for the installed site."""
    folders = {"VAR_DIR": str(tmp_path / "var"), "IMAGES_DIR": str(runtime_image.path.parent)}
    return {**folders, "DEBUG": "1", **ONLY_THE_DEMO}


@pytest.mark.journey
def test_the_installed_package_plays_a_match_and_a_tournament(wheel, bin, home, here, tmp_path):
    run(home, bin / "pacman-engine", "new", "my_team", **here)
    match = ("play", "--red", "my_team", "--blue", "baseline", "--length", "40")
    assert "after 40 moves" in run(home, bin / "pacman-engine", *match, **here)
    assert run(home, bin / "python", "-c", PYMW) == "1024\n"
    repacked = (
        "import django; django.setup(); from pathlib import Path\n"
        "from tournament.web.pages import student_package\n"
        "Path('kit.whl').write_bytes(student_package.wheel_bytes())\n"
        "from tournament.web.guide.loader import load_page; assert load_page('api').chapters"
    )
    settings = {"DJANGO_SETTINGS_MODULE": "tournament.settings", **here}
    run(tmp_path, bin / "python", "-c", repacked, **settings)
    with zipfile.ZipFile(tmp_path / "kit.whl") as kit, zipfile.ZipFile(wheel) as original:
        assert set(kit.namelist()) == set(original.namelist())

    run(home, bin / "pacman-tournament", *SHORT_DEMO, "--teams", "3", **here)
    assert len(results(tmp_path / "var")) == 9
    run(tmp_path, bin / "python", "-c", API_REFERENCE, **settings)
    assert os.listdir(home) == ["my_team"]


@pytest.mark.long
def test_the_installed_demo_resumes_and_gives_the_same_results(bin, home, here, tmp_path):
    demo = (bin / "pacman-tournament", *SHORT_DEMO)
    stop_while_agents_are_checked(("env", "-C", str(home), *map(str, demo)), here)
    first = run(home, *demo, **here)
    assert_demo_completed(first)
    second = run(home, *demo, **here)
    assert "already been played" in second
    assert "Demo accounts" not in second
    assert first[first.index("Demo cup, final") :] in second
    (proof,) = [shlex.split(line) for line in first.splitlines() if "--replay-agents" in line]
    assert "verified by re-running the agents" in run(home, *proof, **here)
    assert os.listdir(home) == []
    assert_the_same_results_on_a_busy_core(tmp_path / "var", tmp_path / "busy")


def stop_while_agents_are_checked(command: Sequence[str], environment: dict[str, str]) -> None:
    """Interrupt the demo during the upload checks.

    Assert that it printed each account once and that it leaves no process running.
    """
    with Program(command, environment) as demo:
        demo.await_line("^Demo accounts")
        demo.await_line("^Checks ")
        descendant_pids = descendants(demo.process.pid)
        os.kill(demo.process.pid, signal.SIGINT)
        demo.await_line("^Stopped")
        assert demo.await_end() == 0
        for pid in descendant_pids:
            await_gone(pid)
    login = re.compile(r"  \w+ +\S{12}   (student|instructor)")
    assert len([line for line in demo.lines if login.fullmatch(line)]) == len(ENTRANTS) + 1


def assert_demo_completed(out: str) -> None:
    """Assert that the output shows a demo that resumed and finished with all teams."""
    jobs = len(ENTRANTS) * (len(ENTRANTS) - 1) // 2
    assert "Demo accounts" not in out
    assert f"{len(ENTRANTS)} of {len(ENTRANTS)} submissions passed the check." in out
    assert f"{3 * jobs} of {3 * jobs} matches" in out
    assert f"{jobs} of {jobs} GIFs" in out
    assert re.search(r"^Final .* 24 of 24 matches", out, re.MULTILINE)
    for name in ENTRANTS:
        assert label(name) in out


def assert_the_same_results_on_a_busy_core(calm: Path, busy: Path) -> None:
    """Run a smaller demo on a heavily loaded CPU core, and assert that its results match those of
    the full demo.

    `calm` and `busy` are the data folders of the full demo and the smaller demo. Results must
    depend only on the teams and the runtime image.
    """
    site = {**os.environ, **ONLY_THE_DEMO, "VAR_DIR": str(busy), "DEBUG": "1", "DATABASE_URL": ""}
    small = [sys.executable, ROOT / "manage.py", "demo", "--skip-checks", "--no-serve"]
    small += ["--teams", "3", "--length", "40"]
    copy_migrated_db(busy)
    with busy_core():
        out = subprocess.run(small, env=site, stdout=subprocess.PIPE, text=True, check=True).stdout
    found = results(busy)
    assert len(found) == 9
    assert set(found) < set(results(calm))
    text = "".join(f"{key} {number} {moves} {proof}\n" for key, number, moves, proof, _ in found)
    assert f"Fingerprint of all results: {sha256(text.encode()).hexdigest()}" in out


def results(var: Path) -> list[tuple[Any, ...]]:
    with closing(sqlite3.connect(var / "site.sqlite3")) as connection:
        return connection.execute(EVIDENCE).fetchall()
