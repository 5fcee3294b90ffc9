"""Who may join and see a course, as one choice that sets `anyone_joins` and `is_private`."""

from __future__ import annotations

from django.db import models

from tournament.domain.courses.models import Course

_NAMES = {
    "open": ("Open", "a public contest, which anyone can join and watch"),
    "members": ("Members only", "anyone can join; members see results"),
    "roster_public": ("Roster, public", "by invitation; anyone sees results"),
    "roster": ("Private", "only people you invite can join and see results"),
}


def _choice(value: str) -> tuple[str, str]:
    return value, ": ".join(_NAMES[value])


class Access(models.TextChoices):
    ROSTER = _choice("roster")
    ROSTER_PUBLIC = _choice("roster_public")
    MEMBERS = _choice("members")
    OPEN = _choice("open")

    @classmethod
    def of(cls, course: Course) -> Access:
        if course.anyone_joins:
            return cls.MEMBERS if course.is_private else cls.OPEN
        return cls.ROSTER if course.is_private else cls.ROSTER_PUBLIC

    @classmethod
    def offered(cls, kept: object) -> list[tuple[str, str]]:
        """Return a form's choices: `ROSTER`, `OPEN` and the course's own, `kept`."""
        return [(one.value, one.label) for one in cls if one in (cls.ROSTER, cls.OPEN, kept)]

    @property
    def short_label(self) -> str:
        return _NAMES[self.value][0]

    def course_fields(self) -> dict[str, bool]:
        return {
            "anyone_joins": self in (Access.OPEN, Access.MEMBERS),
            "is_private": self in (Access.MEMBERS, Access.ROSTER),
        }
