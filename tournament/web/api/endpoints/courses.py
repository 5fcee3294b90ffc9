"""Endpoints for courses."""

from __future__ import annotations

from typing import Any

from django.http import HttpRequest
from ninja import Field, Query, Router, Schema

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import CourseRole
from tournament.domain.permissions import CourseAccess, Resource, course_access
from tournament.web.api.access import BearerToken
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.schemas import TeamReference
from tournament.web.common.current_course import current_access

router = Router(tags=["Courses"])


class Course(Schema):
    slug: str
    name: str
    url: str
    time_zone: str
    is_archived: bool
    role: CourseRole | None = Field(
        description="Your role, or null if you are not enrolled. Staff count as students unless"
        " the token has the scope `staff`."
    )
    team: TeamReference | None = Field(description="Your team in this course.")


@router.get("/courses", auth=BearerToken(Resource.STANDINGS), response=Page[Course])
def list_courses(request: HttpRequest, query: Query[PageQuery]) -> dict[str, Any]:
    """List the courses that you can see, oldest first."""
    accesses = course_access(request.user).values()
    visible = [one for one in accesses if one.is_visible and not one.course.deleted_at]
    return paginate(request, query, visible, _describe)


@router.get("/courses/{slug:course}", auth=BearerToken(Resource.STANDINGS), response=Course)
def get_course(request: HttpRequest, course: str) -> Course:
    """Return a course, with your role and team in it."""
    return _describe([current_access(request)])[0]


def _describe(accesses: list[CourseAccess]) -> list[Course]:
    teams = Team.objects.in_bulk([one.team for one in accesses if one.team])
    return [
        Course(
            slug=one.course.slug,
            name=one.course.name,
            url=one.course.link,
            time_zone=one.course.zone.key,
            is_archived=bool(one.course.archived_at),
            role=CourseRole(one.role) if one.role else None,
            team=TeamReference.from_orm(teams[one.team]) if one.team else None,
        )
        for one in accesses
    ]
