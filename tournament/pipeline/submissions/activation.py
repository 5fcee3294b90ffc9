"""A team chooses which of its versions plays."""

from __future__ import annotations

from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Choice
from tournament.domain.agents.selectors import latest_ready_agent, lock_team
from tournament.domain.agents.states import AgentState
from tournament.pipeline.submissions.in_flight import submitting
from tournament.results.ratings import queue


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
        queue.after_lineup(agent)
