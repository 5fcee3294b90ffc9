"""Ratings as pages read them. Only `keeping` writes them, and nothing else refers to them."""

from __future__ import annotations

from typing import Any

from django.db import models

from tournament.core.background.work import Work

from . import scale
from .bradley_terry import Strength
from .rank_ranges import range_words

# Without constraints: writing thousands of these rows must not lock teams and versions.
_LOOSE: dict[str, Any] = {"on_delete": models.DO_NOTHING, "db_constraint": False}


class Refresh(Work):
    """The ratings of a course are out of date: by a tournament, or by a version that plays now."""

    course = models.ForeignKey("courses.Course", related_name="+", **_LOOSE)
    tournament = models.ForeignKey("tournaments.Tournament", null=True, related_name="+", **_LOOSE)

    def __str__(self) -> str:
        return f"ratings of course {self.course_id}"


class TournamentRating(models.Model):
    """Of a finished, public tournament."""

    tournament = models.OneToOneField(
        "tournaments.Tournament", primary_key=True, related_name="+", **_LOOSE
    )
    pairs = models.JSONField()  # see `sums`
    faults = models.JSONField()  # by version
    places = models.JSONField()  # by entry: the best and the worst that are within luck

    def __str__(self) -> str:
        return f"rating of tournament {self.pk}"


class Rating(models.Model):
    """The error is that within the course; `link` is that of the course against its baselines."""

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
    """Of a version that has played."""

    agent = models.OneToOneField("agents.Agent", primary_key=True, related_name="+", **_LOOSE)
    faults = models.PositiveIntegerField()
    # Its first and its last tournament: their places among those of the course, and their starts.
    first = models.PositiveIntegerField()
    last = models.PositiveIntegerField()
    first_at = models.DateTimeField()
    last_at = models.DateTimeField()
    # Of a baseline: [mean, error] as they were first found, here or in an earlier course.
    kept = models.JSONField(null=True)

    def __str__(self) -> str:
        return f"rating of version {self.pk}"


class TeamRating(Rating):
    """Of the version that plays now; without `matches` it is a guess from its predecessor's.

    A baseline has 0 for its places.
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
        return range_words(self.best, self.worst) if self.best else ""
