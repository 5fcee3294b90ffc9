from __future__ import annotations

from datetime import UTC, date, datetime, timedelta

from django.db import models
from django.urls import reverse

from tournament.domain.courses.models import Course

MAX_NAME = 42  # a night has its date after it


class Series(models.Model):
    """Tournaments that start by themselves. Each is a night; only the next one is a draft."""

    course = models.ForeignKey(Course, on_delete=models.PROTECT, related_name="series")
    name = models.CharField(max_length=MAX_NAME)
    at = models.TimeField()
    first_day = models.DateField(null=True)
    last_day = models.DateField(null=True)
    weekdays = models.JSONField(default=list)  # 0 is Monday
    also = models.JSONField(default=list)  # dates, as ISO writes them
    without = models.JSONField(default=list)
    # What each night is made with: fields of a tournament, and the keys of its chosen teams.
    pattern = models.JSONField(default=dict)
    teams = models.JSONField(default=list)
    shown_until = models.DateTimeField(null=True)
    public_at = models.DateTimeField(null=True)
    # When its next night closes; all earlier ones are made. None: it is over.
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
    def days(self) -> list[date]:
        found = set(map(date.fromisoformat, self.also))
        if self.first_day and self.last_day:
            span = range((self.last_day - self.first_day).days + 1)
            between = (self.first_day + timedelta(days=number) for number in span)
            found |= {day for day in between if day.weekday() in self.weekdays}
        return sorted(found - set(map(date.fromisoformat, self.without)))

    def moment(self, day: date) -> datetime:
        """A time that the clock skips is an hour later; one that it repeats is the first."""
        return datetime.combine(day, self.at, tzinfo=self.course.zone).astimezone(UTC)

    def days_from(self, moment: datetime | None) -> list[date]:
        return [day for day in self.days if moment and self.moment(day) >= moment]

    def name_of(self, day: date) -> str:
        return f"{self.name}, {day:%-d %b %Y}"
