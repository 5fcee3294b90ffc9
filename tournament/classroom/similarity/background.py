"""Running a similarity comparison: in the request or, with reference solutions, in a worker."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from functools import partial

from django.db import transaction
from django.db.models import Q
from django.utils import timezone

from tournament.core.background import work, work_queue
from tournament.core.background.work import WorkState
from tournament.core.cache import cached
from tournament.domain.tournaments.models import Entry, Tournament

from .comparison import Comparison, compare_entries, inputs_digest
from .course_references import references_of
from .models import SimilarityCheck
from .references import NO_REFERENCES, References
from .sources import entries_of

KIND = "similarity"
RETRY_AFTER = timedelta(minutes=10)


def between_teams(tournament: Tournament, entries: Sequence[Entry]) -> Comparison:
    """Compare the entries only with each other, which is quick enough for a request."""
    inputs = (tournament.course_id, entries, NO_REFERENCES)
    return cached(
        f"similar-{tournament.pk}", inputs_digest(*inputs), partial(compare_entries, *inputs)
    )


def current_check(
    tournament: Tournament, entries: Sequence[Entry], references: References
) -> SimilarityCheck:
    """Return the similarity check of the entries' current code.

    The check is queued if it is new or failed a while ago.
    """
    inputs = inputs_digest(tournament.course_id, entries, references)
    check, is_new = SimilarityCheck.objects.get_or_create(tournament=tournament, inputs=inputs)
    is_old = check.finished_at is not None and check.finished_at < timezone.now() - RETRY_AFTER
    if is_new or (is_old and work.retry(check)):
        transaction.on_commit(partial(work_queue.wake, KIND, check.pk))
    return check


def result_of(check: SimilarityCheck) -> Comparison | None:
    return Comparison.parse(check.result) if check.result else None


def run(check: SimilarityCheck) -> None:
    """Run a queued similarity check on the teams' code as it is now, not as it was when queued.

    The check is deleted if another one already covers that code, or if its tournament is gone.
    """
    others = SimilarityCheck.objects.filter(tournament=check.tournament_id).exclude(pk=check.pk)
    if tournament := Tournament.objects.filter(pk=check.tournament_id).first():
        course = tournament.course_id
        inputs = (course, list(entries_of(tournament)), references_of(course))
        digest = inputs_digest(*inputs)
        if not others.filter(inputs=digest).exists():
            result = compare_entries(*inputs).document()
            is_over = Q(state__in=(WorkState.DONE, WorkState.FAILED))
            with transaction.atomic():
                others.filter(is_over | Q(inputs=digest)).delete()
                work.finish(check, inputs=digest, result=result)
            return
    with transaction.atomic():
        work.finish(check)
        SimilarityCheck.objects.filter(pk=check.pk).delete()
