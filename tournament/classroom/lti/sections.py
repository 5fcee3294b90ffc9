"""The record of which student is in which section.

Each launch and each reading of a member list updates it. It decides where a grade goes, also while
a section's list cannot be read.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from django.db import transaction

from tournament.core.database.folding import fold
from tournament.core.errors import Refusal
from tournament.core.plurals import listed
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import AnyCourse, Enrolment

from . import connections
from .errors import PlatformError
from .messages import Member, Role
from .models import Connection, Product, SectionMember, SentGrade

if TYPE_CHECKING:
    from .remote.services import Client


class Placement:
    """The students of a course's sections, by their user IDs in the platform."""

    def __init__(self, course: AnyCourse) -> None:
        known = {one.pk: one for one in connections.of_course(course, even_disconnected=True)}
        self._sections = list(known.values())
        self._of: dict[str, list[Connection]] = {}
        students = SectionMember.objects.filter(connection__in=list(known), is_staff=False)
        for user_id, section in students.order_by("connection").values_list(
            "user_id", "connection"
        ):
            self._of.setdefault(user_id, []).append(known[section])

    @property
    def user_ids(self) -> set[str]:
        """The students of all sections, including the disconnected ones."""
        return set(self._of)

    def sections_of(self, user_id: str) -> list[Connection]:
        return [one for one in self._of.get(user_id, ()) if one.is_connected]

    def obstacle(self, user_id: str) -> str:
        """Return the reason why a student is in no connected section."""
        name = self._sections[0].platform.name
        if found := self._of.get(user_id):
            return f"This student's section, “{found[0].title}”, is disconnected."
        if not any(one.members_url for one in self._sections):
            return f"This student has not opened the link in {name} yet."
        if not user_id:
            return f"This student is not matched to anyone in {name}. Sync the roster."
        return f"This person is not an active student in {name}."


@dataclass
class MemberLists:
    """The sections that could be read, and the error of each other one."""

    members: dict[Connection, list[Member]] = field(default_factory=dict)
    failures: dict[Connection, str] = field(default_factory=dict)
    left: dict[Connection, set[str]] = field(default_factory=dict)  # since the previous reading

    @property
    def everyone(self) -> list[Member]:
        """Each person once. A student of one section is a student, whatever they are in another."""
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
        """A sentence for each group of students who have moved or are in several sections."""
        titles: defaultdict[str, list[str]] = defaultdict(list)
        for section, members in self.members.items():
            for one in members:
                if one.role == Role.STUDENT:
                    titles[one.user_id].append(f"“{section.title}”")
        groups: defaultdict[str, list[str]] = defaultdict(list)
        for one in self.everyone:
            now = " and ".join(titles[one.user_id])
            if len(titles[one.user_id]) > 1:
                groups[f"These students are in {now}, and get their grades in each"].append(
                    str(one)
                )
            for section, ids in self.left.items():
                if now and one.user_id in ids:
                    text = f"These students moved from “{section.title}” to {now}, where their"
                    groups[f"{text} earlier grades must be sent again"].append(str(one))
        return [f"{text}: {listed(names)}." for text, names in groups.items()]


def read_lists(clients: Sequence[Client]) -> MemberLists:
    """Read and store the member lists of those sections that have one."""
    lists = MemberLists()
    for client in clients:
        section = client.connection
        if not section.members_url:
            continue
        try:
            if not (members := client.members()):
                raise Refusal(f"{section.platform} lists nobody in this course.")
        except Refusal as error:
            lists.failures[section] = explain(error)
        else:
            lists.members[section], lists.left[section] = _store(section, members)
    return lists


def explain(error: Refusal) -> str:
    """Describe the failure of a request for a whole section."""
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


def _store(section: Connection, members: list[Member]) -> tuple[list[Member], set[str]]:
    """Return the members with their true roles, and the IDs of the students who have left."""
    stored = dict(section.members.values_list("user_id", "is_staff"))
    hides_tutors = section.platform.product == Product.MOODLE
    wanted = {
        one.user_id: hides_tutors and stored.get(one.user_id, False)
        for one in members
        if one.role == Role.STUDENT
    }
    outdated = [user_id for user_id, is_staff in stored.items() if wanted.get(user_id) != is_staff]
    left = {user_id for user_id in outdated if not stored[user_id]}
    if wanted != stored:
        with transaction.atomic():
            if _lock(section):
                _replace(
                    section, outdated, [one for one in wanted if stored.get(one) != wanted[one]]
                )
    tutor = Role.ASSISTANT.value
    return [replace(one, role=tutor) if wanted.get(one.user_id) else one for one in members], left


def _replace(section: Connection, old: list[str], new: list[str]) -> None:
    """Moodle drops the grades of an unenrolled student, and does not restore them on a return."""
    section.members.filter(user_id__in=old).delete()
    rows = (SectionMember(connection=section, user_id=user_id) for user_id in new)
    SectionMember.objects.bulk_create(rows, 500, ignore_conflicts=True)
    theirs = SentGrade.objects.filter(transfer__connection=section, person__lti_id__in=old)
    theirs.withdraw("The student was not in this section for a time. Send the grades again.")


def _lock(section: Connection) -> bool:
    """Lock the section's course, and return False if the section has been deleted."""
    lock(section.course_id, even_archived=True)
    return Connection.objects.filter(pk=section.pk).exists()
