"""For migrations: the keys of names that are there already, after their rule has changed."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .names import same_name_key


def renew_keys(app: str, model: str) -> Callable[[Any, object], None]:
    """What gives each row the key that its name has now; one whose key is taken keeps the old."""

    def renew(apps: Any, schema_editor: object) -> None:
        rows = apps.get_model(app, model).objects
        taken = set(rows.values_list("name_key", flat=True))
        for pk, name in list(rows.values_list("pk", "name")):
            new = same_name_key(name)
            if new not in taken:
                taken.add(new)
                rows.filter(pk=pk).update(name_key=new)

    return renew
