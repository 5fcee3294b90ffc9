"""Models for gradings, their calculated and released grades, and overrides."""

from __future__ import annotations

import json
from collections.abc import Iterable
from copy import deepcopy
from datetime import date
from decimal import Decimal
from typing import Any

from django.conf import settings
from django.db import models
from django.urls import reverse
from django.utils import timezone

from tournament.classroom.marks.document import write_parts
from tournament.classroom.marks.scheme import BY_BEATING, Measure, Part, Scheme
from tournament.core.background.work import Work
from tournament.domain.tournaments.graded_runs import RunKey, Scope, grades
from tournament.domain.tournaments.models import Tournament

from . import rules
from .explanations import Explanation
from .terms import FIELDS, Terms, document_of

MAX_COMMENT = 300
RULES = ("confidence", "nights", "best_runs", "late_penalty", "late_penalty_cap", "absent_get_zero")
"""With `parts` and `maximum`, the fields that define how results are converted into grades."""
SOURCE = ("tournament_id", "series_id", "first_day", "last_day")
"""The fields of a grading that define which results it uses."""


class Grading(models.Model):
    """A grading, which turns tournament results into one column of the gradebook.

    A grading grades one tournament, or the best runs of a series, or nothing yet.

    Read its current marks from `scheme`, and those of a run from `terms_of`.
    """

    course = models.ForeignKey("courses.Course", on_delete=models.PROTECT, related_name="gradings")
    tournament = models.ForeignKey(
        "tournaments.Tournament", on_delete=models.SET_NULL, null=True, related_name="gradings"
    )
    series = models.ForeignKey(
        "series.Series", on_delete=models.PROTECT, null=True, related_name="gradings"
    )
    # The grade is the average of the `best_runs` best runs of the series between the two days.
    best_runs = models.PositiveSmallIntegerField(default=1, db_default=1)
    first_day = models.DateField(null=True)
    last_day = models.DateField(null=True)
    name = models.CharField(max_length=60)
    parts = models.JSONField(null=True)  # see `marks.document`
    # The marks that count as 100%. None means the sum of the parts that are not extra credit.
    maximum = models.DecimalField(max_digits=6, decimal_places=2, null=True)
    # The confidence, in percent, that beating a baseline needs. None means winning the pairings.
    confidence = models.PositiveSmallIntegerField(null=True)
    nights = models.PositiveSmallIntegerField(default=1)
    absent_get_zero = models.BooleanField(default=False)
    # The percentage of the maximum mark that each started day of lateness costs.
    late_penalty = models.DecimalField(max_digits=5, decimal_places=2, default=0, db_default=0)
    # The most that lateness can cost, as a percentage of the maximum mark. None means no limit.
    late_penalty_cap = models.DecimalField(max_digits=5, decimal_places=2, null=True)
    # Objects with the `terms` that some `runs` have kept (see `terms.py`), oldest first.
    earlier_terms = models.JSONField(null=True)
    # Set for a manual column, whose grades staff enter as overrides.
    manual_maximum = models.DecimalField(max_digits=6, decimal_places=2, null=True)
    # The weight in the term's total, relative to the other gradings'. None until staff choose it.
    weight = models.DecimalField(max_digits=5, decimal_places=2, null=True)
    is_shown_to_students = models.BooleanField(default=False, db_default=False)
    published_at = models.DateTimeField(null=True)
    # Whether a release would change any grade or explanation. See `unreleased`.
    has_unpublished_changes = models.BooleanField(default=False, db_default=False)
    # A digest of the data from which the grading's `CalculatedGrade` rows were calculated.
    calculated_from = models.CharField(max_length=64, default="", db_default="")

    released_runs: frozenset[int] = frozenset()
    """The IDs of tournaments with hidden results that count as public, to preview a release."""
    loaded_sources: list[Any] | None = None
    """The result of `source_tournaments`, kept by a page whose selectors would repeat it."""
    _read: tuple[dict[str, Any], Terms, dict[int | None, Terms]] | None = None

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
    def scheme(self) -> Scheme:
        return self.terms.scheme

    @property
    def terms(self) -> Terms:
        """The current marking scheme and late penalty, which apply to runs not yet started."""
        return self._terms()[0]

    def terms_of(self, run: int | None) -> Terms:
        """Return the terms of the tournament with this ID."""
        current, earlier = self._terms()
        return earlier.get(run, current)

    @property
    def all_terms(self) -> list[Terms]:
        """Return the distinct `Terms` of this grading's runs, with the current terms last."""
        current, earlier = self._terms()
        return list({id(one): one for one in (*earlier.values(), current)}.values())

    def _terms(self) -> tuple[Terms, dict[int | None, Terms]]:
        """Return (current terms, earlier terms by run ID), cached until a field changes."""
        values = {name: getattr(self, name) for name in (*FIELDS, "earlier_terms")}
        if self._read is None or self._read[0] != values:
            earlier: dict[int | None, Terms] = {}
            for group in self.earlier_terms or ():
                earlier |= dict.fromkeys(group["runs"], Terms.read(group["terms"]))
            self._read = deepcopy(values), Terms.read(document_of(values)), earlier
        return self._read[1:]

    @staticmethod
    def fields_for(parts: Iterable[Part]) -> dict[str, Any]:
        """Return the `Grading` field values for a marking scheme that consists of `parts`."""
        return {"parts": write_parts(parts, int)}

    @property
    def most(self) -> Decimal:
        """The maximum total number of marks. Extra credit can exceed it."""
        return self.scheme.most if self.manual_maximum is None else self.manual_maximum

    @property
    def is_manual(self) -> bool:
        return self.manual_maximum is not None

    @property
    def threshold_marks(self) -> dict[int, Decimal]:
        """The marks for beating each baseline team, by its primary key, lowest marks first."""
        part = self.scheme.part(Measure.BASELINES)
        return part.baseline_marks if part else {}

    @property
    def compares_with_baselines(self) -> bool:
        return any(map(self.scheme.part, BY_BEATING))

    @property
    def needs_ratings(self) -> bool:
        return any(one.needs_ratings for one in self.all_terms)

    @property
    def has_late_penalty(self) -> bool:
        return any(one.late.daily for one in self.all_terms)

    @property
    def digest_values(self) -> list[object]:
        """The grading's settings, as input for the digests that detect a change to the grading."""
        terms = document_of({name: getattr(self, name) for name in FIELDS})
        others = (getattr(self, name) for name in (*RULES, *SOURCE) if name not in FIELDS)
        return [json.dumps([terms, self.earlier_terms], sort_keys=True), *others]

    @property
    def scope(self) -> Scope:
        return Scope(self.tournament_id, self.series_id, self.first_day, self.last_day)

    def covers(self, day: date) -> bool:
        """Return True if this grading would grade a run of its series on this day."""
        return grades(self.scope, RunKey(None, self.series_id, day))

    def is_for(self, run: Tournament) -> bool:
        """Return True if this grading grades the tournament, which may be unsaved."""
        return grades(self.scope, RunKey.of(run))

    @property
    def source_name(self) -> str:
        return str(self.tournament or self.series or "")


