"""What finished tournaments come to, kept so that no page adds up their jobs again.

Only `keeping` writes these rows; all of them follow from jobs, matches and entries.
"""

from __future__ import annotations

from dataclasses import fields

from django.db import models
from django.db.models import Q

from tournament.results.standings.points import Tally


class Totals(models.Model):
    """A tally as columns, and by opponent: `against` has its numbers by the key of the team."""

    jobs = models.PositiveIntegerField(default=0)
    won = models.PositiveIntegerField(default=0)
    drawn = models.PositiveIntegerField(default=0)
    void = models.PositiveIntegerField(default=0)
    matches_won = models.PositiveIntegerField(default=0)
    matches_lost = models.PositiveIntegerField(default=0)
    score = models.BigIntegerField(default=0)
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
    """What a finished tournament was to one entry; `rank` is None if it was taken out."""

    entry = models.OneToOneField(
        "tournaments.Entry", on_delete=models.CASCADE, primary_key=True, related_name="totals"
    )
    rank = models.PositiveSmallIntegerField(null=True)
    teams = models.PositiveSmallIntegerField()
    faults = models.PositiveIntegerField(default=0)

    def __str__(self) -> str:
        return f"totals of {self.entry}"


class TeamTotals(Totals):
    """All finished tournaments of a team: the tally of those that count for the leaderboard, which
    are `tournaments`, and what it did against each other team in all of them."""

    team = models.OneToOneField(
        "agents.Team", on_delete=models.CASCADE, primary_key=True, related_name="totals"
    )
    tournaments = models.PositiveIntegerField(default=0)

    def __str__(self) -> str:
        return f"totals of {self.team}"


class TournamentTotals(models.Model):
    """The matches of a finished tournament (see `statistics`); there is a row exactly if what it
    comes to is kept."""

    tournament = models.OneToOneField(
        "tournaments.Tournament", on_delete=models.PROTECT, primary_key=True, related_name="totals"
    )
    statistics = models.JSONField(default=dict)

    def __str__(self) -> str:
        return f"totals of {self.tournament}"


class SiteTotals(models.Model):
    """The one row for the matches of finished tournaments, by the key of their course.

    Whoever changes totals locks it.
    """

    THE_SITE = 1

    id = models.PositiveSmallIntegerField(primary_key=True, default=THE_SITE)
    statistics = models.JSONField(default=dict)

    class Meta:
        constraints = [models.CheckConstraint(condition=Q(id=1), name="there_is_one_site")]

    def __str__(self) -> str:
        return "totals of the site"

    @classmethod
    def row(cls) -> SiteTotals:
        """To read; not stored before the first tournament is finished."""
        return cls.objects.filter(pk=cls.THE_SITE).first() or cls()

    @classmethod
    def locked(cls) -> SiteTotals:
        found, _ = cls.objects.select_for_update().get_or_create(pk=cls.THE_SITE)
        return found
