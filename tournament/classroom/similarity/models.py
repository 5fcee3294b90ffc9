"""The model for code that staff have marked as a course's starter code."""

from __future__ import annotations

from django.db import models

MAX_FIRST_LINE = 100


class StarterCode(models.Model):
    """A group of shared code that the similarity check ignores in all of a course's tournaments.

    `key` and `fingerprints` are those of the `Group`. `first_line` and `teams` let staff recognise
    the code after its tournament has been deleted. A row never changes.
    """

    course = models.ForeignKey("courses.Course", on_delete=models.PROTECT, related_name="+")
    key = models.CharField(max_length=16)
    fingerprints = models.JSONField()
    first_line = models.CharField(max_length=MAX_FIRST_LINE)
    teams = models.PositiveIntegerField()

    class Meta:
        ordering = ["pk"]
        constraints = [models.UniqueConstraint(fields=["course", "key"], name="starter_code_once")]

    def __str__(self) -> str:
        return self.first_line
