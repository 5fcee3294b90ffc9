"""Models for grading schemes, their calculated and published grades, and overrides."""

from __future__ import annotations

from decimal import Decimal
from typing import Any

from django.conf import settings
from django.db import models
from django.urls import reverse
from django.utils import timezone

MAX_COMMENT = 300


class Grading(models.Model):
    """A grading scheme, which turns tournament results into one column of the gradebook.

    A scheme grades one tournament, or the best runs of a series, or nothing yet.

    Each `for_*` field is the maximum number of marks for one component of the grade.
    """

    course = models.ForeignKey("courses.Course", on_delete=models.PROTECT, related_name="gradings")
    tournament = models.ForeignKey(
        "tournaments.Tournament", on_delete=models.PROTECT, null=True, related_name="gradings"
    )
    series = models.ForeignKey(
        "series.Series", on_delete=models.PROTECT, null=True, related_name="gradings"
    )
    # The grade is the average of the `best_runs` best runs of the series between the two days.
    best_runs = models.PositiveSmallIntegerField(default=1, db_default=1)
    first_day = models.DateField(null=True)
    last_day = models.DateField(null=True)
    name = models.CharField(max_length=60)
    for_playing = models.DecimalField(max_digits=6, decimal_places=2, default=0)
    for_baselines = models.DecimalField(max_digits=6, decimal_places=2, default=0)
    for_place = models.DecimalField(max_digits=6, decimal_places=2, default=0)
    for_points = models.DecimalField(max_digits=6, decimal_places=2, default=0)
    baselines = models.JSONField(default=list)  # primary keys of the baseline teams to beat
    confidence = models.PositiveSmallIntegerField(default=90)
    nights = models.PositiveSmallIntegerField(default=1)
    absent_get_zero = models.BooleanField(default=False)
    # Pairs of a baseline team's primary key and the marks for beating it, as a decimal string.
    thresholds = models.JSONField(null=True)
    # The percentage of the maximum mark that each started day of lateness costs.
    late_penalty = models.DecimalField(max_digits=5, decimal_places=2, default=0, db_default=0)
    # The scheme's share of the term's total, in percent. None leaves it out of the total.
    weight = models.DecimalField(max_digits=5, decimal_places=2, null=True)
    is_shown_to_students = models.BooleanField(default=False, db_default=False)
    published_at = models.DateTimeField(null=True)

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return self.name

    def save(self, *args: Any, **kwargs: Any) -> None:
        if self.tournament and self._state.adding:
            self.course_id = self.tournament.course_id
        super().save(*args, **kwargs)

    def get_absolute_url(self) -> str:
        return reverse("grades:detail", args=[self.pk])

    @property
    def most(self) -> Decimal:
        """The maximum total number of marks."""
        return Decimal(self.for_playing + self.for_baselines + self.for_place + self.for_points)


class Grade(models.Model):
    """One person's grade under a grading scheme.

    Only published grades are stored. A stored grade changes only when the scheme is published
    again.
    """

    grading = models.ForeignKey(Grading, on_delete=models.CASCADE, related_name="grades")
    person = models.ForeignKey("courses.Enrolment", on_delete=models.CASCADE, related_name="grades")
    entry = models.ForeignKey(
        "tournaments.Entry", on_delete=models.PROTECT, null=True, related_name="+"
    )
    value = models.DecimalField(max_digits=7, decimal_places=2)
    most = models.DecimalField(max_digits=7, decimal_places=2)
    reason = models.TextField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["grading", "person"], name="graded_once")]

    def __str__(self) -> str:
        return f"{self.value} of {self.most.normalize():f}"


class CalculatedGrade(models.Model):
    """One person's grade according to the current results, before overrides. Only staff see it."""

    grading = models.ForeignKey(Grading, on_delete=models.CASCADE, related_name="calculated")
    person = models.ForeignKey("courses.Enrolment", on_delete=models.CASCADE, related_name="+")
    entry = models.ForeignKey(
        "tournaments.Entry", on_delete=models.CASCADE, null=True, related_name="+"
    )
    value = models.DecimalField(max_digits=7, decimal_places=2)
    reason = models.TextField()

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["grading", "person"], name="calculated_once")
        ]

    def __str__(self) -> str:
        return str(self.value)


class Override(models.Model):
    """A change that staff made to the grade of either one person or one team."""

    class Kind(models.TextChoices):
        SET = "set", "Set the grade"
        ADJUST = "adjust", "Add or deduct marks"

    grading = models.ForeignKey(Grading, on_delete=models.CASCADE, related_name="overrides")
    person = models.ForeignKey(
        "courses.Enrolment", on_delete=models.CASCADE, null=True, related_name="overrides"
    )
    team = models.ForeignKey("agents.Team", on_delete=models.CASCADE, null=True, related_name="+")
    kind = models.CharField(max_length=6, choices=Kind)
    value = models.DecimalField(max_digits=7, decimal_places=2)
    comment = models.CharField(max_length=MAX_COMMENT)
    actor = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.SET_NULL, null=True, related_name="+"
    )
    changed_at = models.DateTimeField(default=timezone.now)

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["grading", "person"], name="person_overridden_once"),
            models.UniqueConstraint(fields=["grading", "team"], name="team_overridden_once"),
        ]

    def __str__(self) -> str:
        return f"override of {self.person or self.team}"
