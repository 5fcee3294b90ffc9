"""Stored ratings, and the queue of requests to recompute them.

Only `recompute` writes the ratings, and no other model refers to them.
"""

from __future__ import annotations

from typing import Any

from django.db import models

from tournament.core.background.work import Work

from . import scale
from .bradley_terry import Strength

# No foreign key constraints, so that writing thousands of these rows does not lock teams and
# submissions.
_NO_CONSTRAINT: dict[str, Any] = {"on_delete": models.DO_NOTHING, "db_constraint": False}


class Refresh(Work):
    """A request to recompute a course's ratings, after new results or a new active submission."""

    course = models.ForeignKey("courses.Course", related_name="+", **_NO_CONSTRAINT)
    tournament = models.ForeignKey(
        "tournaments.Tournament", null=True, related_name="+", **_NO_CONSTRAINT
    )

    def __str__(self) -> str:
        return f"ratings of course {self.course_id}"


class TournamentRating(models.Model):
    """The match outcomes of one finished, public tournament, stored as input for computing ratings.

    The row also stores the best and worst rank that each team could plausibly have had, allowing
    for chance.
    """

    tournament = models.OneToOneField(
        "tournaments.Tournament", primary_key=True, related_name="+", **_NO_CONSTRAINT
    )
    pairs = models.JSONField()  # See `pair_counts.Pairs`.
    faults = models.JSONField()  # The number of faults by submission ID.
    places = models.JSONField()  # The best and worst plausible rank by entry ID.
    # The cache of `rank_history`: the ratings after this tournament by team ID, and a digest of the
    # outcomes that they were fitted to.
    ratings = models.JSONField(null=True)
    ratings_key = models.CharField(max_length=64, default="", db_default="")

    def __str__(self) -> str:
        return f"rating of tournament {self.pk}"


class Rating(models.Model):
    """Abstract base model for an estimated strength (`mean`) and its uncertainty.

    `error` is the standard error for comparisons within the course. `link` is the additional
    standard error for comparisons with the baseline teams, the reference opponents that anchor the
    scale. `drawing` is the fitted tendency of matches to end in a draw.
    """

    course = models.ForeignKey("courses.Course", related_name="+", **_NO_CONSTRAINT)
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

    agent = models.OneToOneField(
        "agents.Agent", primary_key=True, related_name="+", **_NO_CONSTRAINT
    )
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

    If `matches` is 0, the active submission is unrated. The team is then ranked by the rating of
    the submission that played last, whose number is `rated_version`.

    `best` and `worst` bound the team's plausible rank, and `band` is its tier. All three are 0 for
    a baseline team (a reference opponent).
    """

    team = models.OneToOneField(
        "agents.Team", primary_key=True, related_name="rating", **_NO_CONSTRAINT
    )
    version = models.PositiveIntegerField()
    best = models.PositiveIntegerField()
    worst = models.PositiveIntegerField()
    band = models.PositiveIntegerField()
    rated_version = models.PositiveIntegerField(null=True)
    earlier_ranks = models.JSONField(null=True)  # See `rank_history.earlier_ranks`.

    def __str__(self) -> str:
        return f"rating of team {self.pk}"
