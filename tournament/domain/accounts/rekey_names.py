"""Migration helper that recomputes stored `name_key` values after a change to `same_name_key`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .names import same_name_key


def renew_keys(app: str, model: str) -> Callable[[Any, object], None]:
    """Return a `RunPython` function that recomputes `name_key` for every row of a model.

    A row keeps its old key if the new key is already taken.
    """

    def renew(apps: Any, schema_editor: object) -> None:
        rows = apps.get_model(app, model).objects
        taken = set(rows.values_list("name_key", flat=True))
        for pk, name in list(rows.values_list("pk", "name")):
            new = same_name_key(name)
            if new not in taken:
                taken.add(new)
                rows.filter(pk=pk).update(name_key=new)

    return renew
