"""Tests with a real Redis broker that uses TLS and a password with unescaped characters."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from pymw_bridge.celery import connection_settings
from tests.certificate import certificate
from tests.live_site import ROOT, Site
from tests.pymw_bridge.celery.brokers import Redis
from tests.subprocesses import Program, await_true
from tournament.core.background import broker
from tournament.processes.doctor import broker as broker_check

pytestmark = pytest.mark.stack

PASSWORD = "dead/end#1@home"
WORKER = [sys.executable, "-u", str(ROOT / "manage.py"), "worker", "--skip-checks"]


class PrivateRedis(Redis):
    """A Redis server that requires TLS and a password."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.certificate, self._key = certificate(folder)

    @property
    def url(self) -> str:
        return f"rediss://:{PASSWORD}@127.0.0.1:{self._port}/0"

    def options(self) -> dict[str, str]:
        return {
            **super().options(),
            "port": "0",
            "tls-port": str(self._port),
            "tls-cert-file": str(self.certificate),
            "tls-key-file": str(self._key),
            "tls-auth-clients": "no",
            "requirepass": PASSWORD,
        }


@pytest.fixture
def redis(tmp_path: Path) -> Iterator[PrivateRedis]:
    server = PrivateRedis(tmp_path)
    yield server
    server.kill()


def test_a_worker_survives_a_broker_restart_and_loses_no_work(redis: PrivateRedis, tmp_path: Path):
    environment = {"CELERY_BROKER_URL": redis.url, "SSL_CERT_FILE": str(redis.certificate)}
    site = Site(tmp_path, **environment)
    site.run("-m", "tests.seed_site", "people")
    with Program(WORKER, {**environment, "VAR_DIR": str(site.var)}) as worker:
        worker.await_line("Cannot connect to rediss://")
        site.run("-m", "tests.seed_site", "teams", "bob", "Night Owls", "baseline")
        redis.start()
        _await_ready(site, worker, 1)
        redis.kill()
        worker.await_line("(?i)connection to broker lost")
        redis.start()
        site.run("-m", "tests.seed_site", "teams", "eve", "Early Birds", "baseline")
        _await_ready(site, worker, 2)


def _await_ready(site: Site, worker: Program, agents: int) -> None:
    query = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
    await_true(
        lambda: site.value(query) == agents,
        f"{agents} agents are ready",
        worker.process,
        log=lambda: "\n".join(worker.lines),
    )


def test_doctor_reports_whether_the_broker_is_reachable(redis: PrivateRedis, settings, monkeypatch):
    monkeypatch.setenv("SSL_CERT_FILE", str(redis.certificate))
    settings.CELERY_BROKER_URL = broker.validate_url("CELERY_BROKER_URL", redis.url)
    settings.CELERY_BROKER_TRANSPORT_OPTIONS = connection_settings.transport_options(redis.url)
    [finding] = broker_check.findings()
    assert finding.id == "tournament.W020"
    assert PASSWORD not in finding.msg
    redis.start()
    assert broker_check.findings() == []
    monkeypatch.setenv("SSL_CERT_FILE", os.devnull)
    assert "certificate" in broker_check.findings()[0].msg
