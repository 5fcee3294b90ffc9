"""Stored totals of finished tournaments, so that pages do not have to add up their jobs.

Only `results.totals` writes these rows. All of them can be derived from jobs, matches and entries.
"""

from __future__ import annotations

from dataclasses import fields

from django.db import models
from django.db.models import Q

from tournament.results.standings.points import Tally


class Totals(models.Model):
    """Abstract model that stores a team's `Tally` (wins, draws and score) as columns.

    `against` maps each opponent's team ID to the `Tally.numbers` against that opponent.
    """

    jobs = models.PositiveIntegerField(default=0)
    won = models.PositiveIntegerField(default=0)
    drawn = models.PositiveIntegerField(default=0)
    void = models.PositiveIntegerField(default=0)
    matches_won = models.PositiveIntegerField(default=0)
    matches_lost = models.PositiveIntegerField(default=0)
    score = models.BigIntegerField(default=0)
    # 0 in totals of releases up to 0.12.0, and missing from their lists in `against`. Only a
    # ranking by matches or by average score reads it, and those releases had neither.
    matches_annulled = models.PositiveIntegerField(default=0, db_default=0)
    against = models.JSONField(default=dict)

    class Meta:
        abstract = True

    @property
    def tally(self) -> Tally:
        return Tally(**{name: getattr(self, name) for name in TALLY})

    @tally.setter
    def tally(self, tally: Tally) -> None:
        for name, number in zip(TALLY, tally.numbers, strict=True):
            setattr(self, name, number)


TALLY = [field.name for field in fields(Tally)]


class EntryTotals(Totals):
    """A team's totals in one finished tournament. `rank` is None if the team was removed."""

    entry = models.OneToOneField(
        "tournaments.Entry", on_delete=models.CASCADE, primary_key=True, related_name="totals"
    )
    rank = models.PositiveSmallIntegerField(null=True)
    teams = models.PositiveSmallIntegerField()
    faults = models.PositiveIntegerField(default=0)

    def __str__(self) -> str:
        return f"totals of {self.entry}"


class TeamTotals(Totals):
    """A team's totals over all of its finished tournaments.

    The tally covers only the tournaments that count towards the leaderboard, and `tournaments` is
    their number. `against` also covers unrated tournaments.
    """

    team = models.OneToOneField(
        "agents.Team", on_delete=models.CASCADE, primary_key=True, related_name="totals"
    )
    tournaments = models.PositiveIntegerField(default=0)

    def __str__(self) -> str:
        return f"totals of {self.team}"


class TournamentTotals(models.Model):
    """A marker that a tournament has if and only if its totals are stored."""

    tournament = models.OneToOneField(
        "tournaments.Tournament", on_delete=models.PROTECT, primary_key=True, related_name="totals"
    )

    def __str__(self) -> str:
        return f"totals of {self.tournament}"


class SiteTotals(models.Model):
    """A single row, which any code that changes stored totals must lock."""

    THE_SITE = 1

    id = models.PositiveSmallIntegerField(primary_key=True, default=THE_SITE)

    class Meta:
        constraints = [models.CheckConstraint(condition=Q(id=1), name="there_is_one_site")]

    def __str__(self) -> str:
        return "totals of the site"

    @classmethod
    def locked(cls) -> SiteTotals:
        found, _ = cls.objects.select_for_update().get_or_create(pk=cls.THE_SITE)
        return found
