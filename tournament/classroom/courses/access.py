"""A course's access, as one choice that stands for `anyone_joins` and `is_private`."""

from __future__ import annotations

from django.db import models

from tournament.domain.courses.models import Course


class Access(models.TextChoices):
    OPEN = "open", "Open: anyone can join and see results"
    MEMBERS = "members", "Members only: anyone can join; members see results"
    ROSTER_PUBLIC = (
        "roster_public",
        "Roster, public: by invitation; anyone sees results",
    )
    ROSTER = "roster", "Roster, private: by invitation; members see results"

    @classmethod
    def of(cls, course: Course) -> Access:
        return cls.combining(anyone_joins=course.anyone_joins, is_private=course.is_private)

    @classmethod
    def combining(cls, *, anyone_joins: bool, is_private: bool) -> Access:
        if anyone_joins:
            return cls.MEMBERS if is_private else cls.OPEN
        return cls.ROSTER if is_private else cls.ROSTER_PUBLIC

    @property
    def short_label(self) -> str:
        return self.label.partition(":")[0]

    def course_fields(self) -> dict[str, bool]:
        return {
            "anyone_joins": self in (Access.OPEN, Access.MEMBERS),
            "is_private": self in (Access.MEMBERS, Access.ROSTER),
        }
