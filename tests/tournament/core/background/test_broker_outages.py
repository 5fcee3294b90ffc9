"""Tests that a real Celery worker resumes work after an outage of a real message broker."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from kombu import Connection

from tests.live_site import Site
from tests.pymw_bridge.celery.brokers import RabbitMQ, Redis, running
from tests.subprocesses import Program

pytestmark = [pytest.mark.stack, pytest.mark.system]

RESUME_WITHIN = 60.0
# The site's worker with a single process. Its checks play no matches and wait for a file to appear.
WORKER = """
import sys, time, django
from pathlib import Path
django.setup()
from django.core.management import call_command
from tournament.domain.agents.models import Check
from tournament.core.background import work
from tournament.core.background import work_queue

def run(check):
    while not Path(sys.argv[1]).exists():
        time.sleep(0.05)
    work.finish(check)

work_queue.register("checks", Check, run)
call_command("worker", "--skip-checks", "--processes", sys.argv[2])
"""
UPLOADS = """
import django
django.setup()
from tests.tournament.factories import make_teams
from tournament.domain.agents.models import Check

for team in make_teams(4):
    Check.objects.create(agent=team.agents.get())
"""


@pytest.fixture(params=[Redis, RabbitMQ])
def broker(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Redis]:
    with running(request.param(tmp_path / "broker")) as server:
        yield server


def _waiting_messages(broker: Redis) -> int:
    with Connection(broker.url) as connection, connection.SimpleQueue("checks") as queue:
        try:
            return int(queue.qsize())
        except connection.channel_errors:  # Redis has no empty queues.
            return 0


@pytest.mark.parametrize("processes", [1, 3])
def test_checks_resume_after_the_broker_died_under_a_busy_worker(
    broker: Redis, tmp_path: Path, processes: int
):
    """The worker holds a prefetched message, which it can neither acknowledge nor give back.

    With one process, it may hold no more, and so has stopped reading from the broker.
    """
    site, gate = Site(tmp_path), tmp_path / "gate"
    site.run("-c", UPLOADS)

    def checks(state: str) -> int:
        return int(site.value("SELECT COUNT(*) FROM agents_check WHERE state = ?", state))

    environment = {"CELERY_BROKER_URL": broker.url, "VAR_DIR": str(site.var), "DATABASE_URL": ""}
    command = [sys.executable, "-u", "-c", WORKER, str(gate), str(processes)]
    with Program(command, environment) as worker:
        worker.await_true(
            lambda: checks("running") == processes and _waiting_messages(broker) == 3 - processes
        )
        broker.kill()
        if processes == 1:
            gate.touch()
        worker.await_line("(?i)connection to broker lost|couldn't ack")
        assert checks("queued") >= 3 - processes
        broker.start()
        gate.touch()
        worker.await_true(lambda: checks("done") == 4, RESUME_WITHIN)
        assert not [line for line in worker.lines if re.search("ERROR|CRITICAL|Traceback", line)]
