"""Models for grading schemes and published grades."""

from __future__ import annotations

from decimal import Decimal

from django.db import models
from django.urls import reverse


class Grading(models.Model):
    """A grading scheme, which turns the results of a tournament into grades.

    Each `for_*` field is the maximum number of marks for one component of the grade.
    """

    tournament = models.ForeignKey(
        "tournaments.Tournament", on_delete=models.PROTECT, related_name="gradings"
    )
    name = models.CharField(max_length=60)
    for_playing = models.DecimalField(max_digits=6, decimal_places=2, default=0)
    for_baselines = models.DecimalField(max_digits=6, decimal_places=2, default=0)
    for_place = models.DecimalField(max_digits=6, decimal_places=2, default=0)
    for_points = models.DecimalField(max_digits=6, decimal_places=2, default=0)
    baselines = models.JSONField(default=list)  # primary keys of the baseline teams to beat
    confidence = models.PositiveSmallIntegerField(default=90)
    nights = models.PositiveSmallIntegerField(default=1)
    absent_get_zero = models.BooleanField(default=False)
    published_at = models.DateTimeField(null=True)

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return self.name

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
