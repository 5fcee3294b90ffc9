"""Tests for a token's expiry, revocation and "last used" time, and for the rate limit."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from django.db import connection, transaction
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from tests.tournament.web.api.clients import API, api_client, problem_of
from tournament.core import cache
from tournament.domain.accounts.tokens import KEEP_EXPIRED
from tournament.processes.periodic_tasks import run_due_actions
from tournament.web.api import rate_limit
from tournament.web.api.problems import Problem

pytestmark = pytest.mark.django_db

ME = f"{API}/me"
LIMIT = 3


@pytest.fixture
def low_limit(settings):
    settings.API_REQUESTS_PER_MINUTE = LIMIT


def statuses(client, count, path=API):
    return [client.get(path).status_code for _ in range(count)]


def test_a_token_can_revoke_itself(bob):
    kept, revoked = api_client(bob), api_client(bob, "read")
    response = revoked.delete(f"{ME}/token")
    assert (response.status_code, response.content) == (204, b"")
    assert problem_of(revoked.delete(f"{ME}/token")) == (401, "token-invalid")
    assert kept.get(ME).status_code == 200


def test_a_token_expires_and_is_removed_later(bob, clock):
    client = api_client(bob)
    clock.move_to(bob.access_tokens.get().expires_at - timedelta(seconds=1))
    assert client.get(ME).status_code == 200
    clock.shift(1)
    run_due_actions()
    assert problem_of(client.get(ME)) == (401, "token-expired")
    clock.shift(KEEP_EXPIRED + timedelta(seconds=1))
    run_due_actions()
    assert not bob.access_tokens.exists()


@pytest.mark.database
def test_the_last_use_is_written_at_most_once_a_minute(bob, clock):
    client, began = api_client(bob), timezone.now()
    bob.access_tokens.update(last_used_at=None)
    client.get(ME)
    clock.shift(59)
    with CaptureQueriesContext(connection) as queries:
        client.get(ME)
    assert {one["sql"].split()[0] for one in queries} == {"SELECT"}
    assert bob.access_tokens.get().last_used_at == began
    clock.shift(1)
    client.get(ME)
    assert bob.access_tokens.get().last_used_at == timezone.now()


@pytest.mark.database
def test_a_read_does_not_wait_for_a_busy_database(database_file, bob):
    client = api_client(bob)
    bob.access_tokens.update(last_used_at=None)

    def read():
        try:
            return client.get(ME).status_code
        finally:
            connection.close()

    with ThreadPoolExecutor(1) as pool, transaction.atomic():
        bob.access_tokens.update(name="Locked")
        assert pool.submit(read).result(timeout=25) == 200  # other writes wait for 30 s or more
    assert bob.access_tokens.get().last_used_at is None
    client.get(ME)
    assert bob.access_tokens.get().last_used_at is not None
    if connection.vendor == "sqlite":
        (milliseconds,) = connection.connection.execute("PRAGMA busy_timeout").fetchone()
        assert milliseconds == connection.settings_dict["OPTIONS"]["timeout"] * 1000


def test_all_tokens_of_a_user_share_one_rate_limit(low_limit, bob, eve, client):
    assert statuses(api_client(bob), LIMIT) == [200] * LIMIT
    assert problem_of(api_client(bob).get(ME)) == (429, "rate-limited")
    assert statuses(api_client(eve), 1) == statuses(client, 1) == [200]


def test_the_rate_limit_ends_after_the_announced_time(low_limit, bob, monkeypatch):
    now = time.monotonic()
    for module in (cache, rate_limit):
        monkeypatch.setattr(module, "monotonic", lambda: now)
    client = api_client(bob)
    statuses(client, LIMIT)
    now += 20.5
    assert client.get(ME)["Retry-After"] == "40"
    now += 39
    assert client.get(ME)["Retry-After"] == "1"
    now += 1
    assert statuses(client, LIMIT + 1) == [200] * LIMIT + [429]


@pytest.mark.parametrize("header", ["", "Bearer wrong", "Basic Ym9i"])
def test_requests_without_a_valid_token_are_limited_per_address(low_limit, bob, header):
    stranger = Client(headers={"Authorization": header})
    assert statuses(stranger, LIMIT + 1, ME) == [401] * LIMIT + [429]
    assert statuses(api_client(bob), 1) == [200]
    assert statuses(Client(REMOTE_ADDR="127.0.0.2"), 1) == [200]


def test_concurrent_requests_are_all_counted(low_limit, bob):
    threads = 4 * LIMIT
    start = threading.Barrier(threads)

    def is_allowed(_):
        start.wait()
        try:
            rate_limit.count_user_request(bob)
        except Problem:
            return False
        return True

    with ThreadPoolExecutor(threads) as pool:
        assert sum(pool.map(is_allowed, range(threads))) == LIMIT


def test_many_addresses_neither_fill_the_memory_nor_reset_a_users_limit(low_limit, bob, rf):
    client, request = api_client(bob), rf.get(API)
    statuses(client, LIMIT)
    for number in range(rate_limit.MAX_COUNTERS + 1):
        request.META["REMOTE_ADDR"] = f"127.1.{number // 256}.{number % 256}"
        rate_limit.count_anonymous_request(request)
    assert len(rate_limit._by_address.values()) == rate_limit.MAX_COUNTERS
    assert statuses(client, 1) == [429]
