"""The demo's teams. Their agents are the bundled sample teams, uploaded as normal submissions."""

from __future__ import annotations

from django.db.models import QuerySet

from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.trials.ladder import label
from tournament.classroom.teams import membership
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import FIRST
from tournament.pipeline.submissions import uploads
from tournament.processes.demo import people

CRASHER = "crasher"
ENTRANTS = (
    *("baseline", "capsule_hunter", "courier", CRASHER, "gatekeeper", "greedy"),
    *("homebound", "marauder", "pathfinder", "sentinels", "tactician"),
)
"""Sample teams with different styles. Most have a rival of similar strength, for close matches.

They are sorted like a tournament's entries, so a team has the same number in a smaller demo.
"""
MAX_TEAMS = len(ENTRANTS)
CRASHER_SOURCE = """\
\"\"\"The demo's crasher: it passes its check, and then forfeits some of its matches.\"\"\"

import random

import crasher


def createTeam(firstIndex, secondIndex, isRed):
    return crasher.createTeam(firstIndex, secondIndex, isRed, after=random.randint(45, 200))
"""
"""A main module that delays the crash until a move that follows from the match's seed.

An agent has 25 moves in the check, and 100 in a match of the demo's default length.
"""


def entrant_names(number: int = MAX_TEAMS) -> list[str]:
    return list(ENTRANTS[:number])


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
    """Return a sample team's code as an archive that is ready for upload."""
    archive = find_team(name)
    if name != CRASHER:
        return archive
    files = {"myTeam.py": CRASHER_SOURCE.encode(), f"{name}.py": archive.files[archive.main]}
    return TeamArchive(files, "myTeam.py")


def demo_teams() -> QuerySet[Team]:
    return Team.objects.filter(memberships__user__is_demo=True).distinct()


def demo_agents() -> QuerySet[Agent]:
    return Agent.objects.filter(uploaded_by__is_demo=True).select_related("team")
