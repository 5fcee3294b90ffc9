"""Tests that the files and commands in the installation and maintenance guides work."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import sqlite3
import subprocess
import sys
import textwrap
from contextlib import closing
from getpass import getuser
from pathlib import Path

import pytest

from tests.live_site import ROOT
from tests.migrated_db import copy_migrated_db

BLOCK = re.compile(r"^( *)```(\w+)\n(.*?)^\1```$", re.DOTALL | re.MULTILINE)
PAGE = "".join(
    (ROOT / "docs" / name).read_text("utf-8")
    for name in ("installation.md", "maintenance.md", "machines.md")
)
SETTINGS = (ROOT / "docs" / "settings.md").read_text("utf-8")
BLOCKS = [(kind, textwrap.dedent(text)) for _, kind, text in BLOCK.findall(PAGE)]


def block(snippet: str) -> str:
    """Return the only code block in the installation and maintenance guides that contains
    `snippet`.
    """
    (found,) = [text for _, text in BLOCKS if snippet in text]
    return found


class Server:
    """A simulation of the production server that the installation guide describes, in a folder with
    SQLite.

    It needs neither root nor system services.
    """

    def __init__(self, folder: Path) -> None:
        self.folder, self.var = folder, folder / "srv/contest/var"
        self.var.mkdir(parents=True)
        (folder / "etc").mkdir()
        settings = self.here(block("# /etc/contest.env"))
        self.settings = re.sub(r"^DATABASE_URL=.*\n", "", settings, flags=re.MULTILINE)
        (folder / "etc/contest.env").write_text(self.settings)

    def here(self, text: str) -> str:
        """Rewrite the paths and the user name in `text` for the simulated server.

        Paths are replaced in one pass, because the checkout may itself be under `/srv`.
        """
        moved = {"/srv/contest/site": str(ROOT), "/": f"{self.folder}/"}
        text = re.sub(r"(?<![\w.])/(srv/contest/site|(?=(srv|etc)/))", lambda m: moved[m[0]], text)
        return text.replace("runuser -u contest -- ", "").replace("contest: ", f"{getuser()}: ")

    def run(self, script: str, *words: str) -> str:
        done = subprocess.run(
            ["/bin/sh", "-euc", self.here(script), "contest", *words],
            env={"PATH": os.environ["PATH"]},
            capture_output=True,
            text=True,
        )
        assert done.returncode == 0, done.stderr
        return done.stdout


@pytest.fixture
def server(tmp_path: Path) -> Server:
    return Server(tmp_path)


@pytest.mark.parametrize("page", sorted((ROOT / "docs").glob("*.md")), ids=lambda page: page.name)
def test_shell_blocks_in_the_docs_have_valid_syntax(page: Path):
    for _, kind, text in BLOCK.findall(page.read_text("utf-8")):
        if kind == "sh":
            subprocess.run(["/bin/sh", "-n"], input=textwrap.dedent(text), text=True, check=True)


def test_the_guide_lists_every_package_that_setup_checks_for():
    wanted = re.findall(r"need ([\w-]+) ", (ROOT / "scripts/setup.sh").read_text("utf-8"))
    site_packages = set(wanted[: wanted.index("boinc-client")]) - {"PACKAGE"}
    assert site_packages >= {"build-essential", "pkg-config", "libmariadb-dev"}
    assert site_packages <= set(
        block("apt-get install git build-essential").splitlines()[0].split()
    )


def test_the_shell_wrapper_loads_the_same_settings_as_the_service(server: Server):
    """Systemd and the shell quote differently, so the settings file may use only the syntax that
    both accept.
    """
    lines = [line for line in server.settings.splitlines() if not line.startswith("#")]
    assert all(re.fullmatch(r"[A-Z_]+=([\w:/.@-]*|'[^']*')", line) for line in lines)
    assert f"`{lines[0].partition('=')[0]}`" in SETTINGS
    wanted = "[s.SITE_URL, s.HTTPS, str(s.VAR), s.MAILERS['default']['OPTIONS']['password']]"
    script = f"import json; from tournament import settings as s; print(json.dumps({wanted}))"
    output = server.run(block("# /usr/local/bin/contest"), sys.executable, "-c", script)
    assert json.loads(output) == ["https://contest.example", True, str(server.var), "PASSWORD"]


def test_the_settings_reference_lists_every_variable_that_the_site_reads():
    files = (
        "settings.py",
        "core/sso_settings.py",
        "core/sso_access_rules.py",
        "core/mail_settings.py",
    )
    source = "".join((ROOT / "tournament" / name).read_text("utf-8") for name in files)
    names = set(re.findall(r'(?:env\.\w+|_required\w*|read_rules)\(\s*"([A-Z_]+)"', source))
    assert len(names) > 50
    assert {name for name in names if f"`{name}`" not in SETTINGS} == set()


@pytest.mark.system
@pytest.mark.parametrize("name", ["contest.service", "pacman-lab.service"])
def test_systemd_accepts_the_service_file(server: Server, name: str):
    unit, text = server.folder / name, server.here(block(f"# /etc/systemd/system/{name}"))
    (server.folder / "srv/lab/venv/bin").mkdir(parents=True)
    (server.folder / "srv/lab/venv/bin/pacman-tournament").touch(0o755)
    unit.write_text(re.sub(r"User=\w+", "User=root", text))
    done = subprocess.run(
        ["systemd-analyze", "verify", "--man=no", "--recursive-errors=no", unit],
        capture_output=True,
        text=True,
    )
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.system
def test_the_nightly_backup_works_before_the_first_upload_and_restores_everything(server: Server):
    wrapper = server.folder / "contest"
    wrapper.write_text(server.here(block("# /usr/local/bin/contest")))
    wrapper.chmod(0o755)

    def run(script: str) -> str:
        script = script.replace("-o contest -g contest", "")
        return server.run(re.sub(r"(?m)^contest ", '"$1" ', script), str(wrapper))

    (create_folder,) = re.findall(
        r"(?m)^install .* /srv/backup$", block("apt-get install git build-essential")
    )
    back_up = "contest " + re.search(r"`(manage\.py backup --nightly)`", PAGE)[1]
    run(create_folder)
    copy_migrated_db(server.var)
    assert run(f"{back_up} --verbosity 0") == ""
    add_group(server.var / "site.sqlite3")
    upload = add_upload(server.var)
    run(back_up)
    newest = max((server.folder / "srv/backup").glob("nightly-*.tar"))
    newest.rename(newest.with_name("nightly-2027-01-31.tar"))  # the name in the guide's examples
    shutil.rmtree(server.var)
    run(block("manage.py restore /srv"))
    assert upload.read_text() == "an agent"
    assert groups(server.var) == [("ada",)]
    upload.unlink()
    run(block("--skip-old-files"))
    assert upload.read_text() == "an agent"


@pytest.mark.system
def test_a_backup_made_with_the_earlier_shell_script_can_be_restored(server: Server):
    saved = server.folder / "srv/backup"
    copy_migrated_db(saved)
    add_group(saved / "site.sqlite3")
    upload = add_upload(saved).relative_to(saved)
    server.run(block('"$BACKUP/store" "$VAR_DIR/"'))
    assert (server.var / upload).read_text() == "an agent"
    assert groups(server.var) == [("ada",)]


def add_upload(var: Path) -> Path:
    digest = hashlib.sha256(b"an agent").hexdigest()
    upload = var / "store" / digest[:2] / digest[2:]
    upload.parent.mkdir(parents=True)
    upload.write_text("an agent")
    return upload


def add_group(file: Path) -> None:
    with closing(sqlite3.connect(file)) as database, database:
        database.execute("INSERT INTO auth_group (name) VALUES ('ada')")


def groups(var: Path) -> list[tuple[str]]:
    with closing(sqlite3.connect(var / "site.sqlite3")) as database:
        return database.execute("SELECT name FROM auth_group").fetchall()
