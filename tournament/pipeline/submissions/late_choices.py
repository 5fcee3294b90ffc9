"""A team's choice to keep or replace its entry in a late window or in its extra time.

The team can undo a choice until that time ends. `late_window.py` has the rule.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.core.sentences import mention
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.selectors import lock_team
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments import deadlines, late_window
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.deadline_rule import latest
from tournament.domain.tournaments.entrants import (
    NotPlayingReason,
    entrant_after_extension,
    entrant_with,
)
from tournament.domain.tournaments.late_rate import rate_sentence
from tournament.domain.tournaments.late_window import Offer
from tournament.domain.tournaments.lateness import first_upload
from tournament.domain.tournaments.models import LateChoice, Tournament
from tournament.pipeline.submissions import window_use
from tournament.pipeline.submissions.uploads_during_start import submitting
from tournament.results.notices.services import Notification, notify_teams


def choose(*, agent: Agent, slug: str, user: User) -> None:
    """Choose `agent` as the team's late entry in the tournament with this slug.

    `agent` enters when the team's time ends, despite later uploads. In extra time, choosing the
    active submission just undoes an earlier choice. Raises Refusal if the entry cannot change now.
    """
    with submitting(agent.team) as arrival:
        lock_team(agent.team_id)
        store_choice(agent, slug, user, arrival)


def store_choice(agent: Agent, slug: str, user: User | None, arrival: datetime) -> None:
    """Choose `agent` as the team's late entry in the tournament `slug`, as `choose` does.

    Call this inside `submitting`, which holds the tournament's lock.
    """
    offer = _offer(agent.team, slug, arrival)
    tournament, kept = offer.tournament, offer.kept.expected
    if late_window.is_same_code(offer.kept, agent):
        return _withdraw(offer, user, arrival)
    if offer.needs_approval:
        raise Refusal(f"v{agent.version} {NotPlayingReason.PUBLIC_BRACKET}.")
    entrant = entrant_with(tournament, agent, offer.kept)
    if entrant.other and not entrant.is_awaited:
        raise Refusal(f"This submission cannot play in {tournament}: {entrant.explanation}.")
    if offer.is_extra_time and _active_version(offer) == agent.version:
        if not _restore_default(offer, agent, arrival):
            return None
    elif not _store(offer, agent, arrival):
        return None
    instead = f" instead of v{kept.version}" if kept else ""
    price = f" {rate_sentence(tournament)}" if offer.deadline.free_until else ""
    return _announce(offer, f" chose v{agent.version}{instead}.{price}", user)


def _active_version(offer: Offer) -> int:
    until = offer.deadline.closes
    return entrant_after_extension(offer.tournament, offer.kept.team.pk, until).version


def _restore_default(offer: Offer, active: Agent, arrival: datetime) -> bool:
    """Undo the team's choice, so that its `active` submission enters. Return False if unchanged.

    If `active` has not passed its check yet, it becomes the team's choice. Otherwise a failed check
    would let in the code that the team declined.
    """
    if offer.choice is None:
        return False
    if active.state != AgentState.READY:
        return _store(offer, active, arrival, last_declined=active.version)
    offer.choice.delete()
    return True


def _store(offer: Offer, agent: Agent, arrival: datetime, last_declined: int | None = None) -> bool:
    """Store `agent` as the team's late entry. Return False if that choice was already stored."""
    if offer.choice and (offer.choice.agent, offer.choice.last_declined) == (agent, last_declined):
        return False
    fields = {"agent": agent, "chosen_at": arrival, "last_declined": last_declined}
    offer.tournament.late_choices.update_or_create(
        team=agent.team, is_for_extra_time=offer.is_extra_time, defaults=fields
    )
    window_use.update(offer.tournament, agent.team_id)
    return True


