"""Middleware that runs a writing view again if the database aborted it because of a lock conflict.

A view is repeated only while it has committed nothing, so no change is made twice. Code that runs a
second transaction retries that one itself, with `transactions.retried`.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.db import connection, transaction
from django.http import HttpRequest
from django.http.response import HttpResponseBase

from tournament.core.database.transactions import is_lock_error, retried, written_table
from tournament.core.failures.causes import DATABASE_UNREACHABLE, database_outage

READING_METHODS = ("GET", "HEAD", "OPTIONS")
_ATTEMPT_COUNTS, _TOKENS = "accounts_attempts", "accounts_accesstoken"


class LockRetryMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        if request.method in READING_METHODS:
            return self.get_response(request)
        commits = vars(request)["commits"] = _Commits()
        with connection.execute_wrapper(commits.watch):
            return self.get_response(request)

    def process_exception(self, request: HttpRequest, error: Exception) -> HttpResponseBase | None:
        found, commits = request.resolver_match, vars(request).get("commits")
        if not (found and commits and is_lock_error(error)):
            return None
        if commits.any or connection.in_atomic_block:
            return None

        def call_view() -> HttpResponseBase:
            # Without `_files`, the view has not parsed the body as a form.
            for _, files in request.FILES.lists() if hasattr(request, "_files") else ():
                for file in files:
                    file.seek(0)
            response: HttpResponseBase = found.func(request, *found.args, **found.kwargs)
            return response

        return retried(call_view, may_repeat=lambda: not commits.any)


def may_have_stored(request: HttpRequest, error: BaseException | None) -> bool:
    """Return True if a request that failed with `error` may still have changed the database.

    A connection can be lost after the server has committed, but before it has confirmed the commit.
    """
    commits = vars(request).get("commits", _Commits())
    return commits.any or (commits.has_tried and database_outage(error) == DATABASE_UNREACHABLE)


def has_tried_to_store(request: HttpRequest) -> bool:
    return bool(vars(request).get("commits", _Commits()).has_tried)


class _Commits:
    """Notes whether a request has committed a write that must not be repeated."""

    any = has_tried = False

    def watch(self, execute: Callable[..., Any], sql: str, *arguments: Any) -> Any:
        table = written_table(sql)
        is_bookkeeping = table == _ATTEMPT_COUNTS or (table == _TOKENS and sql.startswith("UPDATE"))
        is_change = bool(table) and not is_bookkeeping
        self.has_tried |= is_change
        result = execute(sql, *arguments)
        if is_change:
            transaction.on_commit(self._note)
        return result

    def _note(self) -> None:
        self.any = True
