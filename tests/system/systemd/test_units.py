"""The guide's services under a real systemd, with the guide's settings files and wrapper.

The site uses SQLite, and both services run from this checkout instead of their own installations.
"""

from __future__ import annotations

import re
import shutil
import sqlite3
from contextlib import closing
from functools import partial
from pathlib import Path

import pytest

from pacman_engine.runtime import Image
from pymw_bridge.interpreter import wasm
from tests.migrated_db import copy_migrated_db
from tests.subprocesses import find_program
from tests.system.systemd.machine import CHECKOUT, Machine
from tests.system.test_operator_docs import block

pytestmark = [pytest.mark.root, pytest.mark.stack, pytest.mark.long]

SERVICES = {"contest": "contest", "pacman-lab": "lab"}
"""The user of each unit."""
PASSWORD = 'a $HOME ${b} `c` "d" \\n\\ #e;%n é'
BROKER = "redis://:PASSWORD@127.0.0.1:6379/0"
PYTHON = f"{CHECKOUT}/.venv/bin/python"
LAB_COMMAND = f"""#!{PYTHON}
import sys
sys.path[0] = "{CHECKOUT}"
from tournament.__main__ import main
if __name__ == "__main__":
    main()
"""
REQUEST = """
import sys, urllib.request as client
as_proxy = {"Host": "contest.example", "X-Forwarded-Proto": "https"}
print(client.urlopen(client.Request("http://127.0.0.1:8000" + sys.argv[1], None, as_proxy)).status)
"""


def copy_image(image: Image, var: Path) -> None:
    """Spare each service the minute that it takes to build and compile the runtime image."""
    wasm.prepare(image)
    source, images = image.path.parent, var / "images"
    shutil.copytree(source / "recipes", images / "recipes")
    shutil.copy(image.path, images)
    (images / "compiled").mkdir(mode=0o700)
    for code in source.glob(f"compiled/{image.sha256[:32]}-*.code"):
        shutil.copy(code, images / "compiled")


@pytest.fixture
def machine(tmp_path: Path, runtime_image: Image) -> Machine:
    machine = Machine(tmp_path)
    site = re.sub(r"(?m)^DATABASE_URL=.*\n", "", block("# /etc/contest.env"))
    site = site.replace("'PASSWORD'", f"'{PASSWORD}'")
    site += f"CELERY_BROKER_URL={BROKER}\nPYMW_INTERFACE=celery\nWHOLE_MATCHES=0\n"
    machine.write("/etc/contest.env", site, 0o600)
    lab = block("/etc/pacman-lab.env <<").split("'EOF'\n")[1].removesuffix("EOF\n")
    machine.write("/etc/pacman-lab.env", lab.replace("192.0.2.10", "127.0.0.1"), 0o600)
    machine.write("/srv/bin/contest", block("# /usr/local/bin/contest"), 0o755)
    machine.write("/srv/lab/venv/bin/pacman-tournament", LAB_COMMAND, 0o755)
    redis = f"{find_program('redis-server', 'redis-server')} --requirepass PASSWORD --dir /tmp"
    machine.write("/etc/systemd/system/redis.service", f"[Service]\nExecStart={redis}\n")
    copy_migrated_db(machine.path("/srv/contest/var"))
    for unit, user in SERVICES.items():
        name = f"/etc/systemd/system/{unit}.service"
        machine.write(name, block(f"# {name}"))
        copy_image(runtime_image, machine.path(f"/srv/{user}/var"))
        machine.give(f"/srv/{user}", user)
    machine.path(CHECKOUT).mkdir()
    machine.path("/srv/backup").mkdir(mode=0o700)
    machine.give("/srv/backup", "contest")
    machine.write("/etc/systemd/system/pacman-lab.service.d/soon.conf", "[Service]\nRestartSec=1\n")
    return machine


def value(machine: Machine, query: str) -> object:
    """Read only while the site runs, or root would own the database's temporary files."""
    path = machine.path("/srv/contest/var/site.sqlite3")
    with closing(sqlite3.connect(f"file:{path}?mode=ro", uri=True, timeout=30)) as database:
        return database.execute(query).fetchone()[0]


def seed(machine: Machine, *words: str) -> None:
    machine.run("contest", "python", "-m", "tests.seed_site", *words)


def await_services(machine: Machine) -> None:
    def answers(path: str) -> bool:
        return machine.run(PYTHON, "-c", REQUEST, path, check=False) == "200\n"

    def lab_is_ready() -> bool:
        this_start = f"_SYSTEMD_INVOCATION_ID={machine.show('pacman-lab', 'InvocationID')}"
        return "worker ready" in machine.journal(this_start)

    machine.wait_for(lab_is_ready, "the lab worker is ready")
    machine.wait_for(lambda: answers("/guide/"), "the site serves pages")


def await_a_job(machine: Machine) -> None:
    assigned = "SELECT COUNT(*) FROM tournaments_job WHERE state = 'running'"
    machine.wait_for(lambda: value(machine, assigned), "a job is being played")


def assert_same_settings_in_systemd_and_the_shell(machine: Machine) -> None:
    expected = f"EMAIL_HOST_PASSWORD={PASSWORD}"
    service = machine.run("cat", f"/proc/{machine.show('contest', 'MainPID')}/environ")
    assert expected in service.split("\0")
    assert expected in machine.run("contest", "env").splitlines()


def kill_the_main_processes(machine: Machine) -> None:
    def has_restarted(unit: str) -> bool:
        return machine.show(unit, "NRestarts") == "1"

    before = {pid for user in SERVICES.values() for pid in machine.processes_of(user)}
    machine.run("systemctl", "kill", "--kill-whom=main", "--signal=KILL", *SERVICES)
    for unit, user in SERVICES.items():
        machine.wait_for(partial(has_restarted, unit), f"{unit} has restarted")
        assert not before & set(machine.processes_of(user))


def stop_cleanly(machine: Machine) -> None:
    """systemd logs every process that it has to kill after the main process has ended."""
    for unit, user in SERVICES.items():
        this_start = machine.show(unit, "InvocationID")
        machine.run("systemctl", "stop", unit)
        machine.run("journalctl", "--sync")
        ids = (f"_SYSTEMD_INVOCATION_ID={this_start}", "+", f"INVOCATION_ID={this_start}")
        log = machine.journal(*ids)
        assert "Stopped" in log
        assert not re.search("Killing process|Traceback", log), log
        assert (machine.show(unit, "Result"), machine.processes_of(user)) == ("success", []), log


def test_a_tournament_survives_a_crash_a_stop_and_a_boot(machine: Machine) -> None:
    with machine.booted():
        machine.run("systemctl", "start", "redis")
        machine.run("systemctl", "daemon-reload")
        machine.run("systemctl", "enable", "--now", *SERVICES)
        seed(machine, "people")
        seed(machine, "teams", "bob", "Owls", "pensive-greedy", "eve", "Birds", "wanderer")
        await_services(machine)
        assert_same_settings_in_systemd_and_the_shell(machine)
        ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
        machine.wait_for(lambda: value(machine, ready) == 2, "both teams are checked")
        kill_the_main_processes(machine)
        await_services(machine)
        seed(machine, "start", "Week 1", "40", "server")
        await_a_job(machine)
        stop_cleanly(machine)
        machine.run("systemctl", "add-wants", "multi-user.target", "redis")
    with machine.booted():
        await_services(machine)
        state = "SELECT state FROM tournaments_tournament"
        machine.wait_for(lambda: value(machine, state) == "finished", "the tournament finishes")
        stop_cleanly(machine)
        assert "play_job computed" in machine.journal("--unit=pacman-lab")
