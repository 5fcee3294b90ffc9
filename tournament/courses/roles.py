"""What somebody is in each course of the site."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from django.db.models import OuterRef, Subquery

from tournament.agents.models import Membership

from .models import Course, Enrolment

if TYPE_CHECKING:
    from tournament.accounts.permissions import Person


@dataclass(frozen=True)
class Part:
    """`role` is empty for whoever is not in the course; `team` is a key."""

    course: Course
    role: str
    team: int | None


def parts_of(user: Person) -> dict[int, Part]:
    """By the key of the course, the oldest first. One query for a request."""
    found: dict[int, Part] | None = getattr(user, "_parts", None)
    if found is None:
        own = {"course": OuterRef("pk"), "user": user.pk or 0}
        courses = Course.objects.annotate(
            role=Subquery(Enrolment.objects.filter(has_left=False, **own).values("role")),
            team=Subquery(Membership.objects.filter(**own).values("team")),
        )
        found = {one.pk: Part(one, one.role or "", one.team) for one in courses}
        user._parts = found  # type: ignore[union-attr]
    return found
