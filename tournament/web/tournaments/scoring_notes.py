"""Text about pairings that count for only one of their teams.

Everyone may know for whom a pairing counts. The reason can reveal an extension or an accommodation,
so only the staff and the team that it is about may read it.
"""

from __future__ import annotations

from collections.abc import Iterator

from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Job


def scoring_note(job: Job) -> str:
    if job.counts_for_first == job.counts_for_second:
        return "" if job.counts_for_first else "This pairing counts for neither team."
    entry = job.first if job.counts_for_first else job.second
    return f"This pairing counts only for {entry.team}."


def private_reasons(job: Job) -> Iterator[tuple[Team, str]]:
    """Yield (team, sentence) for each reason why a pairing counts for only one team, or none."""
    if job.one_sided:
        team = job.first.team
        what = f"the late submission of {team}" if job.extra else f"a round that {team} missed"
        yield team, f"It was added for {what}."
    for replaced in filter(None, (job.first_replaced, job.second_replaced)):
        team, version = replaced.agent.team, replaced.agent.version
        yield team, f"{team} played it with v{version} and has since replaced that submission."