class Grade(models.Model):
    """One person's released grade under a grading. It changes only when released again."""

    grading = models.ForeignKey(Grading, on_delete=models.CASCADE, related_name="grades")
    person = models.ForeignKey("courses.Enrolment", on_delete=models.CASCADE, related_name="grades")
    entry = models.ForeignKey(
        "tournaments.Entry", on_delete=models.PROTECT, null=True, related_name="+"
    )
    value = models.DecimalField(max_digits=7, decimal_places=2)
    most = models.DecimalField(max_digits=7, decimal_places=2)
    reason = models.TextField()
    outline = models.TextField(default="")  # see `Explanation`
    # A provisional grade follows the results in both directions. Only a final one is kept.
    is_provisional = models.BooleanField(default=False, db_default=False)
    is_excused = models.BooleanField(default=False, db_default=False)
    # The team that the student is graded with. Grades of earlier releases have only `entry`.
    team = models.ForeignKey("agents.Team", on_delete=models.SET_NULL, null=True, related_name="+")
    # The grade before overrides. Both fields are None if it equals `value` and `reason`. If the
    # grade comes from overrides alone, `base_value` is None and `base_reason` is empty.
    base_value = models.DecimalField(max_digits=7, decimal_places=2, null=True)
    base_reason = models.TextField(null=True)  # noqa: DJ001
    base_outline = models.TextField(default="")
    # The next three fields are None for grades of earlier releases.
    published_at = models.DateTimeField(null=True)
    sanctions = models.JSONField(null=True)  # see `rules.Sanctions`
    runs = models.JSONField(null=True)  # primary keys of the tournaments that the grade reveals
    # In a series, the marks of each run that the student played, as text by the run's primary key.
    run_marks = models.JSONField(null=True)
    basis = models.TextField(default="")  # see `Basis`; empty before release 0.18
    # The grade `before` the latest release that changed something, and the `steps` from there.
    changes = models.JSONField(null=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["grading", "person"], name="graded_once")]

    def __str__(self) -> str:
        return str(rules.Mark(self.value, self.most, is_excused=self.is_excused))

    @property
    def explanation(self) -> Explanation:
        return Explanation(self.reason, self.outline)


