"""This process's record of what is not working, which logs each outage's beginning and end once.

The *reporters* are the activities that meet an outage, such as "storing results". The outage ends
when each reporter has succeeded, or has not reported it for `MEMORY_SECONDS`.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import NamedTuple

from django.db import connection

from .causes import Cause, Kind, cause_of

log = logging.getLogger(__name__)

MEMORY_SECONDS = 50.0
"""Longer than the interval at which any work is retried."""


class _Report(NamedTuple):
    sentence: str
    at: float


@dataclass
class _Outage:
    kind: Kind
    began: float
    reports: dict[str, _Report] = field(default_factory=dict)


_lock = threading.Lock()
_outages: dict[str, _Outage] = {}


def report(reporter: str, cause: Cause, error: BaseException | None = None) -> None:
    """Record that the activity `reporter`, such as "storing results", has failed.

    Only a bug is logged as an error, so other causes are not emailed to `ADMINS`.
    """
    name = cause.sentence if cause.kind == Kind.BUG else f"the {cause.kind} outage"
    now = time.monotonic()
    with _lock:
        _end(reporter, except_for=name)
        is_new = name not in _outages
        outage = _outages.setdefault(name, _Outage(cause.kind, now))
        outage.reports[reporter] = _Report(cause.sentence, now)
    if is_new and cause.kind == Kind.BUG:
        log.error("Failed while %s, which will be retried", reporter, exc_info=error)
    elif is_new:
        detail = f" Details: {error}" if error and str(error) not in cause.sentence else ""
        text = " ".join(f"{cause.sentence}{detail}".split())[:500]
        log.warning("Start of %s, while %s: %s", name, reporter, text)


def report_error(reporter: str, error: Exception) -> None:
    bug = Cause(Kind.BUG, f"An unexpected error ({type(error).__name__}) occurs while {reporter}.")
    report(reporter, cause_of(error) or bug, error)
    drop_broken_connection()


def clear(reporter: str) -> None:
    if _outages:
        with _lock:
            _end(reporter)


@contextmanager
def attempt(reporter: str) -> Iterator[None]:
    """Report and swallow the block's exception. On success, clear the outage of `reporter`."""
    try:
        yield
    except Exception as error:
        report_error(reporter, error)
    else:
        clear(reporter)


def current(*, older_than: float = 0.0) -> list[Cause]:
    """Return the causes of the outages that have lasted at least `older_than` seconds.

    A cause is omitted if its message is a prefix of another cause's message.
    """
    with _lock:
        _end("")
        found = {
            Cause(outage.kind, one.sentence)
            for outage in _outages.values()
            if time.monotonic() - outage.began >= older_than
            for one in outage.reports.values()
        }
    return sorted(
        one
        for one in found
        if not any(other != one and other.sentence.startswith(one.sentence) for other in found)
    )


def has_any() -> bool:
    return bool(_outages)


def forget_all() -> None:
    _outages.clear()


def drop_broken_connection() -> None:
    if not connection.in_atomic_block:
        connection.close_if_unusable_or_obsolete()


def _end(reporter: str, *, except_for: str = "") -> None:
    now = time.monotonic()
    for name, outage in list(_outages.items()):
        if name == except_for:
            continue
        outage.reports = {
            who: one
            for who, one in outage.reports.items()
            if who != reporter and now - one.at < MEMORY_SECONDS
        }
        if not outage.reports:
            del _outages[name]
            ended = f"this error: {name}" if outage.kind == Kind.BUG else name
            log.warning("End of %s", ended)
