"""Which results everybody may see, as conditions of queries.

Whatever reads jobs, matches, faults or pictures for a page uses one of these. `way` leads from the
rows that are asked for to their job, such as "match__job__".
"""

from __future__ import annotations

from django.db.models import F, Q, QuerySet

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState

SETTLED = Q(
    Q(shown_until=None) | Q(finished_at__lte=F("shown_until")), state=TournamentState.FINISHED
)
"""Tournaments that are finished and withhold nothing: their totals are kept."""


def shown(way: str = "") -> Q:
    """Jobs of any tournament whose results are public."""
    until = f"{way}tournament__shown_until"
    return Q(**{until: None}) | Q(**{f"{way}finished_at__lte": F(until)})


def shown_of(*tournaments: Tournament, way: str = "") -> Q:
    """The jobs that these objects show; all of those that were asked for `in_full`."""
    found = Q(**{f"{way}tournament__in": [one for one in tournaments if not one.cutoff]})
    for one in tournaments:
        if one.cutoff:
            found |= Q(**{f"{way}tournament": one, f"{way}finished_at__lte": one.cutoff})
    return found


def not_hidden(way: str = "tournament__") -> Q:
    """Tournaments that are public, or were frozen after they began; `way` leads to them."""
    until = f"{way}shown_until"
    return Q(**{until: None}) | Q(**{f"{way}started_at__lte": F(until)})


def unsettled() -> QuerySet[Tournament]:
    """Those whose public results are in no totals: live ones, and frozen ones."""
    return Tournament.objects.filter(not_hidden(""), ~SETTLED, state__in=STARTED_STATES)
