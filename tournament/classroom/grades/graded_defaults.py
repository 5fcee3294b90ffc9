"""The defaults that depend on what is graded, whichever was created first."""

from __future__ import annotations

from django.db.models import Q

from tournament.classroom.series.models import Series
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.seed_sources import default_source
from tournament.domain.tournaments.states import UPCOMING_STATES, TournamentState

from .models import Grading

_HIDING = {"shown_until": HIDDEN, "hides_if_graded": False}


def lock_upcoming(grading: Grading) -> list[Tournament]:
    """Lock the tournaments whose defaults a grading can change. Hold the course's lock."""
    affected = Q(state__in=UPCOMING_STATES) | Q(pk=grading.tournament_id or 0)
    rows = Tournament.objects.filter(affected, course=grading.course_id)
    return [one for one in rows.select_for_update().order_by("pk") if not one.started_at]


def hide_results_by_default(grading: Grading, upcoming: list[Tournament]) -> None:
    """Hide the results still to come, unless staff chose to show them.

    A tournament that has started stays as it is, because students may have seen its results.
    """
    by_default = Series.objects.filter(hides_if_graded=True)
    if by_default.filter(pk=grading.series_id or 0).update(**_HIDING):
        runs = [one for one in upcoming if one.series_id == grading.series_id]
    else:
        own = (one for one in upcoming if one.pk == grading.tournament_id)
        runs = [one for one in own if (one.series or one).hides_if_graded]
    for run in (one for one in runs if not one.visibility.is_restricted):
        Tournament.objects.filter(pk=run.pk).update(**_HIDING)
        sentence = "Results are hidden until their release, because they are now graded."
        record(tournament=run, action=Action.EDIT, sentence=sentence)


def follow_default_seeds(upcoming: list[Tournament]) -> None:
    """Seed the draft knockouts whose source nobody chose from what the course now grades."""
    for final in upcoming:
        if final.has_default_seeds and final.is_knockout and final.state == TournamentState.DRAFT:
            source = default_source(final.course_id, final.submissions_close_at)
            if source != final.seeded_from:
                Tournament.objects.filter(pk=final.pk).update(seeded_from=source)
                sentence = "Changed the source of the seeds, because other results are now graded."
                record(tournament=final, action=Action.EDIT, sentence=sentence)
