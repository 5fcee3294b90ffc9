"""Display data for the notes on a pairing's state at the top of its page."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from tournament.domain.tournaments.models import Failure, Job
from tournament.domain.tournaments.states import JobState
from tournament.web.volunteers.queries.job_hosts import JobAttempts


@dataclass(frozen=True)
class JobStatus:
    """A pairing's state. `attempts` is None unless it was offered to volunteers' hosts."""

    job: Job
    attempts: JobAttempts | None = None
    has_matches: bool = False
    shows_reasons: bool = False

    @property
    def exclusion_note(self) -> str:
        """The reason why the pairing does not count, or ""."""
        if self.job.annulled:
            ending = f": {self.job.annulled}" if self.shows_reasons else "."
            return f"This pairing was annulled and does not count{ending}"
        if self.job.counts:
            return ""
        return (
            "This pairing does not count, because one of its teams was removed from the tournament."
        )

    @property
    def is_queued_on_server(self) -> bool:
        return self.job.state == JobState.WAITING and self.attempts is None

    @property
    def is_running_on_server(self) -> bool:
        is_on_server = self.attempts is None or bool(self.attempts.server_note)
        return self.job.state == JobState.RUNNING and is_on_server

    @property
    def shows_hosts(self) -> bool:
        """True if the status lists the volunteers' hosts, which it does until matches exist."""
        return self.attempts is not None and not self.has_matches

    @property
    def hosts_heading(self) -> str:
        attempts = self.attempts or JobAttempts()
        is_computed = attempts.canonical_result or attempts.recorded_hosts
        is_computed_here = attempts.server_note and self.has_matches
        return "Computed by" if is_computed or is_computed_here else "Progress"

    @property
    def shows_cancellation(self) -> bool:
        return self.job.state == JobState.CANCELLED and not self.job.annulled

    @cached_property
    def failed_attempts(self) -> list[Failure]:
        return list(self.job.lost_attempts.all())

    @property
    def reason_heading(self) -> str:
        """The heading above the pairing's `reason`, or "" if the failed attempts say enough."""
        if not self.job.reason:
            return ""
        if self.job.state == JobState.UNDECIDED:
            return "Why this pairing needs a decision"
        return "" if self.failed_attempts else "What went wrong"

    @property
    def will_be_retried(self) -> bool:
        return self.job.state == JobState.WAITING
