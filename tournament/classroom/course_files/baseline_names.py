"""The names by which a course file refers to a course's baselines."""

from __future__ import annotations

from pacman_engine.teams.earlier_teams import earlier_teams
from tournament.domain.agents.models import BY_STRENGTH, Agent, Team
from tournament.domain.agents.public_sources import baselines
from tournament.domain.courses.models import Course

from .reading import name_key


def file_names(course: Course) -> dict[Team, str]:
    """Return the name under which a course file lists each baseline, weakest first.

    A baseline with a built-in team's code is listed under that team's name, so that the `run`
    command and other sites can play it, unless another baseline already has that name.
    """
    built_in = {
        archive.sha256: name
        for name, current in baselines().items()
        for archive in (current, *earlier_teams(name))
    }
    agents = Agent.objects.filter(team__course=course, team__is_baseline=True).order_by("version")
    code = dict(agents.values_list("team", "sha256"))
    teams = course.teams.filter(is_baseline=True).order_by(*BY_STRENGTH)
    names = {team: team.name for team in teams}
    for team in teams:
        name = built_in.get(code.get(team.pk, ""))
        others = {name_key(one) for other, one in names.items() if other != team}
        if name and name_key(name) not in others:
            names[team] = name
    return names
