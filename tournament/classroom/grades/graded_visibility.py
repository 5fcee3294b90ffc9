"""The default that a graded tournament hides its results, however it came to be graded."""

from __future__ import annotations

from tournament.classroom.series.models import Series
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.states import UPCOMING_STATES

from .models import Grading

_HIDING = {"shown_until": HIDDEN, "hides_if_graded": False}


def hide_results_by_default(grading: Grading) -> None:
    """Hide the results still to come, unless staff chose to show them. Hold the course's lock.

    A tournament that has started stays as it is, because students may have seen its results.
    """
    upcoming = Tournament.objects.filter(state__in=UPCOMING_STATES, shown_until=None)
    by_default = Series.objects.filter(hides_if_graded=True)
    if by_default.filter(pk=grading.series_id or 0).update(**_HIDING):
        runs = upcoming.filter(series=grading.series_id)
    else:
        runs = upcoming.filter(hides_if_graded=True) | upcoming.filter(series__in=by_default)
        runs = runs.filter(pk=grading.tournament_id or 0)
    for run in runs.select_for_update().order_by("pk"):
        Tournament.objects.filter(pk=run.pk).update(**_HIDING)
        sentence = "Results are hidden until their release, because they are now graded."
        record(tournament=run, action=Action.EDIT, sentence=sentence)
