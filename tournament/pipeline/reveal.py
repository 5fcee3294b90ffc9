"""Revealing a knockout's hidden results in its bracket, as the projector view shows them.

Counts are numbers of played pairings, in the bracket's order. A reveal never hides a result, so
requests may be repeated, arrive out of order, or come from several projector views.
"""

from __future__ import annotations

from itertools import takewhile

from django.db import transaction
from django.utils import timezone

from tournament.core.digests import repr_digest
from tournament.core.errors import Refusal
from tournament.core.obstacles import Confirmed, require_confirmed
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Job, Tournament
from tournament.pipeline.controls import Actor
from tournament.pipeline.release_guard import release_obstacles
from tournament.results.standings.knockout import Knockout


def results_version(knockout: Knockout) -> str:
    """Return a digest that changes with any result in the bracket."""
    state = [
        (
            one.teams,
            one.winner,
            [(*played, knockout.jobs[played.job].generation) for played in one.played],
        )
        for one in knockout.bracket.pairings
    ]
    return repr_digest(state)[:16]


def revealed_count(knockout: Knockout) -> int:
    shown = takewhile(lambda jobs: all(job.revealed_at for job in jobs), _played(knockout))
    return len(list(shown))


@transaction.atomic
def reveal(
    *, tournament: Tournament, count: int, version: str, actor: Actor, confirmed: Confirmed = False
) -> int:
    """Reveal the first `count` pairings, and return how many are now revealed.

    Raises Refusal unless `version` is the current `results_version`, because students would
    otherwise see results that the projector has not shown. A reveal is a release, so it has the
    same obstacles.
    """
    row = Tournament.objects.select_for_update().get(pk=tournament.pk)
    knockout = Knockout.of(row.in_full())
    if version != results_version(knockout):
        raise Refusal("The results have changed. Reload this page.")
    before = revealed_count(knockout)
    shown = _played(knockout)[:count]
    if len(shown) <= before or not row.withholds:
        return before
    require_confirmed(release_obstacles([row]), confirmed)
    keys = [job.pk for jobs in shown for job in jobs]
    Job.objects.filter(pk__in=keys, revealed_at=None).update(revealed_at=timezone.now())
    if not before:
        message = "Began to reveal the results in the projector view."
        record(tournament=row, actor=actor, action=Action.REVEAL, sentence=message)
    return revealed_count(Knockout.of(row.in_full()))


@transaction.atomic
def hide_revealed(*, tournament: Tournament, actor: Actor) -> None:
    row = Tournament.objects.select_for_update().get(pk=tournament.pk)
    if row.jobs.exclude(revealed_at=None).update(revealed_at=None):
        message = "Hid the revealed results again."
        record(tournament=row, actor=actor, action=Action.REVEAL, sentence=message)


def _played(knockout: Knockout) -> list[list[Job]]:
    pairings = (one for one in knockout.bracket.pairings if one.played)
    return [[knockout.jobs[played.job] for played in one.played] for one in pairings]
