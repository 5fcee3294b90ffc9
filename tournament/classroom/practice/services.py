"""Requesting and stopping practice matches, and a team's settings for them."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from typing import Any

from django.db import transaction

from pacman_engine.layout import Layout
from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.core.sandbox_backends import backend_status
from tournament.domain.agents.models import Agent, Team
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.models import Backend
from tournament.domain.tournaments.transitions import move_all
from tournament.pipeline.planning.pinned_versions import pins_for

from .models import Practice, PracticeState
from .opponents import Opponent
from .selectors import quota_of

_OPEN = [PracticeState.WAITING]


@transaction.atomic
def practise(
    *, agent: Agent, opponent: Opponent, boards: Sequence[Layout], publishes: bool = False
) -> Practice:
    """Queue two practice matches per layout, so that `agent` plays once as red and once as blue.

    Raises Refusal if the opponent does not allow practice, the team has too little practice quota
    left, or the sandbox is unavailable.
    """
    other, planned = opponent.agent, 2 * len(boards)
    partner = other.team if other and not (other.published or other.team.is_baseline) else None
    lock_rows(Team.objects.filter(pk__in=[agent.team_id, *([partner.pk] if partner else [])]))
    if partner and not Team.objects.filter(pk=partner.pk, allows_practice=True).exists():
        raise Refusal(f"{partner} does not allow other teams to practise against it.")
    if why := quota_of(agent.team).practice_blocker(planned):
        raise Refusal(why)
    fields = {"planned": planned, "partner": partner, "team_publishes": publishes}
    return _create_practice(agent, [opponent], boards, **fields)


@transaction.atomic
def compare(
    *, old: Agent, new: Agent, opponents: Sequence[Opponent], boards: Sequence[Layout]
) -> Practice:
    """Queue practice matches that compare two of a team's submissions.

    Matches are played until the results are conclusive or the course's match limit is reached.
    Raises Refusal if the team has no comparison left in its quota, or the sandbox is unavailable.
    """
    lock_rows(Team.objects.filter(pk=new.team_id))
    if why := quota_of(new.team).comparison_blocker():
        raise Refusal(why)
    return _create_practice(
        new, opponents, boards, old=old, planned=new.team.course.comparison_matches // 2 * 2
    )


def _create_practice(
    agent: Agent, opponents: Sequence[Opponent], boards: Sequence[Layout], **fields: Any
) -> Practice:
    if missing := backend_status(Backend.WASM).missing:
        raise Refusal(f"Practice needs the sandbox, which is not available. {missing}")
    agents = [agent, fields.get("old"), *(one.agent for one in opponents)]
    game = game_of(agent.team.course_id)
    return Practice.objects.create(
        team=agent.team,
        agent=agent,
        opponents=[one.key for one in opponents],
        boards=[[board.name, board.text] for board in boards],
        conditions=game.document(),
        seed=secrets.token_hex(4),
        image=pins_for(Backend.WASM, [one for one in agents if one], game.library).image,
        **fields,
    )


def end(*, practice: Practice, state: PracticeState, why: str) -> None:
    """End a practice request early unless it has ended, keeping the matches played so far."""
    move_all(Practice.objects.filter(pk=practice.pk), _OPEN, state, outcome=why[:300])


@transaction.atomic
def allow(*, team: Team, allowed: bool) -> None:
    """Set whether other teams may practise against `team`. False cancels their open requests."""
    Team.objects.filter(pk=team.pk).update(allows_practice=allowed)
    if not allowed:
        why = "Stopped because the other team no longer allows practice."
        move_all(Practice.objects.filter(partner=team), _OPEN, PracticeState.CANCELLED, outcome=why)


def publish(*, practice: Practice, team: Team, wanted: bool) -> None:
    """Record whether `team`, either side of a practice request, agrees to publish its matches."""
    field = "team_publishes" if team.pk == practice.team_id else "partner_publishes"
    Practice.objects.filter(pk=practice.pk).update(**{field: wanted})
