"""Whether submissions that passed their check also pass where a tournament plays them.

The functions here queue the missing re-checks and read the outcomes. They run no code.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from django.db import transaction

from tournament.core.background import work_queue
from tournament.core.background.work import WorkState
from tournament.core.digests import repr_digest
from tournament.core.obstacles import Obstacle
from tournament.core.plurals import counted
from tournament.core.sandbox_backends import backend_status
from tournament.core.sentences import mention, mention_all
from tournament.domain.agents.models import Agent
from tournament.domain.games.models import OF_COURSE, Recheck
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.conditions import Conditions
from tournament.domain.tournaments.entrants import Entrant, candidates
from tournament.domain.tournaments.graded_runs import is_graded
from tournament.domain.tournaments.models import Backend, Entry, Tournament
from tournament.domain.tournaments.states import STARTED_STATES

from . import checks, rechecks

_OPEN = (WorkState.QUEUED, WorkState.RUNNING)
_PARTS = ("backend", "rules", "time limits", "library")


def entrant_obstacles(tournament: Tournament, entrants: Sequence[Entrant]) -> list[Obstacle]:
    """Return what keeps the `entrants` from playing, among the things that staff have changed.

    An ungraded tournament does not wait after a server error, nor for a failure with which staff
    have already started a tournament.
    """
    teams = {one.agent.pk: one.team for one in entrants if one.agent}
    rows, conditions, originals = _rechecks(tournament, list(teams))
    failing = [one for one in rows if one.fault]
    unchecked = [one for one in rows if one.state == WorkState.FAILED]
    if (failing or unchecked) and not is_graded(tournament):
        failing, unchecked = _not_accepted(failing, conditions), []
    digest, found = repr_digest(conditions)[:12], []
    if failing:
        who = mention_all(teams[one.agent_id] for one in failing)
        parts = _changed_parts(conditions, [originals[one.agent_id] for one in failing])
        cause = who + f" passed the check, but would forfeit with this tournament's {parts}. "
        cause += mention(teams[failing[0].agent_id])
        cause += f": {rechecks.error_text(failing[0]).rstrip('.')}."
        remedy = (
            "Undo the change on the Game page or in the tournament's settings, or let the teams"
            " submit again. After the deadline or a request to start, they need extra time."
        )
        if conditions.backend == Backend.NATIVE:
            remedy += " The site's operator can add a missing package to NATIVE_PACKAGES."
        found.append(Obstacle(f"failing-{digest}", cause, remedy))
    if unchecked:
        who = mention_all(teams[one.agent_id] for one in unchecked)
        cause = (
            "A server error kept " + who + " from being checked with this tournament's settings."
        )
        remedy = "Retry the failed checks on the dashboard."
        found.append(Obstacle(f"unchecked-{digest}", cause, remedy))
    # A rejected submission that passes after the change may take the place of an entrant.
    rejected = Recheck.objects.filter(was_rejected=True, state__in=_OPEN)
    hopeful = rejected.filter(agent__team__in=candidates(tournament).values("pk")).count()
    if pending := hopeful + sum(not one.is_over for one in rows):
        cause = (
            f"The site has yet to check {counted(pending, 'submission')} with this tournament's"
            " game and backend."
        )
        found.append(Obstacle("pending-checks", cause, "Wait for the checks to finish."))
    return found


def awaits_recheck(tournament: Tournament, agent: Agent) -> bool:
    """Return True while a submission that is about to enter a started tournament is checked there.

    One that fails is no longer eligible, so the caller must choose the submission afterwards.
    """
    if tournament.entries.filter(agent__sha256=agent.sha256, team=agent.team_id).exists():
        return False
    return any(one.fault or not one.is_over for one in _rechecks(tournament, [agent.pk]).rows)


class _Found(NamedTuple):
    """The deciding re-checks, and the conditions of each submission's own check, if recorded."""

    rows: list[Recheck]
    conditions: Conditions
    originals: dict[int, Conditions | None]


def _rechecks(tournament: Tournament, keys: list[int]) -> _Found:
    """Find or queue a re-check for each submission that passed under other conditions.

    A submission that already failed on every real layout has nothing to lose, and gets none.
    """
    game = game_of(tournament.course_id)
    wanted = Conditions.of_tournament(tournament, game.library)
    # The course's re-checks are replaced at each change, which a started tournament ignores.
    is_usual = wanted == game.conditions and tournament.state not in STARTED_STATES
    fields = (f"check_row__report__{name}" for name in ("backend", checks.GAME, "layout_fault"))
    reports = Agent.objects.filter(pk__in=keys, check_row__isnull=False).values_list("pk", *fields)
    originals = {
        key: Conditions.of(backend or wanted.backend, played or {}) if backend or played else None
        for key, backend, played, fault in reports
        if not fault
    }
    doubtful = [key for key in keys if originals.get(key, wanted) != wanted]
    if is_usual and game.layouts and set(tournament.layouts) == set(game.layouts):
        # Other layouts leave the conditions as they were, but the course has re-checks for them.
        found = Recheck.objects.filter(agent__in=originals, **OF_COURSE)
        doubtful = sorted({*doubtful, *found.values_list("agent", flat=True)})
    if not doubtful:
        return _Found([], wanted, originals)
    stored = Recheck.objects.filter(agent__in=doubtful, **OF_COURSE if is_usual else wanted.key)
    rows = {one.agent_id: one for one in stored}
    missing = [key for key in doubtful if key not in rows and originals[key]]
    if missing and backend_status(wanted.backend).complete:  # Otherwise nothing can start.
        new = [Recheck(agent_id=key) if is_usual else Recheck.under(wanted, key) for key in missing]
        Recheck.objects.bulk_create(new, batch_size=200, ignore_conflicts=True)
        transaction.on_commit(lambda: work_queue.wake_next(rechecks.KIND), robust=True)
        rows |= zip(missing, new, strict=True)
    return _Found([rows[key] for key in doubtful if key in rows], wanted, originals)


def _changed_parts(now: Conditions, before: Sequence[Conditions | None]) -> str:
    known = list(filter(None, before))
    parts = [name for at, name in enumerate(_PARTS) if any(one[at] != now[at] for one in known)]
    return " and ".join(parts) or "game"


def _not_accepted(failing: list[Recheck], conditions: Conditions) -> list[Recheck]:
    """Drop the failures that were known when a tournament started under the same conditions."""
    found_at = {one.agent_id: one.finished_at for one in failing}
    entries = Entry.objects.filter(agent__in=found_at, secret="").select_related("tournament")
    accepted = {
        one.agent_id
        for one in entries
        if (started := one.tournament.started_at)
        and started > (found_at[one.agent_id] or started)
        and Conditions.of(one.tournament.backend, vars(one.tournament)) == conditions
    }
    return [one for one in failing if one.agent_id not in accepted]
