"""A team chooses which of its versions plays."""

from __future__ import annotations

from tournament.accounts.models import User
from tournament.agents.selectors import lock_team
from tournament.ratings import asking
from tournament.tournaments.planning.in_flight import submitting

from ..models import Agent, Choice
from ..refusals import Refusal
from ..selectors import latest_ready_agent
from ..states import AgentState


def choose(*, agent: Agent, user: User) -> None:
    """Lets `agent` play from now on; choosing the newest ready version ends all choice.

    Tournaments that have begun, or whose submissions are closed, keep their versions. Raises
    Refusal.
    """
    if agent.state != AgentState.READY:
        raise Refusal(
            f"v{agent.version} cannot be made active because it has not passed its check."
        )
    with submitting(agent.team) as arrival:
        team = lock_team(agent.team_id)
        is_newest = latest_ready_agent(team) == agent
        Choice.objects.create(
            team=team, agent=None if is_newest else agent, chosen_by=user, chosen_at=arrival
        )
        asking.after_lineup(agent)
