"""The counts of each match, and the stored summaries of tournaments."""

from __future__ import annotations

from django.db import models

from tournament.core.background.work import Work


class MatchFigures(models.Model):
    """A match's `Measurement` and packed maps, which stay when its replay is pruned.

    They describe the match as it was played. `counts` includes both teams' private time usage.
    """

    match = models.OneToOneField(
        "tournaments.Match", on_delete=models.CASCADE, primary_key=True, related_name="figures"
    )
    counts = models.JSONField()
    maps = models.TextField()

    def __str__(self) -> str:
        return f"figures of {self.match}"


class StoredSummary(models.Model):
    """A tournament's summary, which can always be computed again from its matches' figures.

    It covers the results up to `cutoff`, or all of them. Every correction logs an event, so the row
    is valid only while the tournament has this number of `events`. A live tournament may since have
    finished more than `jobs` jobs.
    """

    tournament = models.ForeignKey(
        "tournaments.Tournament", on_delete=models.CASCADE, related_name="summaries"
    )
    cutoff = models.DateTimeField(null=True)
    version = models.PositiveSmallIntegerField()
    events = models.PositiveIntegerField()
    jobs = models.PositiveIntegerField()
    # While old matches are being counted, the ID of the last one that was tried.
    resume_after = models.BigIntegerField(null=True)
    created_at = models.DateTimeField(auto_now_add=True)
    document = models.JSONField()

    def __str__(self) -> str:
        return f"summary of {self.tournament}"


class Recount(Work):
    """The task of counting a tournament's old matches and storing its summaries."""

    tournament = models.ForeignKey(
        "tournaments.Tournament", on_delete=models.CASCADE, related_name="recounts"
    )

    def __str__(self) -> str:
        return f"statistics of {self.tournament}"