class CalculatedGrade(models.Model):
    """One person's grade according to the current results, before overrides. Only staff see it."""

    grading = models.ForeignKey(Grading, on_delete=models.CASCADE, related_name="calculated")
    person = models.ForeignKey("courses.Enrolment", on_delete=models.CASCADE, related_name="+")
    entry = models.ForeignKey(
        "tournaments.Entry", on_delete=models.CASCADE, null=True, related_name="+"
    )
    value = models.DecimalField(max_digits=7, decimal_places=2)
    reason = models.TextField()
    outline = models.TextField(default="")
    is_provisional = models.BooleanField(default=False, db_default=False)
    sanctions = models.JSONField(null=True)
    basis = models.TextField(default="")

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["grading", "person"], name="calculated_once")
        ]

    def __str__(self) -> str:
        return str(self.value)


class Recalculation(Work):
    """A request to bring the calculated grades of a grading up to date."""

    grading = models.ForeignKey(
        Grading, on_delete=models.DO_NOTHING, db_constraint=False, related_name="+"
    )

    def __str__(self) -> str:
        return f"grades of scheme {self.grading_id}"


class Override(models.Model):
    """A change that staff made to the grade of either one person or one team."""

    class Kind(models.TextChoices):
        SET = rules.SET, "Set the grade"
        ADJUST = rules.ADJUST, "Add or deduct marks"
        EXCUSE = rules.EXCUSE, "Excuse"

    grading = models.ForeignKey(Grading, on_delete=models.CASCADE, related_name="overrides")
    person = models.ForeignKey(
        "courses.Enrolment", on_delete=models.CASCADE, null=True, related_name="overrides"
    )
    team = models.ForeignKey("agents.Team", on_delete=models.CASCADE, null=True, related_name="+")
    kind = models.CharField(max_length=6, choices=Kind)
    value = models.DecimalField(max_digits=7, decimal_places=2)
    # The grading's maximum when `value` was entered. `value` is scaled if the maximum changes.
    maximum = models.DecimalField(max_digits=7, decimal_places=2, null=True)
    is_extra_credit = models.BooleanField(default=False)  # the grade may exceed the maximum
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


class OverrideMember(models.Model):
    """A student to whom a team's override applies, recorded when the override is first saved."""

    grading = models.ForeignKey(Grading, on_delete=models.CASCADE, related_name="override_members")
    override = models.ForeignKey(Override, on_delete=models.CASCADE, related_name="members")
    person = models.ForeignKey(
        "courses.Enrolment", on_delete=models.CASCADE, related_name="team_overrides"
    )

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["grading", "person"], name="one_team_override_a_person")
        ]

    def __str__(self) -> str:
        return f"{self.person} in {self.override}"


class OverrideEvent(models.Model):
    """Links an entry in the course's activity log to the grade that it is about."""

    event = models.OneToOneField(
        "agents.CourseEvent", on_delete=models.CASCADE, related_name="override"
    )
    grading = models.ForeignKey(Grading, on_delete=models.SET_NULL, null=True, related_name="+")
    person = models.ForeignKey(
        "courses.Enrolment", on_delete=models.SET_NULL, null=True, related_name="override_events"
    )
    team = models.ForeignKey("agents.Team", on_delete=models.SET_NULL, null=True, related_name="+")

    def __str__(self) -> str:
        return str(self.event)
