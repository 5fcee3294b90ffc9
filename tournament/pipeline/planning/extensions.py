"""Deadline extensions for single teams, and entering late submissions into a started tournament.

An extension never delays a tournament, which starts on time with the team's current submission.
When the extension ends, `late_entry` enters the submission that `late_window.entrant_of` chooses.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import UTC, datetime, tzinfo
from functools import partial

from django.db import transaction
from django.db.models import Exists, Max, OuterRef, Q, QuerySet
from django.utils import timezone

from tournament.core.database.transactions import retried
from tournament.core.errors import EditConflict, Refusal
from tournament.core.sandbox_backends import missing_numpy, request_numpy
from tournament.core.sentences import (
    mention,
    private_reason,
    without_reasons,
)
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.enrolment import lock
from tournament.domain.tournaments import deadlines, late_window
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import MAX_MESSAGE_LENGTH, record
from tournament.domain.tournaments.deadline_rule import end_of, hours_after
from tournament.domain.tournaments.entrants import (
    NotPlayingReason,
    agents_of,
    entrants_of,
)
from tournament.domain.tournaments.extra_time import accommodations_by_team
from tournament.domain.tournaments.models import GRANTED, Backend, Entry, Extension, Tournament
from tournament.domain.tournaments.states import ENTERED, STARTED_STATES, TournamentState
from tournament.pipeline import controls
from tournament.pipeline.controls import Actor
from tournament.pipeline.planning import late_entry
from tournament.pipeline.planning.job_creation import add_jobs
from tournament.pipeline.planning.pinned_versions import pins_for
from tournament.pipeline.submissions import fitness, uploads_during_start, window_use
from tournament.pipeline.submissions.checks import HAD_NUMPY
from tournament.results.notices.services import Notification, notify_teams

_APPROVAL = " To approve it, select Add team on the Teams and extra time tab."


@dataclass(frozen=True)
class Outcome:
    """The result of granting an extension, or of entering the team's submission after it."""

    message: str
    is_refused: bool = False  # the team's submission could not enter the tournament


def extend(
    *,
    tournament: Tournament,
    team: Team,
    reason: str,
    actor: Actor,
    hours: int | None = None,
    until: datetime | None = None,
    is_penalised: bool = False,
    counts_for_all: bool = False,
    replaces: str | None = None,
) -> Outcome:
    """Extend a team's submission deadline by `hours`, or to `until`, or else to the current time.

    `hours` follow the tournament's deadline if it moves, whereas `until` stays. With
    `counts_for_all`, the team's new results also count for its opponents, as a baseline's always
    do. `replaces` is the `version_of` value that the caller saw, to detect concurrent edits.

    If the new deadline has passed and the tournament has started, try to enter the team's
    submission at once. In a knockout with public results, an extension also permits changing the
    bracket. Raise Refusal if the extension is not allowed.
    """
    now = timezone.now()
    with transaction.atomic():
        row = _lock(tournament)
        zone, closes = row.course.zone, deadlines.common_deadline(row)
        is_immediate = not (hours or until)
        until = hours_after(closes, hours, zone) if hours and closes else until or now
        _validate_extension(row, team, until)
        extension = row.extensions.filter(team=team).first() or Extension(tournament=row, team=team)
        previous = extension.one_off_until if extension.pk else None
        check_version(team, previous, replaces, zone)
        ends = deadlines.format_moment(until, zone)
        if previous and previous > until and not extension.outcome:
            ends += f" instead of {deadlines.format_moment(previous, zone)}"
        has_ended = extension.outcome or (previous and not deadlines.is_open(previous))
        if previous and previous < until and has_ended and not extension.is_penalised:
            extension.excused_until, extension.excused_hours = previous, extension.hours
        _review_choice(extension, until, is_immediate=is_immediate)
        extension.set_deadlines(until, extension.accommodated_until)
        extension.may_change_bracket = late_window.has_public_bracket(row)
        extension.hours, extension.is_on_time = hours, False
        extension.reason, extension.outcome, extension.is_penalised = reason, "", is_penalised
        extension.counts_for_all = counts_for_all or team.is_baseline
        extension.is_waived = extension.is_waived and not is_penalised
        extension.save()
        window_use.update(row, team.pk)
        extension.refresh_from_db()
        if extension.until > until:
            ends = deadlines.format_moment(extension.until, zone)
        penalty = deadlines.penalty_note(row, deadlines.deadline_of(extension).free_until)
        effect = "" if is_immediate else _effect(extension, now)
        message = granted_message(team, ends, reason, penalty + effect)
        _announce(extension, Action.EXTEND, message, actor)
    is_over = extension.until <= now
    enters_now = row.started_at and (is_over or (is_immediate and not extension.window_until))
    enter = partial(settle, extension, ends=is_over)
    return (retried(enter) if enters_now else None) or Outcome(message)


