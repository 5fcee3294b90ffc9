"""Validated state changes of tournaments, entries, jobs and practice."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Protocol

from django.db.models import QuerySet

# States that pages show under a different name.
_STATUS_LABELS = {"starting": "waiting for checks", "undecided": "needs a decision"}


class Stateful(Protocol):
    state: Any

    @property
    def TRANSITIONS(self) -> Mapping[str, frozenset[str]]: ...

    def save(self, *, update_fields: Iterable[str]) -> None: ...


class IllegalTransition(Exception):
    """A state change that the model's `TRANSITIONS` table forbids. The message is for users."""

    def __init__(self, *, what: str, old: str, new: str) -> None:
        status = _STATUS_LABELS.get(old, old)
        super().__init__(
            f"This action is not available, because the status of {what} is “{status}”."
        )
        self.old, self.new = old, new


def may_move(row: Stateful, new: str) -> bool:
    return new in row.TRANSITIONS[row.state]


def check_transition(row: Stateful, new: str) -> None:
    if not may_move(row, new):
        raise IllegalTransition(what=str(row), old=row.state, new=new)


def move(row: Stateful, new: str, **fields: Any) -> None:
    """Change the state of `row`, and save it together with `fields` in one UPDATE.

    The caller must hold the row's lock (`select_for_update`), so that the transition is checked
    against the stored state. If the transition is not allowed, raises IllegalTransition and changes
    nothing.
    """
    check_transition(row, new)
    row.state = new
    for name, value in fields.items():
        setattr(row, name, value)
    row.save(update_fields=["state", *fields])


def move_all(rows: QuerySet[Any], old_states: Iterable[str], new: str, **fields: Any) -> int:
    """Change all `rows` that are in one of `old_states` to `new`, and return the count."""
    model = rows.model
    old_states = list(old_states)
    for old in old_states:
        if new not in model.TRANSITIONS[old]:
            raise IllegalTransition(what=model._meta.verbose_name_plural, old=old, new=new)
    return rows.filter(state__in=old_states).update(state=new, **fields)
