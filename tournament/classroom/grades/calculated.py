"""Stored grades calculated from the current results, and the background work that updates them.

A grading stores a digest of the data from which its grades were calculated. The grades are outdated
when that digest no longer matches. The master process checks the digests regularly, so code that
changes results or people does not have to report its changes.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta
from functools import partial

from django.db import transaction
from django.db.models import Count, Exists, F, OuterRef, Q, QuerySet, Sum
from django.utils import timezone

from tournament.classroom.marks.text import rounded
from tournament.core.background import work, work_queue
from tournament.core.background.work import WorkState
from tournament.core.cache import TimedCache
from tournament.core.database.locks import lock_rows
from tournament.core.digests import repr_digest
from tournament.domain.agents.models import Team
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.lateness import days_late
from tournament.domain.tournaments.models import AuditEvent, Participant, Tournament
from tournament.domain.tournaments.progress import cache_version
from tournament.domain.tournaments.states import LIVE_STATES

from . import earlier_grades
from .calculation import calculate_grades, graded_tournaments, is_provisional
from .comparison import unreleased
from .models import CalculatedGrade, Grade, Grading, Recalculation

KIND = "grades"
CALCULATION_VERSION = 3
"""Increase this when a release changes grades or explanations, so that they are recalculated."""
RETRY_AFTER = timedelta(minutes=10)
"""Time after which a calculation that has failed is queued again."""

_KEEP_SECONDS = 600
_for_release: TimedCache[tuple[int, str], list[Grade]] = TimedCache(size=4, max_age=_KEEP_SECONDS)


@dataclass(frozen=True)
class Calculation:
    """A grading's grades before overrides. If `is_pending`, the grades are outdated or missing."""

    grades: list[Grade]
    is_pending: bool


def load(grading: Grading) -> Calculation:
    """Return a grading's grades as unsaved rows, best team first, without fitting a rating.

    If the stored grades are outdated, their recalculation is queued. The grades of a single
    tournament that need no ratings are then calculated at once, because that is cheap.
    """
    is_outdated = not is_current(grading)
    if is_outdated:
        _enqueue_once(grading.pk)
        if _is_cheap(grading):
            return Calculation(calculate_grades(grading), is_pending=False)
    return Calculation(stored(grading), is_outdated)


def read(grading: Grading) -> list[Grade]:
    """Return a grading's current grades without writing anything. This may fit ratings."""
    return stored(grading) if is_current(grading) else calculate_grades(grading)


def for_release(grading: Grading) -> list[Grade]:
    """Return the grades as they will be once the hidden `grading.released_runs` are public.

    This may fit ratings. The result is cached but not saved, because the grades in the database
    must leave hidden runs out.
    """
    digest = _digest(grading)
    if digest == grading.calculated_from and not lacks_basis(grading):
        return stored(grading)
    calculate = partial(calculate_grades, grading)
    return _for_release.get((grading.pk, digest), calculate, refresh_after=_KEEP_SECONDS)


def lacks_basis(grading: Grading) -> bool:
    """Return True if older software stored the grades, so they lack `basis` (per-run numbers)."""
    return grading.calculated.filter(basis="").exists()


def catch_up(grading: Grading) -> bool:
    """Return True if the stored grades are current, after updating them if that is cheap.

    Any other update is queued. A tournament that is being played is never updated here, so that no
    page holds its lock.
    """
    if is_current(grading):
        return True
    if _is_cheap(grading) and not (grading.tournament and grading.tournament.is_live):
        refresh(grading)
        return True
    _enqueue_once(grading.pk)
    return False


def _is_cheap(grading: Grading) -> bool:
    return not (grading.series_id or grading.needs_ratings)


def stored(grading: Grading) -> list[Grade]:
    """Return the grading's `CalculatedGrade` rows as unsaved `Grade` objects."""
    rows = grading.calculated.select_related("person__user", "entry__team").order_by("pk")
    common = {"grading": grading, "most": rounded(grading.most)}
    return [
        Grade(
            person=row.person,
            entry=row.entry,
            value=row.value,
            reason=row.reason,
            outline=row.outline,
            is_provisional=row.is_provisional,
            sanctions=row.sanctions,
            basis=row.basis,
            **common,
        )
        for row in rows
    ]


def is_current(grading: Grading) -> bool:
    """Return True if the stored grades match the grading, its results and the participants."""
    return grading.calculated_from == _digest(grading)


def pending_gradings(course_id: int) -> set[int]:
    """Return the primary keys of a course's gradings that are waiting to be calculated.

    Unlike `is_current`, this function notices a change only after a few seconds.
    """
    waiting = Recalculation.objects.exclude(state=WorkState.DONE).values("grading")
    gradings = Grading.objects.filter(Q(pk__in=waiting) | Q(calculated_from=""), course=course_id)
    return set(gradings.values_list("pk", flat=True))


