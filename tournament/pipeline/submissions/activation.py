"""Choosing a team's active submission, the one that plays in tournaments."""

from __future__ import annotations

from collections.abc import Sequence

from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Choice, Team
from tournament.domain.agents.selectors import latest_ready_agent, lock_team
from tournament.domain.agents.states import AgentState
from tournament.pipeline.submissions import late_choices
from tournament.pipeline.submissions.uploads_during_start import submitting
from tournament.results.ratings import queue


def choose(*, agent: Agent, user: User, late: Sequence[str] = (), keep: Sequence[str] = ()) -> None:
    """Make `agent` the team's active submission. Raise Refusal if it has not passed its check.

    Choosing the newest ready submission restores the default of always using the newest. After a
    deadline, activation counts as an upload. For `late` and `keep`, see `uploads.upload`.
    """
    if agent.state != AgentState.READY:
        raise Refusal(
            f"v{agent.version} cannot be made active because it has not passed its check."
        )
    with submitting(agent.team) as arrival:
        team = lock_team(agent.team_id)
        is_newest = latest_ready_agent(team) == agent
        if late:  # the choice refers to the submission after the user has been locked
            lock_rows(team.agents.all())
        late_choices.keep_playing(team, keep, user, arrival)
        late_choices.admit_activation(team, arrival)
        Choice.objects.create(
            team=team, agent=None if is_newest else agent, chosen_by=user, chosen_at=arrival
        )
        for slug in late:
            late_choices.store_choice(agent, slug, user, arrival)
        queue.enqueue_for_version(agent)


def use_latest(*, team: Team, user: User) -> None:
    if latest := latest_ready_agent(team):
        choose(agent=latest, user=user)
