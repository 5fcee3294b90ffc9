"""Tests for the monitoring endpoints of a running site with two web processes."""

from __future__ import annotations

import json
from http.client import HTTPConnection

import pytest

from tests.live_site import Site
from tests.tournament.web.monitoring.conftest import AUTHORISED, TOKEN, parse

pytestmark = pytest.mark.stack

READY = "/readyz?check=database&check=master&check=worker&check=work"  # the disk may be nearly full


def get(site, path):
    connection = HTTPConnection("127.0.0.1", site.port, timeout=120)
    try:
        connection.request("GET", path, headers=AUTHORISED)
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def front_page_requests(site):
    samples = parse(get(site, "/metrics")[1])
    return samples.get(("pacman_http_requests_total", "GET", "home", "200"))


def test_a_site_becomes_ready_and_counts_requests_across_a_restart(tmp_path, runtime_image):
    site = Site(tmp_path, METRICS_TOKEN=TOKEN, WEB_PROCESSES="2")
    with site:
        assert get(site, "/healthz")[0] == 200
        site.wait_for(lambda: json.loads(get(site, READY)[1])["status"] == "ok", "it is ready")
        for _ in range(10):
            get(site, "/")
        site.wait_for(lambda: front_page_requests(site) == 10, "every request is counted")
    with site:
        assert front_page_requests(site) == 10