def _review_choice(extension: Extension, until: datetime, *, is_immediate: bool) -> None:
    """Update the team's choice of submission (`LateChoice`) before its extra time changes.

    If staff enter the team at once, the choice is deleted. If expired extra time is renewed, the
    choice stops applying to submissions uploaded after the expiry, so those can enter.
    """
    team, ended = extension.team, extension.own_until if extension.pk else None
    choice = extension.tournament.late_choices.filter(team=team, is_for_extra_time=True)
    if is_immediate:
        choice.delete()
    elif ended and ended < until and not deadlines.is_open(ended):
        declined = team.agents.filter(uploaded_at__lte=end_of(ended)).aggregate(last=Max("version"))
        choice.filter(last_declined=None).update(last_declined=declined["last"] or 0)


def _effect(extension: Extension, now: datetime) -> str:
    """Return a sentence such as " v4 will replace v3, …" if the entry will change, or ""."""
    if extension.until <= now or not extension.tournament.started_at:
        return ""
    kept, playing, _ = late_window.options_of(extension.tournament, extension.team_id, extension)
    if not (kept.version and playing.version) or kept.version == playing.version:
        return ""
    return f" v{playing.version} will replace v{kept.version}, unless the team keeps its entry."


def version_of(until: datetime | None) -> str:
    """Return a token for a one-off extension that ends at `until`, to detect concurrent edits."""
    return until.astimezone(UTC).isoformat() if until else "none"


def check_version(team: Team, until: datetime | None, seen: str | None, zone: tzinfo) -> None:
    """Raise EditConflict if the team's extra time has changed since the form was opened.

    `until` is the extra time's current end, and `seen` is the form's `version_of` token.
    """
    if seen and seen != version_of(until):
        now = f"extra time until {deadlines.format_moment(until, zone)}" if until else "none"
        raise EditConflict(
            f"Nothing was saved, because the extra time of {team} has changed since you opened"
            f" this page. It now has {now}. To replace that, submit the form again."
        )


def granted_message(team: Team, ends: str, reason: str, penalty: str) -> str:
    granted = mention(team) + f" has extra time until {ends}.{penalty}"
    return granted + private_reason(f" Reason: {reason}", team)


@transaction.atomic
def revoke(*, extension: Extension, actor: Actor) -> None:
    """Revoke a team's deadline extension. An accommodation and the late window remain.

    Raise Refusal if it has already ended and been processed by `settle`.
    """
    tournament = _lock(extension.tournament)
    row = tournament.extensions.filter(pk=extension.pk, outcome="").first()
    if row is None:
        raise Refusal("This extra time has already ended, so it cannot be revoked.")
    if not row.is_personal:
        raise Refusal("The late window applies to every team, so it cannot be revoked for one.")
    if row.granted_until:
        row.set_deadlines(None, row.accommodated_until)
        row.save()
    elif row.accommodated_until and row.team_id in accommodations_by_team(tournament.course_id):
        raise Refusal("This extra time applies to every deadline. Revoke that row instead.")
    else:
        row.delete()
    window_use.update(tournament, row.team_id)
    # The common deadline may apply to the team again, so a reminder may be due.
    Tournament.objects.filter(pk=tournament.pk).update(reminded_of=None)
    _announce(
        row, Action.EXTEND, "The extra time for " + mention(row.team) + " was revoked.", actor
    )


@transaction.atomic
def set_penalty(*, extension: Extension, applies: bool, actor: Actor) -> None:
    """Apply or waive the penalty of a one-off extension or late window, even after its end."""
    tournament = _lock(extension.tournament)
    row = tournament.extensions.filter(pk=extension.pk)
    in_window = row.exclude(window_until=None)
    if not (
        in_window.update(is_waived=not applies) or row.filter(GRANTED).update(is_penalised=applies)
    ):
        raise Refusal("This extra time was revoked, or applies to every deadline.")
    message = f"The late penalty {'applies' if applies else 'was waived'} for "
    message += mention(extension.team)
    if free := deadlines.deadline_of(row.get()).free_until:
        message += f" after {deadlines.format_moment(free, tournament.course.zone)}"
    _announce(extension, Action.PENALTY, message + ".", actor)


def _lock(tournament: Tournament) -> Tournament:
    lock(tournament.course_id)
    return Tournament.objects.select_for_update().get(pk=tournament.pk)


def unsettled_extensions() -> QuerySet[Extension]:
    """Return the expired deadline extensions that `settle` has not processed yet.

    Only extensions in started tournaments are included, and only if they need not wait for pairing.
    """
    over = deadlines.earliest_open() - deadlines.GRACE
    waiting = Extension.objects.filter(_may_enter(), outcome="", until__lt=over)
    return waiting.filter(
        tournament__state__in=STARTED_STATES, tournament__course__archived_at=None
    )


def _may_enter() -> Q:
    """Return a filter for the extensions that need not wait for later rounds to be paired.

    A one-sided entry waits until the regular schedule is complete, so that it cannot influence who
    plays whom. An earlier one-sided entry proves that the schedule is complete.
    """
    one_sided = Entry.objects.filter(tournament=OuterRef("tournament"), one_sided=True)
    for_all = Q(counts_for_all=True, window_until=None)
    return for_all | Q(tournament__unpaired=0) | Q(Exists(one_sided))


