"""A team's choice to replace its entry in a late window, which it can undo until the end."""

from __future__ import annotations

from datetime import datetime

from tournament.core.errors import Refusal
from tournament.core.sentences import mention
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.selectors import lock_team
from tournament.domain.tournaments import deadlines, late_window
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.entrants import entrant_with
from tournament.domain.tournaments.late_rate import rate_sentence
from tournament.domain.tournaments.lateness import first_upload
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.submissions import window_use
from tournament.pipeline.submissions.uploads_during_start import submitting
from tournament.results.notices.services import Notification, notify_teams


def choose(*, agent: Agent, slug: str, user: User) -> None:
    """Let `agent` play in the tournament with this slug when its late window ends.

    Later uploads do not change the choice. Raises Refusal unless the team can use the window now.
    """
    with submitting(agent.team) as arrival:
        lock_team(agent.team_id)
        store_choice(agent, slug, user, arrival)


def store_choice(agent: Agent, slug: str, user: User | None, arrival: datetime) -> None:
    """Do the work of `choose` inside `submitting`, which holds the tournament's lock."""
    offer = _offer(agent.team, slug, arrival)
    tournament, kept = offer.tournament, offer.kept.expected
    if kept and agent.team.agents.filter(pk=kept.pk, sha256=agent.sha256).exists():
        return _withdraw(offer, user)
    entrant = entrant_with(tournament, agent, offer.kept)
    if entrant.other and not entrant.is_awaited:
        raise Refusal(f"This submission cannot play in {tournament}: {entrant.explanation}.")
    if offer.choice and offer.choice.agent == agent:
        return None
    fields = {"agent": agent, "chosen_at": arrival}
    tournament.late_choices.update_or_create(team=agent.team, defaults=fields)
    window_use.update(tournament, agent.team_id)
    instead = f" instead of v{kept.version}" if kept else ""
    text = f" chose v{agent.version} for the late window{instead}. {rate_sentence(tournament)}"
    return _announce(offer, text, user)


def withdraw(*, team: Team, slug: str, user: User) -> None:
    """Let the team keep the entry that it had. Raises Refusal once the window has ended."""
    with submitting(team) as arrival:
        lock_team(team.pk)
        _withdraw(_offer(team, slug, arrival), user)


def _withdraw(offer: late_window.Offer, user: User | None) -> None:
    tournament, team, kept = offer.tournament, offer.kept.team, offer.kept.expected
    if kept is None:
        raise Refusal(f"Your team has no earlier entry in {tournament} to keep.")
    if offer.choice is None:
        return
    own, agent = tournament.extensions.filter(team=team).first(), team.agents.get(pk=kept.pk)
    if late_window.is_in_window(tournament, own, first_upload(agent)):
        # For example, a slow request began in time, but the choice has been carried out since.
        raise Refusal(f"v{kept.version} has already entered {tournament}. Ask your instructor.")
    offer.choice.delete()
    window_use.update(tournament, team.pk)
    if offer.kept.has_entered:  # so the team's own extra time must not enter anything again
        tournament.extensions.filter(team=team).update(outcome="The team kept its entry.")
    _announce(offer, f" keeps v{kept.version}, and does not use the late window.", user)


def _offer(team: Team, slug: str, arrival: datetime) -> late_window.Offer:
    usable = Tournament.objects.filter(course=team.course_id, course__archived_at=None)
    tournament = usable.filter(slug=slug).exclude(late_until=None).first()
    if tournament is None or tournament.late_until is None:
        raise Refusal("Nothing was changed, because that tournament has no late window.")
    if offer := late_window.offer_to(team.pk, tournament, arrival):
        return offer
    ended = deadlines.format_moment(tournament.late_until, tournament.course.zone)
    why = (
        "is not open for your team"
        if deadlines.is_open(tournament.late_until)
        else f"ended on {ended}"
    )
    raise Refusal(f"Nothing was changed, because the late window of {tournament} {why}.")


def _announce(offer: late_window.Offer, text: str, user: User | None) -> None:
    tournament, team = offer.tournament, offer.kept.team
    message = mention(team) + text
    event = record(tournament=tournament, actor=user, action=Action.EXTEND, sentence=message)
    notification = Notification(
        f"event-{event.pk}", tournament.name, message, "my-team/", "My team"
    )
    notify_teams(tournament.course_id, {team.pk: notification})
