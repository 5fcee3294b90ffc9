"""Comparing the code of a run's teams, before they play."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from tournament.classroom.similarity.comparison import compare_entries
from tournament.classroom.similarity.references import References
from tournament.core.plurals import counted
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Entry
from tournament.web.similarity.presenters import Findings
from tournament.web.static_report.similarity_report import write_similarity_report


def write_similarity(
    name: str, agents: Sequence[Agent], references: References, folder: Path
) -> str:
    """Write the report into `folder`, and return its summary."""
    teams = enumerate((agent for agent in agents if not agent.team.is_baseline), 1)
    entries = [Entry(number=number, team=agent.team, agent=agent) for number, agent in teams]
    result = compare_entries(FIRST, entries, references)
    write_similarity_report(name, Findings(result, entries, references), folder)
    copiers = len({match.team for match in result.matches})
    parts = (
        result.pairs and counted(len(result.pairs), "similar pair"),
        copiers and f"{counted(copiers, 'team')} with code from reference solutions",
        result.groups and f"{counted(len(result.groups), 'group')} of widely shared code",
    )
    return ", ".join(str(one) for one in parts if one) or "nothing found"
