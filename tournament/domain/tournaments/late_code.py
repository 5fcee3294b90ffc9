"""The rule for whether late code can still enter a tournament, as a function and as a filter.

A team gets more time from the late window, an extension or an accommodation. Its code can enter
until the master has processed the end of that time, somewhat after the last moment to submit.
`late_window.entrant_of` decides which submission enters.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime
from typing import NamedTuple

from django.db.models import Exists, F, OuterRef, Q, QuerySet, Subquery

from tournament.domain.tournaments.deadlines import active_extensions, earliest_open
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Extension, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState


class ExtraTime(NamedTuple):
    """A team's extra time or use of the late window, whose end the master has yet to process.

    `entry_state` is None if the team has no entry.
    """

    team: int
    team_name: str
    until: datetime
    is_personal: bool = True
    uses_window: bool = False
    entry_state: str | None = None


class LateCode(NamedTuple):
    """The ways in which late code can still enter a tournament.

    `window_until` is set while the late window is open. `waiting` has each team's extra time until
    the master has processed its end. `submitting` has those periods that are still running.
    """

    window_until: datetime | None = None
    waiting: tuple[ExtraTime, ...] = ()
    submitting: tuple[ExtraTime, ...] = ()

    @property
    def can_enter(self) -> bool:
        return bool(self.window_until or self.waiting)

    @property
    def can_be_submitted(self) -> bool:
        return bool(self.window_until or self.submitting)

    @property
    def can_enter_from_window(self) -> bool:
        return bool(self.window_until) or any(one.uses_window for one in self.waiting)


def late_code(run: Tournament, extra: Iterable[ExtraTime], minute: datetime) -> LateCode:
    """Return the `LateCode` of `run` at `minute`, the start of the current minute.

    The extra time of a team that was removed, or is not in a knockout's bracket, is ignored.
    """
    if run.state == TournamentState.CANCELLED:
        return LateCode()
    is_fixed = run.is_knockout and run.started_at
    allowed = (EntryState.ACTIVE,) if is_fixed else (EntryState.ACTIVE, None)
    waiting = tuple(one for one in extra if one.entry_state in allowed)
    window = run.late_until if run.late_until and run.late_until >= minute else None
    return LateCode(window, waiting, tuple(one for one in waiting if one.until >= minute))


def late_code_in(runs: Iterable[Tournament]) -> dict[Tournament, LateCode]:
    """Return each tournament's `LateCode` in at most two queries, or fewer after `prechecked`."""
    runs, minute = list(runs), earliest_open()
    extra = _extra_time(_with_extensions(runs))
    return {run: late_code(run, extra[run.pk], minute) for run in runs}


def prechecked(runs: QuerySet[Tournament]) -> QuerySet[Tournament]:
    """Annotate tournaments with `may_get_late_code`, so `late_code_in` can skip most queries.

    The flag is true more often than `late_code_can_enter`, but is several times faster to build.
    """
    has_extra_time = Exists(_unprocessed().filter(tournament=OuterRef("pk")))
    return runs.annotate(may_get_late_code=window_is_open() | Q(has_extra_time))


def window_is_open() -> Q:
    """Return a filter for tournaments whose late window has not ended, even cancelled ones."""
    return Q(late_until__isnull=False, late_until__gte=earliest_open())


def late_code_can_enter() -> Q:
    """Return a filter for the tournaments that a late submission can still enter.

    This is the query form of `LateCode.can_enter`.
    """
    is_fixed = Q(tournament__system=System.KNOCKOUT, tournament__started_at__isnull=False)
    is_active = Exists(_entry().filter(state=EntryState.ACTIVE))
    own = active_extensions().filter(tournament=OuterRef("pk"))
    waiting = own.filter(is_active | (~is_fixed & ~Exists(_entry())))
    return (window_is_open() | Exists(waiting)) & ~Q(state=TournamentState.CANCELLED)


def _unprocessed() -> QuerySet[Extension]:
    return Extension.objects.filter(outcome="")


def _with_extensions(runs: list[Tournament]) -> list[int]:
    """Return the IDs of the `runs` that may have extensions that are not processed yet."""
    checked = {run.pk: vars(run).get("may_get_late_code") for run in runs}
    found = [pk for pk, may in checked.items() if may]
    if unchecked := [pk for pk, may in checked.items() if may is None]:
        rows = _unprocessed().filter(tournament__in=unchecked).order_by()
        found += set(rows.values_list("tournament", flat=True))
    return found


def _extra_time(runs: list[int]) -> defaultdict[int, list[ExtraTime]]:
    extra: defaultdict[int, list[ExtraTime]] = defaultdict(list)
    if not runs:
        return extra
    rows = active_extensions().filter(tournament__in=runs)
    for row in rows.annotate(name=F("team__name"), entry=Subquery(_entry().values("state")[:1])):
        kind = row.is_personal, row.window_until is not None
        extra[row.tournament_id].append(
            ExtraTime(row.team_id, row.name, row.until, *kind, row.entry)
        )
    return extra


def _entry() -> QuerySet[Entry]:
    return Entry.objects.filter(tournament=OuterRef("tournament"), team=OuterRef("team"))
