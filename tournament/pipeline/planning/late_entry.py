"""Entering a submission into a tournament that has started.

By default the entry is one-sided: its new pairings count only for its own team. The pairings of a
replaced submission are kept and still count for the opponents, so staff can restore it. In a
knockout, only one team can advance, so the new pairings always replace the old ones.
"""

from __future__ import annotations

import secrets
from collections import Counter
from collections.abc import Iterable
from typing import Any

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils import timezone

from pacman_engine.layout import Layout
from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.core.sentences import (
    mention,
)
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.ranking import is_ranked
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.entrants import removals_from_series
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Job, ReplacedSubmission, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState
from tournament.domain.tournaments.transitions import move
from tournament.pipeline import controls, entry_controls, job_controls
from tournament.pipeline.blockers import blocking_reason
from tournament.pipeline.job_specs import layouts_of, spec_of
from tournament.pipeline.planning.entries import record_participants
from tournament.pipeline.planning.pairing import Pairer
from tournament.results.notices.services import Notification, notify_teams
from tournament.results.totals import update_totals


def enter(
    tournament: Tournament, agent: Agent, image: str, *, on_time: bool, counts_for_all: bool
) -> str:
    """Enter a submission into a started tournament and return a message about the effect.

    `image` is the runtime image for this submission, or "" to use the tournament's image. `on_time`
    means that the submission met the deadline but was still being received when the tournament
    started. With `counts_for_all`, the new results also count for the opponents.

    Call this inside `locked_tournament`. Any Refusal is raised before anything is changed.
    """
    entries = {other.pk: other for other in tournament.entries.select_related("team", "agent")}
    existing = next((other for other in entries.values() if other.team_id == agent.team_id), None)
    if existing and existing.agent.sha256 == agent.sha256:
        # Playing the same code again would give it new seeds, and so a second chance.
        if existing.agent != agent:
            record_participants([existing], joined_after=tournament.started_at)
        kept = f" keeps v{existing.agent.version} in this tournament, so its results are unchanged."
        return mention(agent.team) + kept
    _check_may_enter(tournament, agent.team_id, existing)
    entry = existing or Entry(tournament=tournament, team=agent.team, number=len(entries) + 1)
    if entry.state == EntryState.UNRANKED or not (existing or is_ranked(agent.team)):
        entry.agent, entry.state = agent, EntryState.UNRANKED
        entry.save()
        record_participants([entry], joined_after=tournament.started_at if existing else None)
        return mention(agent.team) + f" entered v{agent.version}, which plays once staff rank it."
    may_restore = [existing.pk] if existing and not counts_for_all else []
    same_code = restorable(may_restore).filter(agent__sha256=agent.sha256).first()
    if existing and same_code:
        record_participants([existing], joined_after=tournament.started_at)
        return _swap(tournament, existing, same_code)
    before, entry.agent = _submission_of(entry), agent
    layouts = _reopen_for(tournament, entry, image)
    entry.one_sided = not (counts_for_all or agent.team.is_baseline or tournament.is_knockout)
    entry.joined_late = entry.one_sided and (entry.joined_late or not existing)
    others_stand = " The other teams' results stand." if entry.one_sided else ""
    if not existing:
        entry.group = 0 if agent.team.is_baseline else smallest_group(entries.values())
        entry.save()
        record_participants([entry])
        return (
            mention(agent.team)
            + f" joined the tournament with v{agent.version}. Only its own pairings are"
            f" played.{others_stand}"
        )
    if entry.one_sided:
        _set_aside(entry, before)
    elif tournament.system == System.SWISS and not (agent.team.is_baseline or on_time):
        entry_controls.unpair(entry)  # its opponents were chosen for the old submission's strength
    else:
        # The pairer replaces the jobs that earlier one-sided entries have added or kept.
        regular = Q(extra=0, first_replaced=None, second_replaced=None)
        job_controls.delete_jobs(entry_controls.jobs_of(entry).exclude(regular))
        entry_controls.requeue_all(
            entry,
            lambda job: spec_of(
                tournament,
                job.key,
                entries[job.first_id],
                entries[job.second_id],
                layouts,
                job.round,
            ),
        )
    entry.save(update_fields=["agent", "secret", "image", "byes", "one_sided", "joined_late"])
    record_participants([entry], joined_after=tournament.started_at)
    return (
        mention(agent.team) + f" entered v{agent.version}, whose pairings replace the earlier ones."
        f"{others_stand}"
    )


def admit(tournament: Tournament, entry: Entry, image: str, actor: controls.Actor) -> None:
    """Let an unranked entry play, as a team that joins late. The other teams' results stand.

    Call this inside `locked_tournament`. Any Refusal is raised before anything is changed.
    """
    _reopen_for(tournament, entry, image)
    fields = {"secret": entry.secret, "image": image, "one_sided": True, "joined_late": True}
    move(entry, EntryState.ACTIVE, group=smallest_group(tournament.entries.all()), **fields)
    message = mention(entry.team) + f" was ranked, and plays with v{entry.agent.version}."
    record(tournament=tournament, actor=actor, action=Action.LATE_ENTRY, sentence=message)


