"""Deadline extensions for single teams, and entering late submissions into a started tournament.

An extension never delays a tournament, which starts on time with the team's current submission. If
the team has a different active submission when the extension ends, the new submission replaces the
old one and the team's jobs are played again. Jobs between other teams are not replayed.
"""

from __future__ import annotations

import secrets
from collections import Counter
from dataclasses import dataclass
from datetime import datetime

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from tournament.core.errors import Refusal
from tournament.core.sandbox_backends import missing_numpy, request_numpy
from tournament.domain.agents.models import Agent, Team
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.audit import MAX_MESSAGE_LENGTH, record
from tournament.domain.tournaments.entrants import agents_of, entrant_after_extension, entrants_of
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Backend, Entry, Extension, Tournament
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState
from tournament.pipeline import controls
from tournament.pipeline.blockers import blocking_reason
from tournament.pipeline.controls import Actor
from tournament.pipeline.job_specs import layouts_of, spec_of
from tournament.pipeline.planning.job_creation import add_jobs
from tournament.pipeline.planning.pinned_versions import pins_for
from tournament.pipeline.planning.start import record_participants
from tournament.pipeline.submissions import uploads_during_start
from tournament.pipeline.submissions.checks import HAD_NUMPY
from tournament.results.notices.services import Notification, notify_teams


@dataclass(frozen=True)
class Outcome:
    """The result of granting a deadline extension, or of entering the team's submission after the
    extension.
    """

    message: str
    is_refused: bool = False  # the team's submission could not enter the tournament


def extend(
    *, tournament: Tournament, team: Team, until: datetime | None, reason: str, actor: Actor
) -> Outcome:
    """Extend a team's submission deadline to `until`, or to the current time if `until` is None.

    If that time has already passed and the tournament has started, try to enter the team's
    submission immediately. Raise Refusal if the extension is not allowed.
    """
    now = timezone.now()
    until = until or now
    with transaction.atomic():
        row = Tournament.objects.select_for_update().get(pk=tournament.pk)
        _validate_extension(row, team, until)
        given = {"until": until, "reason": reason, "outcome": ""}
        longer = row.extensions.filter(team=team, outcome="", until__gt=until).first()
        extension, _ = row.extensions.update_or_create(team=team, defaults=given)
        ends = deadlines.format_moment(until, row.course.zone)
        if longer:
            ends += f" instead of {deadlines.format_moment(longer.until, row.course.zone)}"
        # `privacy.deletion` finds these log entries by their first words.
        message = f"{team} has an extension until {ends}. Reason: {reason}"
        _announce(extension, "extend", message, actor)
    return (settle(extension) if row.started_at and until <= now else None) or Outcome(message)


@transaction.atomic
def revoke(*, extension: Extension, actor: Actor) -> None:
    """Revoke a team's deadline extension.

    Raise Refusal if it has already ended and been processed by `settle`.
    """
    # The common deadline applies to the team again, so a reminder may be due.
    Tournament.objects.filter(pk=extension.tournament_id).update(reminded_of=None)
    if not Extension.objects.filter(pk=extension.pk, outcome="").delete()[0]:
        raise Refusal("This extension has already ended, so it cannot be revoked.")
    _announce(extension, "extend", f"The extension for {extension.team} was revoked.", actor)


def unsettled_extensions() -> QuerySet[Extension]:
    """Return the expired deadline extensions that `settle` has not processed yet.

    Only extensions in started tournaments are included.
    """
    over = deadlines.earliest_open() - deadlines.GRACE
    waiting = Extension.objects.filter(outcome="", until__lt=over)
    return waiting.filter(
        tournament__state__in=STARTED_STATES, tournament__course__archived_at=None
    )


def settle(extension: Extension) -> Outcome | None:
    """Enter the team's active submission into the tournament after its deadline extension has
    ended.

    Return None if that cannot be done yet.
    """
    stored = (extension.tournament.course_id, deadlines.end_of(extension.until))
    seen = uploads_during_start.stored_count(*stored, team=extension.team_id)
    entrant = entrant_after_extension(extension)
    agent = next(iter(agents_of([entrant])), None)
    lacks_numpy = agent is not None and _lacks_numpy(extension.tournament, agent)
    if lacks_numpy and missing_numpy():
        request_numpy()
        return None
    if entrant.is_awaited:
        return None
    with controls.locked_tournament(extension.tournament) as row:
        same = row.extensions.filter(pk=extension.pk, until=extension.until, outcome="")
        if not same.exists() or row.state not in STARTED_STATES:
            return None
        if uploads_during_start.stored_count(*stored, team=extension.team_id) != seen:
            return None
        refused = False
        try:
            if agent is None:
                raise Refusal(f"{entrant.explanation}.")
            image = pins_for(row.backend, [agent]).image if lacks_numpy else ""
            outcome = _enter(
                row, agent, image, on_time=extension.reason == uploads_during_start.REASON
            )
        except Refusal as refusal:
            outcome = f"{entrant.team} could not enter: {refusal}"[:MAX_MESSAGE_LENGTH]
            refused = True
        same.update(outcome=outcome)
        key = _announce(extension, "enter", outcome, None)
        if refused:
            uploads_during_start.notify_instructors(row, key, outcome)
    if row.unpaired:
        add_jobs(row)
    return Outcome(outcome, refused)


