"""The part of the preview that says what the grades do to the platform's course total."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from django.urls import reverse

from tournament.classroom.grades.sending_guard import OVERLAP, SET_UP
from tournament.classroom.lti.course_total import CourseTotal, Prediction, is_known, predict
from tournament.classroom.lti.grade_plan import Plan
from tournament.classroom.lti.messages import Column
from tournament.classroom.lti.models import Product
from tournament.classroom.lti.status import transfers_of
from tournament.classroom.marks.text import format_score, plain
from tournament.core.obstacles import Obstacle
from tournament.core.plurals import counted, listed
from tournament.web.common.excerpt import Excerpt

from .send_preview import MAX_ROWS, earlier_course_note


@dataclass(frozen=True)
class Choice:
    """A link of `components/filters.html`."""

    word: str
    url: str
    current: bool
    count: None = None


@dataclass(frozen=True)
class CourseTotalCard:
    plan: Plan

    @cached_property
    def _prediction(self) -> Prediction:
        return predict(self.plan)

    @cached_property
    def totals(self) -> Excerpt[CourseTotal]:
        return Excerpt(self._prediction.totals, MAX_ROWS)

    @cached_property
    def choices(self) -> list[Choice]:
        """The links that choose between sending each grading and sending only the total, or []."""
        course, grading = self.plan.selection.course, self.plan.selection.grading
        part = grading or course.gradings.filter(weight__gt=0).exclude(published_at=None).first()
        if not (part and part.weight):
            return []
        return [
            Choice("Each column", reverse("grades:send", args=[part.pk]), grading is not None),
            Choice("Only the total", reverse("grades:send"), grading is None),
        ]

    @property
    def is_first_sending(self) -> bool:
        return not self.plan.selection.course.grades_sent

    @property
    def columns(self) -> str:
        """A phrase that lists the platform's columns that will hold this course's grades."""
        names = [
            f"“{column.label}”" + (f" ({plain(column.maximum)})" if column.maximum else "")
            for part in self.plan.sections
            for column in (*(one.column for one in part.others), part.column)
        ]
        return listed(list(dict.fromkeys(names)))

    @property
    def example(self) -> str:
        """A sentence with one student's predicted total on the platform.

        The student is the one whose total differs most from this site's, or else has most points.
        """
        if not is_known(self.plan):
            return "The result is not shown, because some of these columns could not be read now."
        totals = self.totals.items
        if not (one := max(totals, key=lambda t: (t.difference, t.points), default=None)):
            return ""
        text = (
            f"{one.person} will have {format_score(one.points, one.most)} ({plain(one.percent)}%)"
        )
        if one.here is not None and one.difference:
            differing = counted(len({t.person for t in totals if t.difference}), "student")
            return (
                f"From these columns, {text}, against {plain(one.here)}% here. The totals will"
                f" differ for {differing}."
            )
        is_same = one.here is not None and not self.plan.overlaps
        return f"From these columns, {text}." + " All percentages will be as here." * is_same

    @property
    def differs(self) -> bool:
        return any(one.difference for one in self.totals)

    @property
    def obstacles(self) -> list[Obstacle]:
        """The plan's obstacles, except for an overlap, which has its own question."""
        return [one for one in self.plan.obstacles if one.key != OVERLAP]

    @property
    def confirmed(self) -> list[str]:
        """The keys that start ticked. Weights that were set in the platform stay set there."""
        earlier = transfers_of(self.plan.selection.course).values_list("confirmed", flat=True)
        return [key for keys in earlier for key in keys or () if key.startswith(SET_UP)]

    @property
    def overlaps(self) -> str:
        return listed([f"“{label}”" for label in self.plan.overlaps])

    @property
    def overlap_warning(self) -> tuple[str, str]:
        """A warning in two halves, such as "Some marks would count twice," and "because ..."."""
        others = (one.grading for part in self.plan.sections for one in part.overlaps)
        own = self.plan.selection.grading
        if any(one == own or (part := one or own) is None or part.weight for one in others):
            return "Some marks would count twice,", "because they are also in"
        return "Marks without a weight would count,", "because these grades are added to"

    @property
    def rule(self) -> str:
        """The start of a sentence such as "By default, Moodle adds up the points in ..."."""
        platform = self.plan.sections[0].section.platform
        start = {
            Product.MOODLE: f"By default, {platform} adds up",
            Product.CANVAS: f"By default, the current score in {platform} adds up",
            Product.OTHER: f"{platform} probably adds up",
        }
        return f"{start[platform.product]} the points in"

    @property
    def unused(self) -> str:
        """The names of platform columns that count in its totals, but get no grades from here."""
        labels = (f"“{one.label}”{self._origin(one)}" for one in self._prediction.unused)
        return listed(list(dict.fromkeys(labels)))

    def _origin(self, unused: Column) -> str:
        prefix = self.plan.selection.tag_prefix
        is_own = unused.tag.startswith(prefix)
        return " (deleted here)" if is_own else earlier_course_note(unused, prefix)