def _reopen_for(tournament: Tournament, entry: Entry, image: str) -> list[Layout]:
    """Give the entry a new secret and `image`, reopen the tournament, and return its layouts."""
    entry.secret, entry.image = secrets.token_hex(32), image
    layouts = layouts_of(tournament)
    if why := blocking_reason(spec_of(tournament, tournament.slug, entry, entry, layouts)):
        raise Refusal(why)
    controls.reopen(tournament, pair=True)
    return layouts


def _check_may_enter(tournament: Tournament, team: int, existing: Entry | None) -> None:
    if existing and existing.state not in (EntryState.ACTIVE, EntryState.UNRANKED):
        raise Refusal("the team was removed from the tournament.")
    if not existing and tournament.is_knockout:
        raise Refusal("a knockout's bracket is fixed at the start.")
    if not existing and removals_from_series(tournament).filter(team=team).exists():
        raise Refusal("the team was removed from all runs.")


def restorable(entries: Iterable[int]) -> QuerySet[ReplacedSubmission]:
    """Return the replaced submissions of the entries with these IDs whose results still exist."""
    own = Job.objects.filter(tournament=OuterRef("entry__tournament"))
    has_results = Exists(own.filter(first_replaced=OuterRef("pk"))) | Exists(
        own.filter(second_replaced=OuterRef("pk"), one_sided=False)
    )
    found = ReplacedSubmission.objects.filter(has_results, entry__in=list(entries))
    return found.select_related("agent")


def restore(*, entry: Entry, version: int, actor: controls.Actor) -> None:
    """Let a replaced submission, with its results and late penalty, count for the team again.

    The submission that it displaces can be restored in turn. Raises Refusal.
    """
    with controls.locked_tournament(entry.tournament) as row:
        current = row.entries.select_related("team", "agent").get(pk=entry.pk)
        if row.state == TournamentState.CANCELLED or not current.is_active:
            raise Refusal(f"{current.team} is no longer in {row}, so nothing was restored.")
        if current.agent.version == version:
            return
        if not (earlier := restorable([entry.pk]).filter(agent__version=version).first()):
            raise Refusal(f"{row} has no results of v{version} of {current.team} to restore.")
        message = _swap(row, current, earlier)
        used = row.extensions.filter(team=current.team).exclude(window_until=None)
        if used.exclude(outcome="").exists():  # so that later extra time does not undo this
            chosen = {"agent": earlier.agent}
            new = chosen | {"chosen_at": row.late_until}
            row.late_choices.update_or_create(
                team=current.team, is_for_extra_time=False, defaults=chosen, create_defaults=new
            )
        _decline_existing_code(row, current)
        event = record(tournament=row, actor=actor, action=Action.LATE_ENTRY, sentence=message)
        update_totals(row)  # before any notification, as the lock order requires
        notification = Notification(f"event-{event.pk}", row.name, message, "my-team/", "My team")
        notify_teams(row.course_id, {current.team_id: notification})


def _decline_existing_code(tournament: Tournament, entry: Entry) -> None:
    """Choose the entry's submission for extra time, so that only a future upload can replace it."""
    newest = entry.team.agents.latest("version").version
    fields = {"agent": entry.agent, "chosen_at": timezone.now(), "last_declined": newest}
    tournament.late_choices.update_or_create(
        team=entry.team, is_for_extra_time=True, defaults=fields
    )


def _swap(tournament: Tournament, entry: Entry, earlier: ReplacedSubmission) -> str:
    """Restore the submission `earlier` and return a message. Only missing pairings are played."""
    displaced = entry.agent.version
    _set_aside(entry, _submission_of(entry))
    entry.jobs_as_first.filter(first_replaced=earlier).update(first_replaced=None)
    entry.jobs_as_second.filter(second_replaced=earlier).update(second_replaced=None)
    entry.agent, entry.secret, entry.image = earlier.agent, earlier.secret, earlier.image
    entry.save(update_fields=["agent", "secret", "image"])
    earlier.delete()
    if Pairer(tournament).next_step().pairings:
        controls.reopen(tournament, pair=True)
    restored = f" has v{entry.agent.version} and its results again, instead of v{displaced}."
    return mention(entry.team) + restored


def _submission_of(entry: Entry) -> dict[str, Any]:
    return {"agent_id": entry.agent_id, "secret": entry.secret, "image": entry.image}


def _set_aside(entry: Entry, submission: dict[str, Any]) -> None:
    """Store `submission` as a `ReplacedSubmission`, and link the entry's current jobs to it."""
    # The new row locks its submission, so the jobs and the team must be locked first.
    lock_rows(entry_controls.jobs_of(entry))
    lock_rows(Team.objects.filter(pk=entry.team_id))
    replaced = entry.replaced.create(**submission)
    entry.jobs_as_first.filter(first_replaced=None).update(first_replaced=replaced)
    entry.jobs_as_second.filter(second_replaced=None).update(second_replaced=replaced)


def smallest_group(entries: Iterable[Entry]) -> int:
    """Return the number of the group that a late team joins, or 0 if there are no groups."""
    sizes = Counter(entry.group for entry in entries if entry.group)
    return min(sorted(sizes), key=sizes.__getitem__, default=0)
