"""The demo's teams. Their agents are the bundled sample teams, uploaded as normal submissions."""

from __future__ import annotations

from django.db.models import QuerySet

from pacman_engine.agents import BAD_TEAMS, ROLE_TEAMS, team_names
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.trials.ladder import label
from tournament.classroom.teams import membership
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import FIRST
from tournament.pipeline.submissions import uploads
from tournament.processes.demo import people

DELAYED_FAULT_SOURCE = """\
\"\"\"The demo's {name}: it behaves until its check is over, so that it forfeits real matches.\"\"\"

import {name}


def createTeam(firstIndex, secondIndex, isRed):
    return {name}.createTeam(firstIndex, secondIndex, isRed, {options})
"""
OPTIONS_BY_TEAM = {"sleeper": 'after="45", seconds="1.1"'}
MAX_TEAMS = len(people.STUDENTS)
DEFAULT_OPTIONS = 'after="45"'
"""Options that delay a faulty sample team's failure, so that it passes the test run on upload.

An agent's 45th move is move 177 to 180 of the match, and that test plays only 100 moves.
"""


def entrant_names(number: int = MAX_TEAMS) -> list[str]:
    """Return the names of the first `number` sample teams, by default one per demo student.

    The `ROLE_TEAMS` are left out, so that the demo's tournament stays short.
    """
    return [name for name in team_names() if name not in ROLE_TEAMS][:number]


def ensure_entrants(names: list[str]) -> None:
    """Create the missing demo teams and upload their agents, which queues the automatic checks."""
    for number, name in enumerate(names):
        user = people.student(number)
        team = Team.objects.filter(memberships__user=user).first()
        if team is None:
            team = membership.create_team(user=user, name=label(name), course=FIRST)
        if not team.agents.exists():
            data = archive_of(name).to_zip()
            uploads.upload(team=team, user=user, filename=f"{name}.zip", data=data)


def archive_of(name: str) -> TeamArchive:
    """Return a sample team's code as an archive that is ready for upload.

    Some sample teams are deliberately faulty. Their archives get a wrapper module that delays the
    failure, so that they pass the short test match on upload and then forfeit real matches.
    """
    archive = find_team(name)
    if name not in BAD_TEAMS:
        return archive
    text = DELAYED_FAULT_SOURCE.format(
        name=name, options=OPTIONS_BY_TEAM.get(name, DEFAULT_OPTIONS)
    )
    files = {"myTeam.py": text.encode(), f"{name}.py": archive.files[archive.main]}
    return TeamArchive(files, "myTeam.py")


def demo_teams() -> QuerySet[Team]:
    return Team.objects.filter(memberships__user__is_demo=True).distinct()


def demo_agents() -> QuerySet[Agent]:
    return Agent.objects.filter(uploaded_by__is_demo=True).select_related("team")
