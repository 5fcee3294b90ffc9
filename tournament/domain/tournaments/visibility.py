"""Query filters that restrict results to those that are public.

Every page that reads jobs, matches, faults or GIFs must use one of these filters. `prefix` is the
lookup path from the queried model to its job, such as "match__job__".
"""

from __future__ import annotations

from django.db.models import F, Q, QuerySet

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState

SETTLED = Q(
    Q(shown_until=None) | Q(finished_at__lte=F("shown_until")), state=TournamentState.FINISHED
)
"""Filter for finished tournaments with no hidden results.

Only these tournaments are included in the precomputed totals of the standings.
"""


def public_jobs(prefix: str = "") -> Q:
    """Return a filter for jobs, in any tournament, whose results are public."""
    until = f"{prefix}tournament__shown_until"
    return Q(**{until: None}) | Q(**{f"{prefix}finished_at__lte": F(until)})


def visible_jobs_of(*tournaments: Tournament, prefix: str = "") -> Q:
    """Return a filter for the given tournaments' jobs whose results are not hidden.

    All jobs are included for a staff copy of a tournament, as returned by `Tournament.in_full()`.
    """
    found = Q(**{f"{prefix}tournament__in": [one for one in tournaments if not one.cutoff]})
    for one in tournaments:
        if one.cutoff:
            found |= Q(**{f"{prefix}tournament": one, f"{prefix}finished_at__lte": one.cutoff})
    return found


def not_hidden(prefix: str = "tournament__") -> Q:
    """Return a filter for tournaments whose results are not completely hidden.

    This includes frozen tournaments, which hide only the results after a given time.
    """
    until = f"{prefix}shown_until"
    return Q(**{until: None}) | Q(**{f"{prefix}started_at__lte": F(until)})


def unsettled_tournaments() -> QuerySet[Tournament]:
    """Return the started tournaments whose public results may still change.

    Such a tournament is either unfinished, or hides its results after a given time. Tournaments
    that hide all of their results are excluded.

    The standings use precomputed totals for finished, fully public tournaments. Callers must add
    the results of the returned tournaments to those totals.
    """
    return Tournament.objects.filter(not_hidden(""), ~SETTLED, state__in=STARTED_STATES)
