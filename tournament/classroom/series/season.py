"""All runs of a series in one list, whether or not their tournaments exist yet."""

from __future__ import annotations

from copy import copy
from dataclasses import dataclass
from datetime import date, datetime

from django.utils import timezone

from tournament.domain.tournaments.graded_runs import RunKey
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES, UPCOMING_STATES, TournamentState

from .models import Series
from .planned_deadlines import FutureRun


@dataclass(frozen=True)
class Run:
    """One date of a series. `tournament` is None until its draft has been created."""

    series: Series
    day: date
    tournament: Tournament | None = None

    def __str__(self) -> str:
        return str(self.target)

    @property
    def target(self) -> Tournament | FutureRun:
        """The tournament or future run to which an extension applies."""
        return self.tournament or FutureRun(self.series, self.day)

    @property
    def key(self) -> RunKey:
        return RunKey(self.tournament.pk if self.tournament else None, self.series.pk, self.day)

    @property
    def deadline(self) -> datetime | None:
        if self.tournament:
            return self.tournament.submissions_close_at
        return self.series.moment(self.day)

    @property
    def is_upcoming(self) -> bool:
        return self.tournament is None or self.tournament.state in UPCOMING_STATES

    @property
    def is_cancelled(self) -> bool:
        return self.tournament is not None and self.tournament.state == TournamentState.CANCELLED

    @property
    def started(self) -> Tournament | None:
        """The run's tournament if it is being played or has finished, or else None."""
        one = self.tournament
        return one if one and one.state in STARTED_STATES else None

    @property
    def is_movable(self) -> bool:
        """True if the run's deadline is ahead, it has not started, and the series has not ended."""
        is_draft = self.tournament is None or self.tournament.state == TournamentState.DRAFT
        is_ahead = self.deadline is not None and self.deadline > timezone.now()
        return is_draft and is_ahead and self.series.next_at is not None


def runs_of(series: Series) -> list[Run]:
    """Return the runs in the order of their dates, without the skipped ones."""
    existing = {one.night: one for one in series.nights.order_by() if one.night}
    days = {*existing, *series.days_from(series.next_at)}
    return [Run(series, day, existing.get(day)) for day in sorted(days)]


def run_on(series: Series, day: date) -> Run | None:
    tournament = series.nights.filter(night=day).first()
    exists = tournament or day in series.days_from(series.next_at)
    return Run(series, day, tournament) if exists else None


def skipped_days(series: Series) -> list[date]:
    """Return the skipped dates on which a run could still be played."""
    if series.next_at is None or not series.without:
        return []
    unskipped = copy(series)
    unskipped.without = []
    taken = {*series.days, *series.nights.values_list("night", flat=True)}
    return [day for day in unskipped.days_from(timezone.now()) if day not in taken]
