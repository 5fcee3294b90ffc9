"""Removing a team from all runs of a series, and reinstating it.

Each run is changed in a transaction of its own, because each updates the site's totals. An
interrupted change is completed by repeating it.
"""

from __future__ import annotations

from contextlib import suppress
from functools import partial

from django.db.models import QuerySet

from tournament.core.database.transactions import atomically
from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import Entry
from tournament.domain.tournaments.states import EntryState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline import controls, entry_controls


def remove(*, entry: Entry, state: EntryState, reason: str, actor: User | None) -> None:
    """Remove the team from the runs that it has played, and keep it out of later ones."""

    def remove_from(one: Entry) -> None:
        with controls.locked_tournament(one.tournament):
            with suppress(IllegalTransition):  # the run is cancelled, or the team is already out
                entry_controls.remove_entry(entry=one, state=state, reason=reason, actor=actor)
            Entry.objects.filter(pk=one.pk).update(is_out_of_series=True)

    pending = list(_entries(entry))
    while pending:
        for one in pending:
            atomically(partial(remove_from, one))
        pending = list(_entries(entry).filter(is_out_of_series=False))  # started meanwhile


def reinstate(*, entry: Entry, actor: User | None) -> None:
    """Undo `remove`. The team does not make up the runs that started without it."""

    def reinstate_in(one: Entry) -> None:
        with controls.locked_tournament(one.tournament):
            with suppress(IllegalTransition):  # the run is cancelled
                entry_controls.reinstate(entry=one, actor=actor)
            Entry.objects.filter(pk=one.pk).update(is_out_of_series=False)

    for one in _entries(entry).filter(is_out_of_series=True):
        atomically(partial(reinstate_in, one))


def _entries(entry: Entry) -> QuerySet[Entry]:
    series = entry.tournament.series_id
    found = Entry.objects.filter(team=entry.team_id, tournament__series=series or 0)
    return found.select_related("tournament").order_by("tournament")
