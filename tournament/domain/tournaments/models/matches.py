"""Models for the matches of finished jobs and for the agents' faults in them."""

from __future__ import annotations

from typing import TYPE_CHECKING, TypeVar

from django.db import models
from django.db.models import Q
from django.urls import reverse

from tournament.domain.tournaments.models.jobs import Job
from tournament.domain.tournaments.models.tournament import MAX_REASON, Entry

if TYPE_CHECKING:
    from tournament.domain.agents.models import Agent

MAX_PLACE = 120
T = TypeVar("T")


class Side(models.TextChoices):
    RED = "red", "Red"
    BLUE = "blue", "Blue"


class Winner(models.TextChoices):
    RED = "red", "Red"
    BLUE = "blue", "Blue"
    DRAW = "draw", "Draw"


class Ruling(models.TextChoices):
    """An instructor's decision on how a match counts."""

    STANDS = "", "The result stands"
    ANNULLED = "annulled", "The match is annulled"
    RED = "red", "The match is awarded to {red}"
    BLUE = "blue", "The match is awarded to {blue}"
    DRAW = "draw", "The match counts as a draw"


class Match(models.Model):
    """One match of a finished job. `score` is from red's point of view and includes forfeits."""

    job = models.ForeignKey(Job, on_delete=models.CASCADE, related_name="matches")
    number = models.PositiveSmallIntegerField()
    red_is_first = models.BooleanField()
    layout_name = models.CharField(max_length=80)
    score = models.IntegerField()
    winner = models.CharField(max_length=4, choices=Winner.choices)
    end = models.CharField(max_length=12)
    moves = models.PositiveIntegerField()
    seconds = models.FloatField(default=0.0)
    digest = models.CharField(max_length=64)
    evidence_digest = models.CharField(max_length=64)
    # Equal for matches with identical moves. Empty for matches that were stored without one.
    fingerprint = models.CharField(max_length=16, blank=True, default="", db_default="")
    # Pruning moves the replay's digest to `pruned_replay_digest`, which refers to no stored file.
    replay_sha256 = models.CharField(max_length=64)
    pruned_replay_digest = models.CharField(max_length=64, blank=True, default="", db_default="")
    # Fuel used by each side: {"total", "largest", "largest_move"}. None if the backend does not
    # measure fuel.
    fuel = models.JSONField(null=True, default=None)
    # A ruling changes the job's result. The fields above still describe the match as it was played.
    ruling = models.CharField(max_length=8, choices=Ruling, blank=True, default=Ruling.STANDS)
    reason = models.CharField(max_length=MAX_REASON, blank=True, default="")

    class Meta:
        verbose_name_plural = "matches"
        ordering = ["job", "number"]
        constraints = [
            models.UniqueConstraint(fields=["job", "number"], name="match_number_once_per_job"),
            models.CheckConstraint(condition=Q(number__in=[1, 2, 3]), name="job_has_three_matches"),
            models.CheckConstraint(
                condition=Q(winner__in=Winner.values), name="match_winner_is_known"
            ),
        ]

    def __str__(self) -> str:
        return f"{self.job} match {self.number}"

    def get_absolute_url(self) -> str:
        return reverse("replays:match", args=[self.pk])

    def ruling_words(self, ruling: str | None = None) -> str:
        """Return text such as "The match is awarded to Owls" for `ruling` or the stored ruling."""
        label = Ruling(self.ruling if ruling is None else ruling).label
        return label.format(red=self.red.team, blue=self.blue.team)

    def by_side(self, first: T, second: T) -> dict[str, T]:
        """Return the values for the job's `first` and `second` team, keyed by colour, red first."""
        red, blue = (first, second) if self.red_is_first else (second, first)
        return {"red": red, "blue": blue}

    @property
    def red(self) -> Entry:
        return self.job.first if self.red_is_first else self.job.second

    @property
    def blue(self) -> Entry:
        return self.job.second if self.red_is_first else self.job.first

    @property
    def submissions(self) -> list[Agent]:
        """The submissions that played this match, red first."""
        return list(self.by_side(self.job.first_agent, self.job.second_agent).values())


class Fault(models.Model):
    """An agent's fault in a match, as recorded by the referee. It never contains agent output."""

    match = models.ForeignKey(Match, on_delete=models.CASCADE, related_name="faults")
    entry = models.ForeignKey(Entry, on_delete=models.CASCADE, related_name="faults")
    side = models.CharField(max_length=4, choices=Side.choices)
    agent = models.PositiveSmallIntegerField()
    move = models.PositiveIntegerField()
    kind = models.CharField(max_length=20, db_index=True)
    # The source line, such as "late.py line 35", shown only to the agent's own team. Faults with
    # the same kind and source line count as one error.
    place = models.CharField(max_length=MAX_PLACE, blank=True, default="")
    # Where a timeout occurred (the engine's `Location`), which the match's log does not record. It
    # contains source code, so it is as private as that log.
    location = models.JSONField(null=True, default=None, editable=False)
    # True once the team's code has been run again to find `location`, even without success.
    is_searched = models.BooleanField(default=False, db_default=False, editable=False)

    class Meta:
        ordering = ["match", "move"]

    def __str__(self) -> str:
        return f"{self.kind} at move {self.move}"
