"""The defaults that depend on what is graded, whichever was created first."""

from __future__ import annotations

from django.db.models import Q

from tournament.classroom.series.models import Series
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.graded_runs import graded_by
from tournament.domain.tournaments.late_code import late_code_can_enter
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.seed_sources import default_source
from tournament.domain.tournaments.states import LIVE_STATES, UPCOMING_STATES, TournamentState
from tournament.results.totals import update_totals

from .models import Grading

_HIDING = {"shown_until": HIDDEN, "hides_if_graded": False}


def lock_affected(grading: Grading, *, is_new: bool) -> list[Tournament]:
    """Lock the tournaments whose defaults a grading can change. Hold the course's lock.

    Those that have started are affected only when the grading `is_new` to them, and only while
    results can still come in. Hiding them later would protect nothing.
    """
    own = Tournament.objects.filter(course=grading.course_id)
    is_open = Q(state__in=LIVE_STATES) | late_code_can_enter()
    found = own.filter(graded_by(grading.scope), is_open) if is_new else own.none()
    started = list(found.values_list("pk", flat=True))
    rows = own.filter(
        Q(state__in=UPCOMING_STATES) | Q(pk__in=[*started, grading.tournament_id or 0])
    )
    locked = rows.select_for_update().order_by("pk")
    return [one for one in locked if one.pk in started or not one.started_at]


def hide_results_by_default(grading: Grading, affected: list[Tournament]) -> list[Tournament]:
    """Hide and return the tournaments that the grading uses, unless staff chose to show them."""
    by_default = Series.objects.filter(hides_if_graded=True)
    if by_default.filter(pk=grading.series_id or 0).update(**_HIDING):
        runs = [one for one in affected if one.series_id == grading.series_id]
    else:
        own = (one for one in affected if one.pk == grading.tournament_id)
        runs = [one for one in own if (one.series or one).hides_if_graded]
    public = [one for one in runs if not one.visibility.is_restricted]
    for run in public:
        Tournament.objects.filter(pk=run.pk).update(**_HIDING)
        if run.started_at:
            update_totals(run)
        sentence = "Results are hidden until their release, because they are now graded."
        record(tournament=run, action=Action.EDIT, sentence=sentence)
    return public


def follow_default_seeds(affected: list[Tournament]) -> None:
    """Seed the draft knockouts whose source nobody chose from what the course now grades."""
    for final in affected:
        if final.has_default_seeds and final.is_knockout and final.state == TournamentState.DRAFT:
            source = default_source(final.course_id, final.submissions_close_at)
            if source != final.seeded_from:
                Tournament.objects.filter(pk=final.pk).update(seeded_from=source)
                sentence = "Changed the source of the seeds, because other results are now graded."
                record(tournament=final, action=Action.EDIT, sentence=sentence)
