"""Tests that the per-process caches compute a value once, with real threads."""

from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.timeouts import LONG_TIMEOUT
from tournament.core import cache
from tournament.core.cache import TimedCache, cached

THREADS = 8


class SlowComputation:
    """A computation that counts its calls, and returns only after `finish` has been set."""

    def __init__(self):
        self.calls, self.begun, self.finish = [], threading.Event(), threading.Event()

    def __call__(self):
        self.calls.append(threading.get_ident())
        self.begun.set()
        assert self.finish.wait(LONG_TIMEOUT)
        return "new"


@pytest.fixture
def all_arrived(monkeypatch):
    """Return a barrier that each thread passes once it has missed the cache."""
    barrier, computing = threading.Barrier(THREADS + 1, timeout=LONG_TIMEOUT), cache._computing

    def arrive(key, *, wait):
        barrier.wait()
        return computing(key, wait=wait)

    monkeypatch.setattr(cache, "_computing", arrive)
    return barrier


@pytest.mark.parametrize("kind", ["versioned", "missing", "too old"])
def test_concurrent_callers_wait_for_one_computation(kind, all_arrived):
    compute, timed = SlowComputation(), TimedCache(size=1, max_age=3600)
    if kind == "too old":
        timed.put("key", "old", age=3601)

    def get():
        if kind == "versioned":
            return cached("key", 1, compute)
        return timed.get("key", compute, refresh_after=1)

    with ThreadPoolExecutor(THREADS) as pool:
        answers = [pool.submit(get) for _ in range(THREADS)]
        all_arrived.wait()
        compute.finish.set()
    assert [one.result() for one in answers] == ["new"] * THREADS
    assert len(compute.calls) == 1


def test_others_get_the_previous_value_during_a_refresh():
    compute, timed = SlowComputation(), TimedCache(size=1, max_age=3600)
    timed.put("key", "old", age=1001)

    def get(_=None):
        return timed.get("key", compute, refresh_after=1000)

    with ThreadPoolExecutor(THREADS) as pool:
        first = pool.submit(get)
        assert compute.begun.wait(LONG_TIMEOUT)
        assert set(pool.map(get, range(100))) == {"old"}
        compute.finish.set()
    assert (first.result(), get(), len(compute.calls)) == ("new", "new", 1)


def test_a_failed_computation_does_not_block_the_next_one():
    timed = TimedCache(size=1, max_age=3600)
    with pytest.raises(ZeroDivisionError):
        timed.get("key", lambda: 1 / 0, refresh_after=1)
    assert timed.get("key", lambda: "new", refresh_after=1) == "new"


def test_the_least_recently_used_value_is_dropped():
    timed = TimedCache(size=2, max_age=3600)
    for key in "abac":
        timed.get(key, key.upper, refresh_after=3600)
    assert [timed.peek(key) for key in "abc"] == ["A", None, "C"]


def test_a_bypassed_cache_neither_returns_nor_stores_a_value():
    timed = TimedCache(size=1, max_age=LONG_TIMEOUT)

    def read(value):
        kept = timed.get("key", lambda: value, refresh_after=LONG_TIMEOUT)
        return kept, cached("bypassed", 1, lambda: value)

    assert read("real") == ("real", "real")
    with cache.bypassed():
        assert read("rolled back") == ("rolled back", "rolled back")
    assert read("later") == ("real", "real")
