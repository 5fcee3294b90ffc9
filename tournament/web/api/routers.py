"""Merging of the endpoint modules' routers."""

from __future__ import annotations

from collections.abc import Iterable

from ninja import Router
from ninja.operation import PathView

from .unused_input import rejecting_unused_input


def merge_routers(routers: Iterable[Router]) -> Router:
    """Return one router with the operations of all `routers`, each with its own router's tags.

    django-ninja gives each router its own URL patterns. If two routers had different methods for
    one path, the first router would reject the second one's requests with status 405.
    """
    merged = Router()
    for router in routers:
        for path, view in router.path_operations.items():
            for operation in view.operations:
                operation.tags = operation.tags or router.tags
                operation.view_func = rejecting_unused_input(operation)
                merged.path_operations.setdefault(path, PathView()).operations.append(operation)
    return merged
