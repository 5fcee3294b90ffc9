"""The model for disputes about matches, which is named `Contest`."""

from __future__ import annotations

from django.db import models

from tournament.core.background.work import Work

MAX_TEXT = 500


class Contest(Work):
    """A dispute about a match, and the background work of re-running that match.

    `team` is None if an instructor requested the re-run. The master process re-runs the match,
    because a match can exceed the time limit for a background worker's task.
    """

    job = models.ForeignKey("tournaments.Job", on_delete=models.CASCADE, related_name="contests")
    # Identifies the disputed match. Requeuing a job deletes its match rows, so the digest shows
    # whether a later row is the same match.
    evidence_digest = models.CharField(max_length=64)
    team = models.ForeignKey("agents.Team", on_delete=models.PROTECT, null=True, related_name="+")
    reason = models.CharField(max_length=MAX_TEXT, blank=True)
    answer = models.CharField(max_length=MAX_TEXT, blank=True)
    is_same = models.BooleanField(null=True)
    # True until an instructor has ruled or the team has accepted the result of the re-run.
    is_open = models.BooleanField(default=True, db_index=True)

    class Meta(Work.Meta):
        ordering = ["pk"]

    def __str__(self) -> str:
        return f"dispute about {self.job}"
