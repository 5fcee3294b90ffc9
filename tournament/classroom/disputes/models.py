from __future__ import annotations

from django.db import models

from tournament.core.background.work import Work

MAX_TEXT = 500


class Contest(Work):
    """Somebody doubts a match, so it is played again. Without a team it is an instructor.

    The master does this work: a match may take longer than workers have for one task.
    """

    job = models.ForeignKey("tournaments.Job", on_delete=models.CASCADE, related_name="contests")
    # The row of a match goes when its job is put back; this tells whether the next is the same.
    evidence_digest = models.CharField(max_length=64)
    team = models.ForeignKey("agents.Team", on_delete=models.PROTECT, null=True, related_name="+")
    reason = models.CharField(max_length=MAX_TEXT, blank=True)
    answer = models.CharField(max_length=MAX_TEXT, blank=True)
    is_same = models.BooleanField(null=True)
    # Until an instructor has ruled, or the team is content.
    is_open = models.BooleanField(default=True, db_index=True)

    class Meta(Work.Meta):
        ordering = ["pk"]

    def __str__(self) -> str:
        return f"dispute about {self.job}"
