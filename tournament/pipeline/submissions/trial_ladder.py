"""The choice of a course's opponents for trial matches."""

from __future__ import annotations

from typing import Any

from pacman_engine.trials.ladder import LADDER, label
from tournament.domain.agents import public_sources
from tournament.domain.agents.active_version import active_versions
from tournament.domain.agents.models import BY_STRENGTH, PLAYS, Agent, Team
from tournament.domain.agents.states import AgentState


def course_ladder(team: Team) -> list[dict[str, Any]]:
    """Return the course's baselines, weakest first, or [] if the built-in ladder applies.

    A course that has turned off practice keeps its baselines for tournaments. Baselines themselves
    play the built-in ladder, which orders them until all of them have a rating. Ties follow the
    order of strength that staff have set.
    """
    if team.is_baseline or not team.course.practice_matches:
        return []
    teams = Team.objects.filter(PLAYS, course=team.course_id, is_baseline=True)
    ready = Agent.objects.filter(state=AgentState.READY, native_only=False)
    found = list(active_versions(teams, ready).select_related("trial", "team__rating"))
    if all(map(_is_on_builtin_ladder, found)):
        return []
    is_rated = all(hasattr(one.team, "rating") and one.team.rating.matches for one in found)
    order = list(teams.order_by(*BY_STRENGTH).values_list("pk", flat=True))
    found.sort(key=lambda one: order.index(one.team_id))
    found.sort(key=lambda one: one.team.rating.points if is_rated else _beats(one))
    return [
        {"opponent": f"submission-{one.pk}", "label": one.team.name, "submission": one.pk}
        for one in found
    ]


def _is_on_builtin_ladder(agent: Agent) -> bool:
    return agent.team.name in map(label, LADDER) and bool(public_sources.baseline_of(agent.sha256))


def _beats(agent: Agent) -> int:
    return agent.level.beats if agent.level and agent.level.is_final else len(LADDER)