def keep_playing(team: Team, slugs: Sequence[str], user: User | None, arrival: datetime) -> None:
    """Stop new code from replacing the submissions that would now play in these tournaments.

    Call this in `submitting`, before the change. Tournaments closed to new code are skipped.
    """
    if not slugs:
        return
    lock_rows(team.agents.all())  # choices refer to them, and must do so before any user is locked
    for offer in late_window.open_offers(team, arrival):
        if offer.tournament.slug in slugs and offer.takes_uploads and offer.playing.expected:
            _keep(offer, offer.playing.version, user, arrival)


def keep_out(*, agent: Agent, user: User) -> None:
    """Withdraw `agent` from every tournament in which it would replace the team's earlier entry."""
    with submitting(agent.team) as arrival:
        lock_team(agent.team_id)
        lock_rows(agent.team.agents.all())
        for offer in late_window.open_offers(agent.team, arrival):
            if offer.kept.expected and offer.playing.version == agent.version:
                _withdraw(offer, user, arrival)


def _keep(offer: Offer, version: int, user: User | None, arrival: datetime) -> None:
    if _store(offer, offer.kept.team.agents.get(version=version), arrival):
        _announce(offer, f" keeps v{version}. New code does not replace it.", user)


def admit_activation(team: Team, arrival: datetime) -> None:
    """After an activation, delete the team's choices that last only until new code arrives."""
    if LateChoice.objects.filter(team=team).exclude(last_declined=None).exists():
        for offer in late_window.open_offers(team, arrival):
            if offer.is_extra_time and offer.takes_uploads:
                offer.tournament.late_choices.filter(team=team, is_for_extra_time=True).delete()


def withdraw(*, team: Team, slug: str, user: User) -> None:
    """Keep the team's earlier entry instead of late code. Raises Refusal once its time is up."""
    with submitting(team) as arrival:
        lock_team(team.pk)
        _withdraw(_offer(team, slug, arrival), user, arrival)


def _withdraw(offer: Offer, user: User | None, arrival: datetime) -> None:
    tournament, team, kept = offer.tournament, offer.kept.team, offer.kept.expected
    if kept is None:
        raise Refusal(f"Your team has no earlier entry in {tournament} to keep.")
    if offer.is_extra_time:
        return _keep(offer, kept.version, user, arrival)
    if offer.choice is None:
        return None
    own, agent = tournament.extensions.filter(team=team).first(), team.agents.get(pk=kept.pk)
    if late_window.is_in_window(tournament, own, first_upload(agent)):
        # For example, a slow request began in time, but the choice has been carried out since.
        raise Refusal(f"v{kept.version} has already entered {tournament}. Ask your instructor.")
    offer.choice.delete()
    window_use.update(tournament, team.pk)
    if offer.kept.has_entered:  # so the team's own extra time must not enter anything again
        tournament.extensions.filter(team=team).update(outcome="The team kept its entry.")
    return _announce(offer, f" keeps v{kept.version}, and does not use the late window.", user)


def _offer(team: Team, slug: str, arrival: datetime) -> Offer:
    usable = Tournament.objects.filter(course=team.course_id, course__archived_at=None)
    tournament = usable.filter(slug=slug).first()
    if tournament and (offer := late_window.offer_to(team.pk, tournament, arrival)):
        return offer
    own = tournament.extensions.filter(team=team).first() if tournament else None
    until = latest(tournament.late_until, own.until if own else None) if tournament else None
    if tournament is None or until is None:
        raise Refusal("Nothing was changed, because that tournament has no late window.")
    kind = "the late window of" if until == tournament.late_until else "the extra time for"
    ended = deadlines.format_moment(until, tournament.course.zone)
    why = "is not open for your team" if deadlines.is_open(until) else f"ended on {ended}"
    raise Refusal(f"Nothing was changed, because {kind} {tournament} {why}.")


def _announce(offer: Offer, text: str, user: User | None) -> None:
    tournament, team = offer.tournament, offer.kept.team
    message = mention(team) + text
    event = record(tournament=tournament, actor=user, action=Action.EXTEND, sentence=message)
    notification = Notification(
        f"event-{event.pk}", tournament.name, message, "my-team/", "My team"
    )
    notify_teams(tournament.course_id, {team.pk: notification})