def _validate_extension(tournament: Tournament, team: Team, until: datetime) -> None:
    closes = deadlines.common_deadline(tournament)
    if tournament.state == TournamentState.CANCELLED:
        raise Refusal(f"{tournament} has been cancelled.")
    if closes is None:
        raise Refusal(
            "This draft has no deadline to extend. Every team can submit until you start the"
            " tournament."
        )
    if until < closes:
        deadline = deadlines.format_moment(closes, tournament.course.zone)
        raise Refusal(f"Choose a time after the tournament's deadline ({deadline}).")
    if not tournament.started_at and not entrants_of(tournament, team):
        raise Refusal(f"{team} is not in this tournament. Edit the draft to add the team first.")


def _announce(extension: Extension, action: str, message: str, actor: Actor) -> str:
    """Add `message` to the tournament's activity log and send it to the extension's team.

    Return the key that identifies the team's notification.
    """
    tournament = extension.tournament
    event = record(tournament=tournament, actor=actor, action=action, sentence=message)
    notification = Notification(
        f"event-{event.pk}", tournament.name, message, "my-team/", "My team"
    )
    notify_teams(tournament.course_id, {extension.team_id: notification})
    return notification.key


def _lacks_numpy(tournament: Tournament, agent: Agent) -> bool:
    """Return True if a late submission needs numpy but none of the tournament's original
    submissions did.

    The tournament's runtime image may then lack numpy.
    """
    users = Agent.objects.filter(**{f"check_row__report__{HAD_NUMPY}": True})
    if tournament.backend != Backend.WASM or not users.filter(pk=agent.pk).exists():
        return False
    return not users.filter(entries__tournament=tournament, entries__secret="").exists()


def _enter(tournament: Tournament, agent: Agent, image: str, *, on_time: bool) -> str:
    """Enter a submission into a started tournament and return a message about the effect.

    `image` is the runtime image for this submission, or "" to use the tournament's image. `on_time`
    means that the submission met the deadline but was still being received when the tournament
    started.

    Replacing a submission in a Swiss tournament normally deletes the team's pairings and gives its
    opponents free wins. With `on_time`, the same pairings are played again instead.

    Any Refusal is raised before anything is changed.
    """
    entries = {other.pk: other for other in tournament.entries.select_related("team", "agent")}
    existing = next((other for other in entries.values() if other.team_id == agent.team_id), None)
    if existing and existing.agent == agent:
        return (
            f"{agent.team} keeps v{agent.version} in this tournament, so its results are unchanged."
        )
    if existing and not existing.is_active:
        raise Refusal("the team was removed from the tournament.")
    entry = existing or Entry(tournament=tournament, team=agent.team, number=len(entries) + 1)
    entry.agent, entry.secret, entry.image = agent, secrets.token_hex(32), image
    layouts = layouts_of(tournament)
    if why := blocking_reason(spec_of(tournament, tournament.slug, entry, entry, layouts)):
        raise Refusal(why)
    controls.reopen(tournament, pair=True)
    if existing and tournament.system == System.SWISS and not (agent.team.is_baseline or on_time):
        controls.unpair(entry)  # its opponents were chosen for the old submission's strength
    elif existing:
        controls.requeue_all(
            entry,
            lambda job: spec_of(
                tournament, job.key, entries[job.first_id], entries[job.second_id], layouts
            ),
        )
    if existing:
        entry.save(update_fields=["agent", "secret", "image", "byes"])
        return f"{agent.team} entered v{agent.version}. The team's pairings will be played again."
    if not agent.team.is_baseline:
        sizes = Counter(other.group for other in entries.values() if other.group)
        entry.group = min(sizes, key=sizes.__getitem__, default=0)
    entry.save()
    record_participants([entry])
    return (
        f"{agent.team} joined the tournament with v{agent.version}. Only its own pairings will be"
        " played."
    )
