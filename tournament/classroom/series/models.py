"""The model for a recurring series of scheduled tournaments."""

from __future__ import annotations

from datetime import UTC, date, datetime, timedelta

from django.db import models
from django.urls import reverse
from django.utils import timezone

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.entrants import candidates
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_WITH_ALL_TEAMS, TournamentState

MAX_NAME = 42  # leaves space for the date in each tournament's name


def open_drafts() -> models.QuerySet[Tournament]:
    drafts = Tournament.objects.filter(state=TournamentState.DRAFT)
    return drafts.filter(submissions_close_at__gt=timezone.now())


class Series(models.Model):
    """A recurring schedule of tournaments that start automatically.

    The related name `nights` gives the tournaments of the series. Of the future ones, only the next
    exists in the database, as a draft.
    """

    course = models.ForeignKey(Course, on_delete=models.PROTECT, related_name="series")
    name = models.CharField(max_length=MAX_NAME)
    at = models.TimeField()
    first_day = models.DateField(null=True)
    last_day = models.DateField(null=True)
    weekdays = models.JSONField(default=list)  # 0 is Monday
    # extra dates in ISO format; `without` has the skipped dates
    also = models.JSONField(default=list)
    without = models.JSONField(default=list)
    # The field values for each new tournament, and the primary keys of the chosen teams.
    pattern = models.JSONField(default=dict)
    teams = models.JSONField(default=list)
    # Set in the copy of a series for selected teams, until staff select teams of the new course.
    needs_teams = models.BooleanField(default=False, db_default=False)
    shown_until = models.DateTimeField(null=True)
    public_at = models.DateTimeField(null=True)
    hides_if_graded = models.BooleanField(default=False, db_default=False)  # as for a tournament
    # The weekly rule for publishing hidden results, and the time at which it is next due.
    publish_weekday = models.PositiveSmallIntegerField(null=True)
    publish_time = models.TimeField(null=True)
    next_publication_at = models.DateTimeField(null=True)
    # The next tournament's deadline, or None if the series has ended. All earlier tournaments
    # already exist.
    next_at = models.DateTimeField(null=True)
    revision = models.PositiveIntegerField(default=0)

    class Meta:
        ordering = ["pk"]
        verbose_name_plural = "series"

    def __str__(self) -> str:
        return self.name

    def get_absolute_url(self) -> str:
        return reverse("series:detail", args=[self.pk])

    @property
    def season_url(self) -> str:
        """The URL of the public season page. `get_absolute_url` leads there for staff only."""
        return reverse("series:season", args=[self.pk])

    @property
    def days(self) -> list[date]:
        found = set(map(date.fromisoformat, self.also))
        if self.first_day and self.last_day:
            span = range((self.last_day - self.first_day).days + 1)
            between = (self.first_day + timedelta(days=number) for number in span)
            found |= {day for day in between if day.weekday() in self.weekdays}
        return sorted(found - set(map(date.fromisoformat, self.without)))

    @property
    def open_drafts(self) -> models.QuerySet[Tournament]:
        return open_drafts().filter(series=self)

    @property
    def awaits_teams(self) -> bool:
        """True until staff of a copied league select its teams, or start a run with all teams."""
        return self.needs_teams and not self.nights.filter(STARTED_WITH_ALL_TEAMS).exists()

    def candidates(self) -> models.QuerySet[Team]:
        """Return the teams that take part in a future run if they have a ready submission."""
        return candidates(Tournament(course=self.course, series=self, **self.pattern), self.teams)

    def moment(self, day: date) -> datetime:
        """Return the submission deadline on this day as a UTC datetime.

        A time that daylight saving skips moves one hour later. A repeated time means the first.
        """
        return datetime.combine(day, self.at, tzinfo=self.course.zone).astimezone(UTC)

    def publication_after(self, moment: datetime) -> datetime | None:
        """Return the first weekly release time for results after `moment`, or None."""
        return next((one for one in self._publications_around(moment) if one > moment), None)

    def publication_until(self, moment: datetime) -> datetime | None:
        """Return the latest weekly release time that is not after `moment`, or None."""
        return max(
            (one for one in self._publications_around(moment) if one <= moment), default=None
        )

    def _publications_around(self, moment: datetime) -> list[datetime]:
        """Return the weekly release times in the five weeks around `moment`, earliest first."""
        if self.publish_weekday is None or self.publish_time is None:
            return []
        zone = self.course.zone
        today = moment.astimezone(zone).date()
        day = today + timedelta(days=self.publish_weekday - today.weekday())
        return [
            datetime.combine(day + timedelta(weeks=n), self.publish_time, zone).astimezone(UTC)
            for n in range(-2, 3)
        ]

    def days_from(self, moment: datetime | None) -> list[date]:
        return [day for day in self.days if moment and self.moment(day) >= moment]

    def name_of(self, day: date) -> str:
        return f"{self.name}, {day:%-d %b %Y}"
