"""The rule that late code never costs more than its team was shown when it submitted the code.

The price of a run that no column graded was "no late penalty". A lower price applies at once.
"""

from __future__ import annotations

from collections.abc import Mapping
from decimal import Decimal

from tournament.core.plurals import listed
from tournament.domain.tournaments.graded_runs import graded_by
from tournament.domain.tournaments.late_rate import LateRate
from tournament.domain.tournaments.lateness import has_priced_code
from tournament.domain.tournaments.models import Tournament

from .models import Grading
from .rules import ZERO, late_penalty

_DAYS = range(1, 366)


def raised_prices(stored: Grading, new: Grading) -> dict[Tournament, LateRate]:
    """Return the late penalty that was shown for each run whose late code `new` would charge more.

    `stored` is the grading before the edit, which is unsaved if the grading is being created.
    """
    if not new.has_late_penalty:
        return {}
    found = {}
    for run in Tournament.objects.filter(graded_by(new.scope), has_priced_code()).order_by("pk"):
        shown = stored.terms_of(run.pk).late if stored.pk and stored.is_for(run) else LateRate()
        now = new.terms_of(run.pk).late
        if any(_percent(now, days) > _percent(shown, days) for days in _DAYS):
            found[run] = shown
    return found


def describe(prices: Mapping[Tournament, LateRate]) -> str:
    """Return a sentence that names the runs in the result of `raised_prices`, or ""."""
    runs = [f"{run} ({rate if rate.daily else 'no penalty'})" for run, rate in prices.items()]
    return f"Teams were shown a lower late penalty for {listed(runs)}." if runs else ""


def _percent(rate: LateRate, days: int) -> Decimal:
    return late_penalty(ZERO, days, *rate)[0]
