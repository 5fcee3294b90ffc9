"""Tests that play a tournament on lab machines, which reach the site only through its Celery
broker.
"""

from __future__ import annotations

import sys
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


def test_a_lab_machine_rejects_the_file_broker(tmp_path: Path):
    with Program(PLAY, {"VAR_DIR": str(tmp_path), "CELERY_BROKER_URL": ""}) as lab:
        lab.await_line("CELERY_BROKER_URL: .*must start with redis://")
        assert lab.await_end() == 2
