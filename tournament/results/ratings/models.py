"""Stored ratings, and the queue of requests to recompute them.

Only `recompute` writes the ratings, and no other model refers to them.
"""

from __future__ import annotations

from typing import Any

from django.db import models

from tournament.core.background.work import Work

from . import scale
from .bradley_terry import Strength
from .rank_ranges import range_text

# No foreign key constraints, so that writing thousands of these rows does not lock teams and
# submissions.
_LOOSE: dict[str, Any] = {"on_delete": models.DO_NOTHING, "db_constraint": False}


class Refresh(Work):
    """A request to recompute a course's ratings, after new results or a new active submission."""

    course = models.ForeignKey("courses.Course", related_name="+", **_LOOSE)
    tournament = models.ForeignKey("tournaments.Tournament", null=True, related_name="+", **_LOOSE)

    def __str__(self) -> str:
        return f"ratings of course {self.course_id}"


class TournamentRating(models.Model):
    """The rating inputs and rank ranges of one finished, public tournament."""

    tournament = models.OneToOneField(
        "tournaments.Tournament", primary_key=True, related_name="+", **_LOOSE
    )
    pairs = models.JSONField()  # See `pair_counts.Pairs`.
    faults = models.JSONField()  # The number of faults by submission ID.
    places = models.JSONField()  # The best and worst plausible rank by entry ID.

    def __str__(self) -> str:
        return f"rating of tournament {self.pk}"


class Rating(models.Model):
    """Abstract base model for an estimated strength (`mean`) and its uncertainty.

    `error` is the standard error within the course. `link` is the standard error of the course as a
    whole relative to its baseline teams. `drawing` is the fitted draw parameter.
    """

    course = models.ForeignKey("courses.Course", related_name="+", **_LOOSE)
    mean = models.FloatField()
    error = models.FloatField()
    link = models.FloatField()
    drawing = models.FloatField()
    matches = models.PositiveIntegerField()

    class Meta:
        abstract = True

    @property
    def strength(self) -> Strength:
        return Strength(self.mean, self.error)

    @property
    def points(self) -> int:
        return scale.points(self.mean)

    @property
    def margin(self) -> int:
        return scale.margin(self.error, self.link)


class VersionRating(Rating):
    """The rating of a submission that has played in a rated tournament."""

    agent = models.OneToOneField("agents.Agent", primary_key=True, related_name="+", **_LOOSE)
    faults = models.PositiveIntegerField()
    # The submission's first and last tournaments: their indexes among the course's rated
    # tournaments, and their start times.
    first = models.PositiveIntegerField()
    last = models.PositiveIntegerField()
    first_at = models.DateTimeField()
    last_at = models.DateTimeField()
    # For a baseline team only: [mean, error] as first estimated, in this or an earlier course.
    kept = models.JSONField(null=True)

    def __str__(self) -> str:
        return f"rating of version {self.pk}"


class TeamRating(Rating):
    """A team's current rating, which is the rating of its active submission.

    If `matches` is 0, the rating is provisional and is derived from the team's previous submission.
    For a baseline team, `best`, `worst` and `band` are 0.
    """

    team = models.OneToOneField("agents.Team", primary_key=True, related_name="rating", **_LOOSE)
    version = models.PositiveIntegerField()
    best = models.PositiveIntegerField()
    worst = models.PositiveIntegerField()
    band = models.PositiveIntegerField()

    def __str__(self) -> str:
        return f"rating of team {self.pk}"

    @property
    def places(self) -> str:
        return range_text(self.best, self.worst) if self.best else ""