@transaction.atomic
def refresh(grading: Grading) -> list[Grade]:
    """Calculate a grading's grades now, store them and return them. This may fit ratings."""
    lock(grading.course_id, even_archived=True)
    lock_rows(Tournament.objects.filter(pk__in=[one.pk for one in graded_tournaments(grading)]))
    current = Grading.objects.get(pk=grading.pk)
    grading.calculated_from = _digest(current)
    grades = calculate_grades(current)
    _store(current, grades, grading.calculated_from)
    return grades


def enqueue(course_id: int) -> None:
    """Queue the recalculation of a course's grades, for example after changing participants."""
    for pk in Grading.objects.filter(course=course_id).values_list("pk", flat=True):
        enqueue_grading(pk)


def enqueue_grading(pk: int) -> None:
    # Add a row even if another is waiting, because that row may start before this transaction
    # commits.
    row = Recalculation.objects.create(grading_id=pk)
    transaction.on_commit(partial(work_queue.wake, KIND, row.pk))


def gradings_to_check() -> QuerySet[Grading]:
    """Return the gradings whose grades the master process keeps current.

    The grades of a running tournament or an archived course are recalculated only when somebody
    opens the grading, or once after an upgrade.
    """
    in_use = Q(course__archived_at=None) & ~Q(tournament__state__in=LIVE_STATES)
    is_incomplete = Exists(CalculatedGrade.objects.filter(grading=OuterRef("pk"), basis=""))
    wanted = in_use | Q(calculated_from="") | is_incomplete
    return Grading.objects.filter(wanted).select_related("tournament")


def enqueue_if_outdated(grading: Grading) -> None:
    if not is_current(grading) or lacks_basis(grading):
        _enqueue_once(grading.pk)


def run(row: Recalculation) -> None:
    """Bring a grading's stored grades up to date. No row is locked during the calculation."""
    grading = Grading.objects.filter(pk=row.grading_id).first()
    # The digest is read first, so a change during the calculation leaves the grades outdated.
    digest = _digest(grading) if grading else ""
    is_needed = grading and (grading.calculated_from != digest or lacks_basis(grading))
    grades = calculate_grades(grading) if grading and is_needed else None
    with transaction.atomic():
        if grading and grades is not None:
            lock(grading.course_id, even_archived=True)
            lock_rows(Tournament.objects.filter(pk__in=[t.pk for t in graded_tournaments(grading)]))
            # In the meantime, the grading may have been deleted or have received newer grades.
            same = Grading.objects.filter(pk=grading.pk, calculated_from=grading.calculated_from)
            if same.exists():
                _store(grading, grades, digest)
        ended = (WorkState.DONE, WorkState.FAILED)
        Recalculation.objects.filter(grading=row.grading_id, state__in=ended).delete()
        work.finish(row)


def _enqueue_once(pk: int) -> None:
    retry_time = timezone.now() - RETRY_AFTER
    rows = Recalculation.objects.filter(grading=pk).exclude(state=WorkState.DONE)
    if not rows.filter(Q(finished_at=None) | Q(finished_at__gt=retry_time)).exists():
        enqueue_grading(pk)


def _store(grading: Grading, grades: list[Grade], digest: str) -> None:
    enrolled = set(Enrolment.objects.filter(course=grading.course_id).values_list("pk", flat=True))
    rows = [
        CalculatedGrade(
            grading=grading,
            person=one.person,
            entry=one.entry,
            value=one.value,
            reason=one.reason,
            outline=one.outline,
            is_provisional=one.is_provisional,
            sanctions=one.sanctions,
            basis=one.basis,
        )
        for one in grades
        if one.person_id in enrolled
    ]
    grading.calculated.all().delete()
    CalculatedGrade.objects.bulk_create(rows, batch_size=200)
    Grading.objects.filter(pk=grading.pk).update(calculated_from=digest)
    earlier_grades.complete(grading, grades)
    unreleased.update_status(grading)


def _digest(grading: Grading) -> str:
    """Return a digest of everything that a grading's grades and explanations depend on.

    Every change to the results of a finished tournament logs an event, so the jobs are not read.
    """
    sources, course = graded_tournaments(grading), grading.course_id
    graded = grading.tournament
    people = Enrolment.objects.filter(course=course).order_by("pk")
    events = AuditEvent.objects.filter(tournament__in=sources)
    participants = Participant.objects.filter(entry__tournament__in=sources).aggregate(
        rows=Count("pk"), keys=Sum("pk"), teams=Sum(F("user_id") * F("entry_id"))
    )
    inputs = (
        CALCULATION_VERSION,
        grading.digest_values,
        [(one.pk, str(one.state)) for one in sources],
        cache_version(graded) if graded and graded.is_live else "",
        events.exclude(action__in=(Action.GRADES, Action.PRUNED)).count(),
        # MySQL returns decimals, and a digest must survive a move to another database.
        {name: None if total is None else int(total) for name, total in participants.items()},
        list(people.values_list("pk", "user", "role", "has_left")),
        list(Team.objects.filter(course=course).order_by("pk").values_list("pk", "name")),
        sorted(days_late(sources).items()) if grading.has_late_penalty else [],
        is_provisional(grading),
        bool(graded and graded.has_qualification),
    )
    return repr_digest(inputs)
