"""The opponents and the game with which a course measures its teams' levels."""

from __future__ import annotations

from itertools import pairwise
from typing import Any

from django.db.models import QuerySet

from pacman_engine.trials.ladder import LADDER, STRATEGIES, label
from pacman_engine.trials.plan import CONDITIONS, Change, Document, changes, new_trial
from tournament.domain.agents import public_sources
from tournament.domain.agents.active_version import active_versions
from tournament.domain.agents.models import BY_STRENGTH, PLAYS, Agent, Team, Trial
from tournament.domain.agents.states import AgentState
from tournament.domain.games.selectors import check_layouts, game_of


def course_trial(team: Team, expected_level: int = 0) -> Document:
    """Return the plan of the trial matches that a submission of the team would play now."""
    game = game_of(team.course_id)
    ladder = course_ladder(team)
    return new_trial(check_layouts(game), ladder, game.document(), expected_level=expected_level)


def next_trial(team: Team) -> Document:
    """Plan a new trial, starting near the team's last level unless the conditions have changed."""
    latest = _measured(team).order_by("-agent__version").first()
    level = latest.level if latest and not changes_since(latest) else None
    return course_trial(team, level["beats"] if level else 0)


def changes_since(trial: Trial) -> list[Change]:
    """Return what has changed in the course since the trial measured its level."""
    return changes(trial.report, course_trial(trial.agent.team)) if trial.level else []


def level_changes(team: Team) -> dict[int, list[Change]]:
    """Map submission IDs to how the ladder, layouts or game changed since the previous trial."""
    fields = (f"report__{key}" for key in CONDITIONS)
    rows = _measured(team).order_by("agent__version").values_list("agent", *fields)
    found = [(pk, dict(zip(CONDITIONS, values, strict=True))) for pk, *values in rows]
    return {pk: changes(before, after) for (_, before), (pk, after) in pairwise(found)}


def course_ladder(team: Team) -> list[dict[str, Any]]:
    """Return the course's baselines, weakest first, or [] if the built-in ladder applies.

    The built-in ladder applies to baseline teams, and if practice is off, which reserves the
    baselines for tournaments. Baselines are sorted by rating once all have one, and until then by
    their own level. Ties follow the order of strength that staff have set.
    """
    if team.is_baseline or not team.course.practice_matches:
        return []
    teams = Team.objects.filter(PLAYS, course=team.course_id, is_baseline=True)
    ready = Agent.objects.filter(state=AgentState.READY, native_only=False)
    found = list(active_versions(teams, ready).select_related("trial", "team__rating"))
    if all(map(_is_sample, found)):
        return []
    is_rated = all(hasattr(one.team, "rating") and one.team.rating.matches for one in found)
    order = list(teams.order_by(*BY_STRENGTH).values_list("pk", flat=True))
    found.sort(key=lambda one: order.index(one.team_id))
    found.sort(key=lambda one: one.team.rating.points if is_rated else _beats(one))
    return [
        {"opponent": f"submission-{one.pk}", "label": one.team.name, "submission": one.pk}
        for one in found
    ]


def _is_sample(agent: Agent) -> bool:
    is_built_in = bool(public_sources.baseline_of(agent.sha256))
    return is_built_in and agent.team.name in map(label, STRATEGIES)


def _beats(agent: Agent) -> int:
    return agent.level.beats if agent.level and agent.level.is_final else len(LADDER)


def _measured(team: Team) -> QuerySet[Trial]:
    return Trial.objects.filter(agent__team=team, level__isnull=False)
