"""The summary of a grading's grades, above its own table or the season table."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django.http import HttpRequest
from django.urls import reverse

from tournament.classroom.grades import selectors
from tournament.classroom.grades.comparison.overview import Overview
from tournament.classroom.marks.text import plain, rounded
from tournament.core.plurals import counted
from tournament.domain.tournaments.models import AuditEvent
from tournament.web.common.learning_platform import is_sent_in_total, sent_grades

MAX_NAMED, MAX_CAUSES = 30, 10
_RELEASED = "Released."


@dataclass(frozen=True)
class ColumnStatus:
    overview: Overview

    @cached_property
    def text(self) -> tuple[str, str]:
        """A label for the grades' release status, and the sentences that explain the status."""
        label, sentence = self._release
        if hidden := selectors.hidden_runs_note(self.overview.grading):
            return "Hidden results." if label == _RELEASED else label, hidden
        if self.overview.is_provisional:
            end = (
                "the last graded run" if self.overview.grading.series_id else "the late window ends"
            )
            sentence += f" They are provisional until {end}."
        return label, sentence

    @property
    def needs_entering(self) -> bool:
        grading = self.overview.grading
        return grading.is_manual and not (self.overview.people or grading.published_at)

    @cached_property
    def spread(self) -> str:
        overview = self.overview
        values = [f"{name} {plain(rounded(value))}" for name, value in overview.spread.items()]
        text = " · ".join([counted(len(overview.students), "student"), *values])
        return f"{text} of {plain(overview.grading.most)}" if values else ""

    @cached_property
    def causes(self) -> list[AuditEvent]:
        return selectors.causes_of_changes(self.overview.grading)[:MAX_CAUSES]

    @property
    def _release(self) -> tuple[str, str]:
        overview, grading = self.overview, self.overview.grading
        if not (overview.people or grading.published_at):
            if grading.source_name:
                return "No grades yet.", "They appear here when there are results."
            return "No grades yet.", "" if grading.is_manual else "No tournament has been chosen."
        if grading.tournament and grading.tournament.is_live:
            return "Provisional.", "The tournament has not finished."
        if not grading.published_at:
            return "Not released.", "Students cannot see these grades yet."
        earlier = "Students still see the last release."
        if overview.changes:
            label = f"{counted(overview.changes, 'grade')} would change."
            missing = overview.unreleased
            verb = "has" if missing == 1 else "have"
            lacking = f"{counted(missing, 'student')} {verb} no released grade yet."
            return label, lacking if missing else earlier
        if grading.has_unpublished_changes:
            return "Only explanations would change.", earlier
        return _RELEASED, "Students can see these grades."


def status_context(request: HttpRequest, overview: Overview) -> dict[str, Any]:
    """Return the context of `grades/_status.html`, `_ungraded.html` and `_exports.html`."""
    grading = overview.grading
    ungraded = overview.ungraded() if overview.people or grading.is_manual else []
    key = None if is_sent_in_total(request, grading) else grading.pk
    named = grading.course.enrolments.filter(pk__in=ungraded[:MAX_NAMED]).select_related("user")
    return {
        "overview": overview,
        "status": ColumnStatus(overview),
        "sent": sent_grades(request, key).get(key),
        "is_sent_in_total": key is None,
        "send_url": reverse("grades:send", args=[key] if key else []),
        "ungraded": len(ungraded),
        "named": named,
    }
