"""Stubs for the BOINC store and the upload folder: unavailable, empty, or counting calls."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from typing import Any

from pymw_bridge.boinc.store import StoreUnavailable


class UnavailableStore:
    """A store stub whose methods all raise `StoreUnavailable`."""

    def __getattr__(self, name: str) -> Callable[..., Any]:
        def away(*args: object, **fields: object) -> Any:
            raise StoreUnavailable("the database is away")

        return away


class NoOutputs:
    def has_output(self, result_name: str, nbytes: int, md5: str) -> bool:
        return False

    def delete_output(self, result_name: str) -> None:
        pass


class CountingStore:
    """A store wrapper that counts the calls to each method."""

    def __init__(self, store: Any) -> None:
        self.store = store
        self.calls: Counter[str] = Counter()

    def __getattr__(self, name: str) -> Any:
        self.calls[name] += 1
        return getattr(self.store, name)
