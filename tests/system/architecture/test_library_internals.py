"""Tests that fail when a library changes a private part on which the site relies.

"Upgrade a dependency" in docs/developers.md says what to do then.
"""

from __future__ import annotations

import hashlib
import inspect
import resource

import pytest
from gunicorn.http.unreader import Unreader
from gunicorn.workers.gthread import TConn, ThreadWorker
from pylti1p3.message_launch import MessageLaunch
from pylti1p3.service_connector import ServiceConnector

from tournament.core.frame_stack import call_in_one_block

TESTED_SOURCE = {
    ThreadWorker: "2cde92a57d7b",
    TConn: "e3a2878ba952",
    Unreader: "84aaa8f91fcd",
}


@pytest.mark.parametrize("part", TESTED_SOURCE)
def test_the_web_worker_extends_the_gunicorn_code_that_it_was_tested_with(part):
    assert hashlib.sha256(inspect.getsource(part).encode()).hexdigest()[:12] == TESTED_SOURCE[part]


@pytest.mark.parametrize(
    ("base", "method"),
    [
        (ServiceConnector, "_get_cached_access_token"),
        (ServiceConnector, "_cache_access_token"),
        (MessageLaunch, "_get_request_param"),
    ],
)
def test_pylti1p3_still_calls_the_private_methods_that_the_site_overrides(base, method):
    assert f"self.{method}(" in inspect.getsource(base)


def page_faults_of_calls(depth):
    if depth:
        return page_faults_of_calls(depth - 1)
    before = resource.getrusage(resource.RUSAGE_THREAD).ru_minflt
    for _ in range(500):
        (lambda: None)()
    return resource.getrusage(resource.RUSAGE_THREAD).ru_minflt - before


def test_calls_in_one_block_map_no_memory_at_any_depth():
    assert max(call_in_one_block(page_faults_of_calls, depth) for depth in range(600)) < 100
