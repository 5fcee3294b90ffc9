"""Comparing the teams' code for the `run` command, before they play."""

from __future__ import annotations

from copy import copy
from pathlib import Path

from tournament.classroom.similarity.comparison import compare_entries
from tournament.classroom.similarity.references import References
from tournament.classroom.similarity.starter_files import StarterFiles
from tournament.core.plurals import counted, listed
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Entry
from tournament.processes.run.entrants import Entrants
from tournament.web.similarity.presenters import Findings
from tournament.web.static_report.similarity_report import write_similarity_report

_MAX_NAMED = 3


def write_similarity(
    name: str, entrants: Entrants, references: References, starter: StarterFiles, folder: Path
) -> str:
    """Write the code similarity report into `folder`. Return a summary, like "2 similar pairs"."""
    teams = enumerate((agent for agent in entrants.ready if not agent.team.is_baseline), 1)
    entries = [
        Entry(number=number, team=_for_staff(agent.team), agent=agent) for number, agent in teams
    ]
    baselines = [one for one in (*entrants.ready, *entrants.rejected) if one.team.is_baseline]
    result = compare_entries(
        FIRST, entries, references, baselines=baselines, starter_code=starter.fingerprints
    )
    write_similarity_report(name, Findings(result, entries, references), folder)
    copiers = len({match.team for match in result.matches})
    parts = (
        result.pairs and counted(len(result.pairs), "similar pair"),
        copiers and f"{counted(copiers, 'team')} with code from reference solutions",
        result.groups and f"{counted(len(result.groups), 'group')} of widely shared code",
    )
    summary = ", ".join(str(one) for one in parts if one) or "nothing found"
    ignored = listed(sorted({one.name for one in result.samples}), _MAX_NAMED)
    return f"{summary}, apart from the code of {ignored}" if ignored else summary


def _for_staff(team: Team) -> Team:
    """Return a copy of the team that shows both of its names. It must not be saved."""
    shown = copy(team)
    shown.name = team.name_for_staff
    return shown
