"""Models for a course's starter code and reference solutions, and for comparisons with them."""

from __future__ import annotations

from django.conf import settings
from django.db import models

from tournament.core.background.work import Work

MAX_FIRST_LINE = MAX_FILENAME = 100


class StarterCode(models.Model):
    """Code that the similarity check ignores in all of a course's tournaments. Never updated.

    `key` and `fingerprints` are copied from a `Group` of shared code. Staff recognise the code by
    its `first_line` (with file and line numbers) and the number of `teams` that had it, even after
    the tournament is deleted. For an uploaded file, these are its name and 0.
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


class ReferenceSource(models.Model):
    """A course's reference solutions: a stored zip, or the submissions of an `earlier` course."""

    course = models.ForeignKey("courses.Course", on_delete=models.PROTECT, related_name="+")
    filename = models.CharField(max_length=MAX_FILENAME, blank=True, default="")
    sha256 = models.CharField(max_length=64, blank=True, default="")
    solutions = models.PositiveIntegerField(default=0)
    earlier = models.ForeignKey(
        "courses.Course", null=True, on_delete=models.PROTECT, related_name="+"
    )
    # The instructor of `earlier` who included it.
    added_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, null=True, on_delete=models.SET_NULL, related_name="+"
    )

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return str(self.earlier or self.filename)


class SimilarityCheck(Work):
    """A stored comparison of a tournament's code with reference solutions. `inputs` hashes both."""

    tournament = models.ForeignKey(
        "tournaments.Tournament", on_delete=models.DO_NOTHING, db_constraint=False, related_name="+"
    )
    inputs = models.CharField(max_length=64)
    result = models.JSONField(null=True, default=None)

    class Meta(Work.Meta):
        constraints = [
            models.UniqueConstraint(fields=["tournament", "inputs"], name="similarity_checked_once")
        ]

    def __str__(self) -> str:
        return f"code similarity in tournament {self.tournament_id}"
