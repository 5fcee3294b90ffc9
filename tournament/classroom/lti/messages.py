"""Parsing of a platform's launches, members, grade columns and results. Does no I/O."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum
from typing import Any

from tournament.classroom.tables.identifiers import extract_email
from tournament.core.digests import repr_digest
from tournament.domain.courses.models import MAX_TEXT

CLOCK_TOLERANCE = 60
"""Seconds by which a platform's clock may differ from ours."""
CLAIM = "https://purl.imsglobal.org/spec/lti/claim/"
_GRADES_CLAIM = "https://purl.imsglobal.org/spec/lti-ags/claim/endpoint"
_MEMBERS_CLAIM = "https://purl.imsglobal.org/spec/lti-nrps/claim/namesroleservice"
_MAX_ID, _MAX_SCORE = 255, 10**6
# Launches name a role by its URI, and Moodle's member list by its short name.
_COURSE_ROLE = re.compile(r"(?:http://purl\.imsglobal\.org/vocab/lis/v2/membership[#/])?([\w#]+)")


class Role(StrEnum):
    """A role in the platform's course. The roster import recognises the values."""

    STUDENT = "Student"
    ASSISTANT = "Teaching assistant"
    INSTRUCTOR = "Instructor"
    GUEST = "Guest"


@dataclass(frozen=True)
class Member:
    """A platform's user. Everything except the ID and the role can be withheld, or be untrue."""

    user_id: str
    role: str
    first_name: str
    last_name: str
    email: str
    login: str
    number: str

    def __str__(self) -> str:
        return self.name or self.email or self.login or f"user {self.user_id}"

    @property
    def name(self) -> str:
        return f"{self.first_name} {self.last_name}".strip()

    @property
    def is_staff(self) -> bool:
        return self.role in (Role.ASSISTANT, Role.INSTRUCTOR)


@dataclass(frozen=True)
class Launch:
    """A user's verified visit from a learning platform. `details` has `Connection` fields."""

    platform_id: int
    deployment_id: str
    context_id: str
    details: dict[str, Any]
    member: Member

    @property
    def key(self) -> str:
        """A digest of the user and the platform's course, the same for all their launches."""
        return repr_digest((self.platform_id, self.context_id, self.member.user_id))

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Launch:
        return cls(**{**data, "member": Member(**data["member"])})


@dataclass(frozen=True)
class Column:
    """A column of the platform's gradebook, which LTI calls a line item."""

    url: str
    label: str
    maximum: Decimal | None  # None if the platform does not reveal it
    tag: str = ""


@dataclass(frozen=True)
class Result:
    """A student's entry in a column. `score` is None if it has no grade."""

    score: Decimal | None
    maximum: Decimal
    comment: str


def read_launch(platform_id: int, claims: Mapping[str, Any]) -> Launch:
    """Parse an LTI launch. Raises ValueError unless `claims` identify a user and a course."""
    context, grades = _object(claims, CLAIM + "context"), _object(claims, _GRADES_CLAIM)
    details = {
        "title": _text(context.get("title")) or _text(context.get("label")) or "Untitled course",
        "short_name": _text(context.get("label")),
        "link_id": _text(_object(claims, CLAIM + "resource_link").get("id")),
        "members_url": _string(_object(claims, _MEMBERS_CLAIM).get("context_memberships_url")),
        "columns_url": _string(grades.get("lineitems")),
        "link_column_url": _string(grades.get("lineitem")),
        "grade_scopes": _strings(grades.get("scope")),
    }
    person = {
        **claims,
        "user_id": claims.get("sub"),
        "roles": claims.get(CLAIM + "roles"),
        "ext_user_username": _object(claims, CLAIM + "ext").get("user_username"),
        "lis_person_sourcedid": _object(claims, CLAIM + "lis").get("person_sourcedid"),
    }
    deployment_id = identifier(claims.get(CLAIM + "deployment_id"))
    context_id = identifier(context.get("id"))
    return Launch(platform_id, deployment_id, context_id, details, read_member(person))


def read_member(data: Mapping[str, Any]) -> Member:
    family, number = _text(data.get("family_name")), _text(data.get("lis_person_sourcedid"))
    return Member(
        user_id=identifier(data.get("user_id")),
        role=_role(_strings(data.get("roles"))).value,
        first_name=family and _text(data.get("given_name")),
        last_name=family or _text(data.get("name")) or _text(data.get("given_name")),
        email=extract_email(_string(data.get("email"))),
        login=_text(data.get("ext_user_username")).lower(),
        number="" if number.startswith("$") else number,  # a variable that has no value
    )


def is_active(member: Mapping[str, Any]) -> bool:
    is_test_student = _is_test_student(_strings(member.get("roles")))
    return (member.get("status") or "Active") == "Active" and not is_test_student


def read_error(data: object) -> str:
    """Return the reason in the body of one of Canvas's errors, or ""."""
    errors = data.get("errors") if isinstance(data, dict) else None
    first = errors[0] if isinstance(errors, list) and errors else errors
    return _text(first.get("message")) if isinstance(first, dict) else ""


def read_column(data: Mapping[str, Any]) -> Column:
    if not (url := _string(data.get("id"))):
        raise ValueError("a column has no URL")
    label = _text(data.get("label")) or "Untitled column"
    return Column(url, label, _number(data.get("scoreMaximum")), _text(data.get("tag")))


def read_result(data: Mapping[str, Any]) -> tuple[str, Result]:
    """Parse one entry of a platform's grade column into (platform's user ID, result)."""
    maximum = _number(data.get("resultMaximum")) or Decimal(1)  # the standard's default
    result = Result(_number(data.get("resultScore")), maximum, _string(data.get("comment")))
    return identifier(data.get("userId")), result


def identifier(value: object) -> str:
    """Return an ID as text. Moodle can write the same ID as a number or as text."""
    text = str(value) if type(value) in (str, int) else ""
    if not (0 < len(text) <= _MAX_ID and text.isprintable()):
        raise ValueError("an ID is missing or invalid")
    return text


def _role(roles: list[str]) -> Role:
    """Return the user's role in this course, even if they are an instructor elsewhere."""
    if _is_test_student(roles):
        return Role.GUEST
    found = filter(None, map(_COURSE_ROLE.fullmatch, roles))
    names = {name for one in found for name in one[1].split("#")}
    if "TeachingAssistant" in names:
        return Role.ASSISTANT
    if names & {"Instructor", "ContentDeveloper", "Administrator", "Manager"}:
        return Role.INSTRUCTOR
    if "Learner" in names:
        return Role.STUDENT
    is_administrator = any(role.endswith("person#Administrator") for role in roles)
    return Role.INSTRUCTOR if is_administrator else Role.GUEST


def _is_test_student(roles: list[str]) -> bool:
    return any(role.endswith("#TestUser") for role in roles)


def _object(data: Mapping[str, Any], name: str) -> Mapping[str, Any]:
    value = data.get(name)
    return value if isinstance(value, dict) else {}


def _string(value: object) -> str:
    return re.sub("[\0\ud800-\udfff]", "", value) if isinstance(value, str) else ""


def _strings(value: object) -> list[str]:
    return list(map(_string, value)) if isinstance(value, list) else []


def _text(value: object) -> str:
    text = str(value) if type(value) is int else _string(value)
    return " ".join(text.split())[:MAX_TEXT]


def _number(value: Any) -> Decimal | None:
    if value is None:
        return None
    number = float(value)
    if not math.isfinite(number) or abs(number) > _MAX_SCORE:
        raise ValueError("a grade is out of range")
    return Decimal(f"{number:.5f}")
