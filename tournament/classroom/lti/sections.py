"""The record of which student is in which section.

Each launch and each reading of a member list updates the record. The record decides where a grade
goes, even while a section's list cannot be read.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import TYPE_CHECKING

from django.db import transaction

from tournament.core.database.folding import fold
from tournament.core.errors import Refusal
from tournament.core.plurals import listed
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import AnyCourse, CourseRole, Enrolment

from . import connections
from .errors import PlatformError
from .messages import Member, Role
from .models import Connection, Platform, Product, SectionMember

if TYPE_CHECKING:
    from .remote.services import Client


class Placement:
    """The students of a course's sections, by their user IDs in the platform."""

    def __init__(self, course: AnyCourse) -> None:
        known = {one.pk: one for one in connections.of_course(course, even_disconnected=True)}
        self.sections = known
        self._of: dict[str, list[Connection]] = {}
        students = SectionMember.objects.filter(connection__in=list(known), is_staff=False)
        for user_id, section in students.order_by("connection").values_list(
            "user_id", "connection"
        ):
            self._of.setdefault(user_id, []).append(known[section])

    @property
    def user_ids(self) -> set[str]:
        """The students of all sections, including the closed and the disconnected ones."""
        return set(self._of)

    def sections_of(self, user_id: str) -> list[Connection]:
        return [one for one in self._of.get(user_id, ()) if one.is_connected and not one.is_closed]

    @cached_property
    def platform(self) -> Platform:
        """The learning platform that the course uses or last used. `sections` must not be empty."""
        sections = self.sections.values()
        return max(
            sections, key=lambda one: (one.is_connected, not one.is_removed, one.pk)
        ).platform

    def obstacle(self, user_id: str) -> str:
        """Return the reason why a student is in no section that can be sent grades."""
        name = self.platform.name
        if found := self._of.get(user_id):
            state = "closed" if found[0].is_connected else "disconnected"
            return f"This student's section, “{found[0].name}”, is {state}."
        if not any(one.members_url for one in self.sections.values() if not one.is_removed):
            return f"This student has not opened the link in {name} yet."
        if not user_id:
            return f"This student is not matched to anyone in {name}. Sync the roster."
        return f"This person is not an active student in {name}."


@dataclass
class MemberLists:
    """The member lists of the sections that could be read, and the other sections' errors."""

    members: dict[Connection, list[Member]] = field(default_factory=dict)
    failures: dict[Connection, str] = field(default_factory=dict)
    left: dict[Connection, set[str]] = field(default_factory=dict)  # since the previous reading

    @property
    def everyone(self) -> list[Member]:
        """All members, once each. If a person's roles differ between sections, student wins."""
        found: dict[str, Member] = {}
        for members in self.members.values():
            for one in members:
                if one.role == Role.STUDENT or one.user_id not in found:
                    found[one.user_id] = one
        return sorted(
            found.values(), key=lambda one: (fold(one.last_name), fold(one.first_name), one.user_id)
        )

    @property
    def notes(self) -> list[str]:
        """Messages about closed sections, and students who changed section or are in several."""
        titles: defaultdict[str, list[str]] = defaultdict(list)
        for section, members in self.members.items():
            for one in members:
                if one.role == Role.STUDENT:
                    titles[one.user_id].append(f"“{section.name}”")
        groups: defaultdict[str, list[str]] = defaultdict(list)
        for one in self.everyone:
            now = " and ".join(titles[one.user_id])
            if len(titles[one.user_id]) > 1:
                groups[f"These students are in {now}, and get their grades in each"].append(
                    str(one)
                )
            for section, ids in self.left.items():
                if now and one.user_id in ids:
                    text = f"These students moved from “{section.name}” to {now}, where their"
                    groups[f"{text} earlier grades must be sent again"].append(str(one))
        closed = [
            f"“{one.name}” is closed, because {one.platform} no longer lists any students in it."
            " They stay in this course, but can be sent no further grades."
            for one in self.members
            if one.is_closed
        ]
        return [*closed, *(f"{text}: {listed(names)}." for text, names in groups.items())]


def read_lists(clients: Sequence[Client]) -> MemberLists:
    """Read and store the member lists of those sections that have one."""
    lists = MemberLists()
    for client in (one for one in clients if one.connection.members_url):
        section = client.connection
        try:
            if not ((members := client.members()) or section.members.exists()):
                raise Refusal(f"{section.platform} lists nobody in this course.")
        except Refusal as error:
            lists.failures[section] = explain(error)
        else:
            lists.members[section] = members
    students = {one.user_id for one in lists.everyone if one.role == Role.STUDENT}
    for section, members in lists.members.items():
        lists.members[section], lists.left[section] = _store(section, members, students)
    return lists


def explain(error: Refusal) -> str:
    is_gone = isinstance(error, PlatformError) and error.status in (403, 404)
    return f"{error} The course may have ended or been deleted there." if is_gone else str(error)


def record_launch(section: Connection, member: Member) -> None:
    is_known = section.members.filter(user_id=member.user_id, is_staff=member.is_staff).exists()
    if member.role != Role.GUEST and not is_known:
        with transaction.atomic():
            if _lock(section):
                section.members.update_or_create(
                    user_id=member.user_id, defaults={"is_staff": member.is_staff}
                )


def forget(person: Enrolment) -> None:
    """Delete the record of a person's sections. The course must be locked."""
    sections = connections.of_course(person.course_id, even_disconnected=True)
    SectionMember.objects.filter(connection__in=sections, user_id=person.lti_id).delete()


def _store(
    section: Connection, members: list[Member], anywhere: set[str]
) -> tuple[list[Member], set[str]]:
    """Store a section's members, and return `(members, IDs of the students who left)`.

    Known tutors whom Moodle lists as students are returned as assistants. `anywhere` has the
    students listed in any section. A closed section keeps the students who are listed nowhere.
    """
    stored = dict(section.members.values_list("user_id", "is_staff"))
    hides_tutors = section.platform.product == Product.MOODLE
    wanted = {
        one.user_id: hides_tutors and stored.get(one.user_id, False)
        for one in members
        if one.role == Role.STUDENT
    }
    staff = Enrolment.objects.filter(course=section.course_id).exclude(role=CourseRole.STUDENT)
    staff_ids = set(staff.values_list("lti_id", flat=True))
    before, now = ({one for one in ids if not ids[one]} - staff_ids for ids in (stored, wanted))
    is_closed = not now and bool(before - anywhere)
    if is_closed:
        wanted |= dict.fromkeys(before - anywhere, False)
    if wanted != stored or is_closed != section.is_closed:
        section.is_closed = is_closed
        _replace(section, stored, wanted)
    tutor = Role.ASSISTANT.value
    members = [replace(one, role=tutor) if wanted.get(one.user_id) else one for one in members]
    return members, before - now


@transaction.atomic
def _replace(section: Connection, stored: dict[str, bool], wanted: dict[str, bool]) -> None:
    if _lock(section):
        old = [user_id for user_id, _ in stored.items() - wanted.items()]
        section.members.filter(user_id__in=old).delete()
        new = sorted(user_id for user_id, _ in wanted.items() - stored.items())
        rows = (SectionMember(connection=section, user_id=user_id) for user_id in new)
        SectionMember.objects.bulk_create(rows, 500, ignore_conflicts=True)
        Connection.objects.filter(pk=section.pk).update(is_closed=section.is_closed)


def _lock(section: Connection) -> bool:
    """Lock the section's course, and return False if the section has been removed."""
    lock(section.course_id, even_archived=True)
    return Connection.objects.filter(pk=section.pk, is_removed=False).exists()
