"""Tests that play a tournament on lab machines, which reach the site only through its Celery
broker.
"""

from __future__ import annotations

import json
import os
import signal
import sys
from functools import partial
from pathlib import Path

import pytest

from tests.live_site import ROOT, Site
from tests.pymw_bridge.celery.brokers import Redis, running
from tests.subprocesses import Program

pytestmark = pytest.mark.stack

TEAMS = ("bob", "Night Owls", "baseline", "eve", "Early Birds", "greedy")
PLAY = [sys.executable, "-u", str(ROOT / "manage.py"), "worker", "--play", "--processes", "1"]


def test_a_lab_machine_plays_a_tournament_through_the_broker_alone(tmp_path: Path):
    broker = Redis(tmp_path / "broker")
    broker_setting = {"CELERY_BROKER_URL": broker.url}
    own = {"VAR_DIR": str(tmp_path / "lab"), "IMAGES_DIR": str(ROOT / "var/images")}
    with running(broker), Program(PLAY, {**broker_setting, **own}) as lab:
        lab.await_line("pymw-1-pacman-.*processes: 1, broker: redis://")
        with Site(tmp_path, **broker_setting, PYMW_INTERFACE="celery") as site:
            site.run("-m", "tests.seed_site", "people")
            site.run("-m", "tests.seed_site", "teams", *TEAMS)
            ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
            site.wait_for(lambda: site.value(ready) == 2, "both agents are ready")
            site.run("-m", "tests.seed_site", "start", "Spring cup", "20", "server")
            done = "SELECT state FROM tournaments_tournament"
            site.wait_for(lambda: site.value(done) == "finished", "the tournament is finished")
            assert "to the second interface" not in site.log()
        for work in ("errands:check", "job:play_job"):
            lab.await_line(f"pacman_engine.{work} computed in")


def test_a_trial_survives_a_killed_lab_machine_and_a_killed_master(tmp_path: Path):
    broker = Redis(tmp_path / "broker")
    settings = {"CELERY_BROKER_URL": broker.url}
    own = {"VAR_DIR": str(tmp_path / "lab"), "IMAGES_DIR": str(ROOT / "var/images")}
    with running(broker), Program(PLAY, {**settings, **own}) as lab:
        lab.await_line("pymw-1-pacman-.*processes: 1, broker: redis://")
        settings |= {"PYMW_INTERFACE": "celery", "WHOLE_MATCHES": "1", "MATCH_WORKERS": "1"}
        with Site(tmp_path, **settings) as site:
            site.run("-m", "tests.seed_site", "people")
            site.run("-m", "tests.seed_site", "teams", "bob", "Night Owls", "tactician")

            def matches():
                report = json.loads(site.value("SELECT report FROM agents_trial") or "{}")
                return [one for one in report.get("matches", []) if one["state"] == "played"]

            for _ in range(2):
                lab.await_line("pacman_engine.errands:trial computed in")
            site.wait_for(lambda: len(matches()) > 3, "some matches are stored")
            lab.process.kill()
            os.kill(site.process("master"), signal.SIGKILL)
            early = matches()
            is_done = partial(site.value, "SELECT COUNT(*) FROM agents_trial WHERE state = 'done'")
            while not is_done():
                count = len(matches())
                site.wait_for(lambda n=count: len(matches()) > n or is_done(), "the next match")
            assert all(one in matches() for one in early)
            level = json.loads(site.value("SELECT level FROM agents_trial"))
            assert (level["is_final"], level["is_minimum"]) == (True, False)
            assert "instead of in the lab" not in site.log()


def test_a_lab_machine_rejects_the_file_broker(tmp_path: Path):
    with Program(PLAY, {"VAR_DIR": str(tmp_path), "CELERY_BROKER_URL": ""}) as lab:
        lab.await_line("CELERY_BROKER_URL: .*must start with redis://")
        assert lab.await_end() == 2


def test_a_lab_machine_that_cannot_run_the_sandbox_refuses_to_start(tmp_path: Path):
    limited = ["sh", "-c", 'ulimit -v 16000000 && exec "$@"', "sh", *PLAY]
    settings = {"VAR_DIR": str(tmp_path), "CELERY_BROKER_URL": "redis://127.0.0.1:1/0"}
    with Program(limited, settings) as lab:
        lab.await_line("cannot play matches.*ulimit -v")
        assert lab.await_end() == 2