def settle(extension: Extension, *, ends: bool = True) -> Outcome | None:
    """Process an extension by entering the team's submission. Return None if it is too early.

    With `ends=False`, the extension stays open, but no longer permits changing a knockout's public
    bracket.
    """
    seen = _inputs(extension, extension.tournament)
    entrant = late_window.entrant_of(extension.tournament, extension.team_id, extension)
    agent = next(iter(agents_of([entrant])), None)
    lacks_numpy = agent is not None and lacks_numpy_for(extension.tournament, agent)
    if lacks_numpy and missing_numpy():
        request_numpy()
        return None
    if entrant.is_awaited or (agent and fitness.awaits_recheck(extension.tournament, agent)):
        return None
    with controls.locked_tournament(extension.tournament) as row:
        same = row.extensions.filter(pk=extension.pk, until=extension.until, outcome="")
        current = same.filter(_may_enter()).first()
        if current is None or row.state not in STARTED_STATES:
            return None
        if _inputs(extension, row) != seen:
            return None
        refused = False
        choice_failed = entrant.reason == NotPlayingReason.PUBLIC_BRACKET or bool(
            current.window_until and entrant.other and entrant.has_entered
        )
        is_unused = (
            agent is None
            or (row.is_knockout and not row.entries.filter(team=agent.team_id).exists())
            or row.entries.filter(team=agent.team_id, agent__sha256=agent.sha256).exists()
        )
        try:
            if agent is None or choice_failed:
                raise Refusal(f"{entrant.explanation}.")
            image = pins_for(row.backend, [agent], row.library).image if lacks_numpy else ""
            outcome = _enter(row, current, agent, image)
        except Refusal as refusal:
            outcome = mention(entrant.team) + f" could not enter: {refusal}"
            refused = True
        changes = {"outcome": outcome[:MAX_MESSAGE_LENGTH]} if ends else {}
        same.update(may_change_bracket=ends and current.may_change_bracket, **changes)
        if is_unused and not (current.one_off_until or choice_failed):
            # Nobody asked for this extra time, so it is not worth a message if it changes nothing.
            return Outcome(outcome, refused)
        key = _announce(extension, Action.LATE_ENTRY, outcome, None)
        if refused:
            advice = _APPROVAL * (entrant.reason == NotPlayingReason.PUBLIC_BRACKET)
            uploads_during_start.notify_instructors(row, key, outcome + advice)
    if row.unpaired:
        retried(partial(add_jobs, row))
    return Outcome(outcome, refused)


def _inputs(extension: Extension, tournament: Tournament) -> tuple[object, ...]:
    """Return the data that `settle` reads before locking, so it can detect a concurrent change."""
    team, end = extension.team_id, end_of(extension.until)
    choices = tournament.late_choices.filter(team=team).order_by("pk")
    return (
        uploads_during_start.stored_count(tournament.course_id, end, team=team),
        list(choices.values_list("agent", "chosen_at", "last_declined")),
        late_window.has_public_bracket(tournament),
    )


def _enter(tournament: Tournament, extension: Extension, agent: Agent, image: str) -> str:
    """Enter `agent` through the extension, and return a message about the effect.

    If it was uploaded in the late window, its results never count for its opponents.
    """
    if extension.window_until is None:
        terms = {"on_time": extension.is_on_time, "counts_for_all": extension.counts_for_all}
        return late_entry.enter(tournament, agent, image, **terms)
    entry = tournament.entries.filter(team=agent.team_id).first()
    if entry and entry.agent.sha256 == agent.sha256:
        # Otherwise a student could join a team that was on time, and get its grade for nothing.
        agent = entry.agent
    elif not (entry or late_window.eligible_teams(tournament).filter(pk=agent.team_id).exists()):
        raise Refusal("it has no member who is not already in this tournament.")
    return late_entry.enter(tournament, agent, image, on_time=False, counts_for_all=False)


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
    is_fixed = tournament.is_knockout and tournament.started_at
    if is_fixed and not tournament.entries.filter(team=team).exists():
        raise Refusal(f"{team} is not in the bracket, which was fixed at the start.")
    if not tournament.started_at and not entrants_of(tournament, team):
        raise Refusal(f"{team} is not in this tournament. Edit the draft to add the team first.")


def _announce(extension: Extension, action: Action, message: str, actor: Actor) -> str:
    """Log `message`, send it to the extension's team, and return the notification's key."""
    tournament = extension.tournament
    event = record(tournament=tournament, actor=actor, action=action, sentence=message)
    notification = Notification(
        f"event-{event.pk}", tournament.name, without_reasons(message), "my-team/", "My team"
    )
    notify_teams(tournament.course_id, {extension.team_id: notification})
    return notification.key


def lacks_numpy_for(tournament: Tournament, agent: Agent) -> bool:
    """Return True if a late submission needs numpy but none of the original submissions did.

    The tournament's runtime image may then lack numpy.
    """
    users = Agent.objects.filter(**{f"check_row__report__{HAD_NUMPY}": True})
    if tournament.backend != Backend.WASM or not users.filter(pk=agent.pk).exists():
        return False
    at_start = tournament.entries.filter(ENTERED, secret="")
    return not users.filter(pk__in=at_start.values("agent")).exists()
