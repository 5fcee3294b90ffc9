"""The rows of the table on a tournament's *Pairings* tab."""

from __future__ import annotations

from dataclasses import dataclass

from django.template.defaultfilters import floatformat

from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import JobState
from tournament.web.common.templatetags.components import signed

_DASH = "\N{EN DASH}"


@dataclass(frozen=True)
class PairingRow:
    """A pairing's row. `own_team` is the ID of the visitor's team."""

    job: Job
    own_team: int | None

    @property
    def is_own(self) -> bool:
        return self.own_team in (self.job.first.team_id, self.job.second.team_id)

    @property
    def teams(self) -> list[tuple[str, str, bool]]:
        """The column heading and the name of each team, and whether the team won."""
        job = self.job
        return [
            ("First team", job.first.team.name, job.outcome == "first"),
            ("Second team", job.second.team.name, job.outcome == "second"),
        ]

    @property
    def is_running(self) -> bool:
        return self.job.state == JobState.RUNNING

    @property
    def counting_note(self) -> str:
        """A remark on a result that does not count for both teams."""
        job = self.job
        if not job.counts or not (job.counts_for_first or job.counts_for_second):
            return "does not count"
        if job.counts_for_first and job.counts_for_second:
            return ""
        entry = job.first if job.counts_for_first else job.second
        return f"counts only for {entry.team.name}"

    @property
    def score(self) -> str:
        return signed(self.job.score) if self.job.outcome else _DASH

    @property
    def duration(self) -> str:
        return _DASH if self.job.seconds is None else f"{floatformat(self.job.seconds, 1)} s"
