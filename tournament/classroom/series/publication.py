"""The visibility of a series' results, and their release by a weekly rule.

Nothing in this module hides a result that is already public. Each run is updated in a transaction
of its own, because the lock order allows no tournament to be locked after the stored totals.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import datetime
from typing import Any

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.core.obstacles import Confirmed, Obstacle, Unconfirmed
from tournament.domain.courses.enrolment import lock
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.visibility import withholding
from tournament.domain.tournaments.visibility_settings import current_fields
from tournament.pipeline import controls
from tournament.pipeline.release_guard import release_obstacles
from tournament.pipeline.timed_releases import release_when_possible

from .models import Series


def apply_visibility(
    series: Series, actor: controls.Actor, confirmed: Confirmed = False
) -> list[str]:
    """Apply the series' visibility to its runs, except to the results that are already public.

    Return a message for each run whose results must stay hidden for now.
    """
    delays = []
    for key in series.nights.order_by("pk").values_list("pk", flat=True):
        with _locked(series) as current:
            wanted = current_fields(current)
            for run in current.nights.select_for_update().filter(pk=key):
                until = _cutoff(run, wanted["shown_until"])
                public_at = until and wanted["public_at"]
                if (until, public_at) == (run.shown_until, run.public_at):
                    continue
                if until is None:
                    delays.append(release_when_possible(run, actor, confirmed=confirmed))
                    continue
                fields = {"shown_until": until, "public_at": public_at}
                try:
                    controls.set_visibility(
                        tournament=run, actor=actor, confirmed=confirmed, **fields
                    )
                except Unconfirmed as refusal:
                    delays.append(f"{run} stays hidden. {refusal}")
    return list(filter(None, delays))


def obstacles_to_change(series: Series, fields: Mapping[str, Any]) -> list[Obstacle]:
    """Return the obstacles to the releases that saving the series' new `fields` would make."""
    shown_until = fields["shown_until"]
    if shown_until == current_fields(series)["shown_until"]:
        return []
    runs = series.nights.filter(withholding()).order_by("pk")
    return release_obstacles(one for one in runs if one.visibility.would_show_more(shown_until))


def _cutoff(run: Tournament, wanted: datetime | None) -> datetime | None:
    """Return the time from which the run's results are hidden, for `run.shown_until`.

    It is as close to `wanted` as possible without hiding a result that is already public.
    """
    now = timezone.now()
    if wanted is None or run.started_at is None:
        return wanted
    if run.public_at and run.public_at <= now:
        return None
    if run.is_hidden:
        return wanted
    was_published = run.events.filter(action=Action.WEEKLY_PUBLICATION).exists()
    if run.shown_until is None and (run.has_ended or was_published):
        return None
    return max(wanted, min(run.shown_until or now, now))


def due() -> QuerySet[Series]:
    return Series.objects.filter(next_publication_at__lte=timezone.now(), course__archived_at=None)


def publish_due_runs(series: Series) -> None:
    """Release the runs that finished before the latest time of the weekly rule, if it is due.

    After downtime, this releases exactly the runs that would have been released by now. A run that
    late code can still enter follows as soon as that is over, not a week later.
    """
    now = timezone.now()
    while True:
        with _locked(series) as current:
            planned = current.next_publication_at
            if planned is None or planned > now:
                return
            until = max(planned, current.publication_until(now) or planned)
            key = _waiting_runs(current, until).values_list("pk", flat=True).first()
            if key is None:
                current.next_publication_at = current.publication_after(now)
                current.save(update_fields=["next_publication_at"])
                return
            run = current.nights.select_for_update().get(pk=key)
            if _waiting_runs(current, until).filter(pk=key).exists():  # check again, now locked
                sentence = "Due for release by the weekly rule."
                record(tournament=run, action=Action.WEEKLY_PUBLICATION, sentence=sentence)
                release_when_possible(run, None, due_since=until)


def _waiting_runs(series: Series, until: datetime) -> QuerySet[Tournament]:
    """Return the runs with hidden results that finished by `until`, oldest first.

    Staff's decisions about one run have priority. A run is skipped if it has its own release time,
    or if it was hidden again after the rule had released it.
    """
    return (
        series.nights.filter(
            withholding(),
            Q(public_at=None) | Q(public_at=series.public_at),
            state=TournamentState.FINISHED,
            finished_at__lte=until,
        )
        .exclude(events__action=Action.WEEKLY_PUBLICATION)
        .order_by("finished_at", "pk")
    )


@contextmanager
def _locked(series: Series) -> Iterator[Series]:
    with transaction.atomic():
        yield lock(series.course_id).series.get(pk=series.pk)
