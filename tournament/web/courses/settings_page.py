"""Rendering of a course's *Settings* page, shared by the views of the page's two forms."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render

from tournament.classroom.archive_warnings import archive_consequence, archive_warnings
from tournament.classroom.lti import connections
from tournament.domain.agents.models import BY_STRENGTH, Agent, Team
from tournament.domain.agents.selectors import TeamRow, team_rows
from tournament.domain.games.labels import game_summary
from tournament.domain.games.selectors import game_of
from tournament.domain.permissions import Resource
from tournament.results.agent_status import failing_ids
from tournament.web.agents.forms import BaselineForm
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of

from .forms import CourseSettingsForm


@dataclass(frozen=True)
class BaselineRow:
    team: Team
    latest: Agent | None
    can_move: bool

    @property
    def notes(self) -> str:
        is_published = self.latest and self.latest.published
        source = "source code published" if is_published else "source code private"
        return f"{source}, retired" if self.team.retired else source


def baseline_rows(baselines: Sequence[TeamRow]) -> list[BaselineRow]:
    return [
        BaselineRow(one.team, one.latest, can_move=len(baselines) > 1 and not one.team.retired)
        for one in baselines
    ]


def render_settings(
    request: HttpRequest,
    *,
    form: CourseSettingsForm | None = None,
    baseline_form: BaselineForm | None = None,
) -> HttpResponse:
    course = course_of(request)
    form = form or CourseSettingsForm(course=course)
    baseline_form = baseline_form or BaselineForm()
    lines = team_rows(course.teams.filter(is_baseline=True).order_by("retired", *BY_STRENGTH))
    sections = connections.of_course(course, even_disconnected=True)
    context: dict[str, Any] = {
        "form": form,
        "game": game_summary(game_of(course)),
        "baseline_form": baseline_form,
        "is_baseline_form_open": bool(baseline_form.errors) or not lines,
        "lines": baseline_rows(lines),
        "sections": [one for one in sections if not one.is_removed],
        "failing": failing_ids(one.latest for one in lines if one.latest),
    }
    if may(request, Resource.OWN_COURSE) and not course.archived_at:
        context["archive_warnings"] = archive_warnings(course)
        context["archive_consequence"] = archive_consequence(course)
    status = 422 if form.errors or baseline_form.errors else 200
    return render(request, "courses/settings.html", context, status=status)
