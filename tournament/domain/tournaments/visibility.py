"""The rule for hidden results, as a value for one tournament and as filters for queries.

A result that comes in after the tournament's `shown_until` is hidden. A result at exactly that time
is public. No other module makes this comparison.

Every page that reads jobs, matches, faults or GIFs must use one of the filters. `prefix` is the
lookup path from the queried model to its job, such as "match__job__".
"""

from __future__ import annotations

from datetime import datetime
from typing import TYPE_CHECKING, Literal, NamedTuple

from django.db.models import F, Q
from django.utils import timezone

from tournament.domain.tournaments.states import STARTED_STATES, TournamentState

if TYPE_CHECKING:
    from tournament.domain.tournaments.models import Tournament

Status = Literal["public", "frozen", "hidden"]


class Visibility(NamedTuple):
    """The results that a tournament shows at the time `now`.

    `shows_all` is true for staff. It affects only `cutoff`, `shows`, `shows_nothing` and
    `is_final`. The other answers describe what the public sees.
    """

    shown_until: datetime | None
    state: str
    started_at: datetime | None
    finished_at: datetime | None
    now: datetime
    shows_all: bool

    def _hides(self, moment: datetime | None) -> bool:
        return self.shown_until is not None and self.shown_until < (moment or self.now)

    @property
    def is_restricted(self) -> bool:
        """True if results are set to be hidden or frozen, even if the freeze hides nothing yet."""
        return self.shown_until is not None

    @property
    def withholds(self) -> bool:
        """True while some or all of the results are hidden."""
        return self._hides(self.finished_at)

    @property
    def is_hidden(self) -> bool:
        """True if all of the results are hidden."""
        return self._hides(self.started_at)

    def would_show_more(self, shown_until: datetime | None) -> bool:
        """Return True if the new `shown_until` could make a hidden result public."""
        if not (self.started_at and self.shown_until and self.withholds):
            return False
        return shown_until is None or self.shown_until < shown_until >= self.started_at

    @property
    def status(self) -> Status:
        return "hidden" if self.is_hidden else "frozen" if self.withholds else "public"

    @property
    def frozen_at(self) -> datetime | None:
        """The time of the freeze, which may still be ahead."""
        return None if self.is_hidden else self.shown_until

    @property
    def cutoff(self) -> datetime | None:
        """The time after which results are left out, or None if all results are shown."""
        return self.shown_until if self.withholds and not self.shows_all else None

    def shows(self, moment: datetime | None) -> bool:
        """Return True if a result or other event that happened at `moment` may be shown.

        Pass None for an event that has not happened yet.
        """
        return self.cutoff is None or (moment is not None and not self._hides(moment))

    @property
    def shows_nothing(self) -> bool:
        return self.is_hidden and not self.shows_all

    @property
    def is_final(self) -> bool:
        return self.state == TournamentState.FINISHED and self.cutoff is None


def _public(moment: str, tournament: str = "") -> Q:
    until = f"{tournament}shown_until"
    return Q(**{until: None}) | Q(**{f"{moment}__lte": F(until)})


def withholding() -> Q:
    """Return a filter for tournaments with any hidden results, like `Visibility.withholds`."""
    return Q(shown_until__lt=F("finished_at")) | Q(finished_at=None, shown_until__lt=timezone.now())


def not_hidden(path: str = "tournament__") -> Q:
    """Return a filter for started tournaments whose results are not entirely hidden.

    `path` is the lookup path from the queried model to the tournament.
    """
    return _public(f"{path}started_at", path)


RESTRICTED = ~Q(shown_until=None)
"""The filter for `Visibility.is_restricted`."""
SETTLED = Q(_public("finished_at"), state=TournamentState.FINISHED)
"""The filter for the public's `Visibility.is_final`. Only these tournaments have stored totals."""
UNSETTLED = Q(not_hidden(""), ~SETTLED, state__in=STARTED_STATES)
"""The live and the frozen tournaments, whose public results must be added to the stored totals."""


def public_jobs(prefix: str = "") -> Q:
    """Return a filter for jobs, in any tournament, whose results are public.

    Unlike `Visibility.shows`, it omits unfinished jobs even if results are not yet frozen.
    """
    return _public(f"{prefix}finished_at", f"{prefix}tournament__")


def visible_jobs_of(*tournaments: Tournament, prefix: str = "") -> Q:
    """Return a filter for the jobs of `tournaments` whose results may be shown.

    Like `Visibility.shows`, it accepts all jobs of a tournament that came from `in_full()`.
    """
    found = Q(**{f"{prefix}tournament__in": [one for one in tournaments if not one.cutoff]})
    for one in tournaments:
        if one.cutoff:
            found |= Q(**{f"{prefix}tournament": one, f"{prefix}finished_at__lte": one.cutoff})
    return found
