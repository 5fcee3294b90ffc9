"""Queries about the people enrolled in a course."""

from __future__ import annotations

from django.db.models import Case, Exists, OuterRef, Q, QuerySet, Subquery, When

from tournament.core.database import folding
from tournament.core.database.folding import Folded
from tournament.domain.accounts.models import User
from tournament.domain.accounts.name_search import Likeness, NameIndex
from tournament.domain.agents.models import Membership, MergedAccount, Team
from tournament.domain.courses.models import AnyCourse, CourseRole, Enrolment, role_with_article

_STUDENT = Q(role=CourseRole.STUDENT)
FILTERS = {
    "": ("All", Q(has_left=False)),
    "absent": ("Not yet registered", Q(has_left=False, user__is_placeholder=True)),
    "alone": ("Without a team", Q(has_left=False, team_slug__isnull=True) & _STUDENT),
    "staff": ("Staff", Q(has_left=False) & ~_STUDENT),
    "left": ("Left the course", Q(has_left=True)),
}
NOT_CLOSED = Q(user__is_active=True) | Q(user__is_placeholder=True)
"""Filter that excludes enrolments whose account has been closed."""
_NAMES = ("first_name", "last_name", "user__first_name", "user__last_name")
_DETAILS = ("email", "login", "number", "user__username", "user__shown_name", "user__email")


def people(course: AnyCourse, show: str = "", search: str = "") -> QuerySet[Enrolment]:
    """Return a course's enrolments, staff first, annotated with `team_name` and `team_slug`.

    `show` is a key of `FILTERS`. `search` is matched against names, email addresses, logins and
    student numbers.
    """
    own = Membership.objects.filter(course=course, user=OuterRef("user"))
    found = Enrolment.objects.filter(course=course).annotate(
        team_name=Subquery(own.values("team__name")), team_slug=Subquery(own.values("team__slug"))
    )
    if search:
        found = found.filter(pk__in=matching(found, search))
    names = map(Folded, ("last_name", "first_name", "user__username"))
    found = found.order_by(Case(When(_STUDENT, then=1), default=0), *names, "pk")
    return found.filter(FILTERS[show][1]).select_related("user", "mail")


def matching(found: QuerySet[Enrolment], text: str, *more_fields: str) -> set[int]:
    """Return the IDs of the enrolments in `found` whose name or other details match `text`."""
    rows = found.order_by().values_list("pk", *_NAMES)
    names = NameIndex((row[0], f"{row[at]} {row[at + 1]}".strip()) for row in rows for at in (1, 3))
    containing = folding.search(found, (*_NAMES, *_DETAILS, *more_fields), text)
    return {*containing, *names.find(text, Likeness.FEWER_WORDS)}


def unclaimed_entries() -> QuerySet[Enrolment]:
    """Return the people on active courses' rosters who are not linked to an account yet."""
    waiting = Enrolment.objects.filter(FILTERS["absent"][1], course__archived_at=None)
    return waiting.select_related("course", "user")


def unclaimed_entries_for(user: User) -> QuerySet[Enrolment]:
    """Return the unclaimed roster entries that have the same email address as `user`.

    A match is no proof of identity, because anyone can sign up with any address.
    """
    return unclaimed_entries().filter(email=user.email)


def may_be_invited(user: User, course: AnyCourse) -> bool:
    """Return True if a roster entry in the course may be waiting for `user`.

    The answer ignores an unproved address, or anyone could find out who is on the roster.
    """
    waiting = unclaimed_entries().filter(course=course)
    if user.email_is_proved:
        return waiting.filter(email=user.email).exists()
    is_listed = user.enrolments.filter(course=course, on_roster=True).exists()
    return not is_listed and waiting.exists()


def borrowed_addresses(course: AnyCourse) -> set[int]:
    """Return the IDs of the enrolments whose account has an address that the roster gives another.

    A file of grades must omit it, or a learning platform would give their grade to its owner.
    """
    enrolled = Enrolment.objects.filter(course=course)
    listed = set(enrolled.exclude(email="").values_list("email", flat=True))
    typed = enrolled.filter(email="", user__email_is_proved=False).values_list("pk", "user__email")
    return {key for key, address in typed if address in listed}


def team_of(person: Enrolment) -> Team | None:
    return Team.objects.filter(course=person.course_id, members=person.user_id).first()


def merges(course: AnyCourse) -> QuerySet[MergedAccount]:
    """Return the course's account merges, except where the duplicate was enrolled again."""
    enrolled = Enrolment.objects.filter(course=course, user=OuterRef("user"), has_left=False)
    found = MergedAccount.objects.filter(~Exists(enrolled), person__course=course)
    return found.select_related("user", "person__user")


def merged_into(person: Enrolment) -> Enrolment | None:
    merge = merges(person.course_id).filter(user=person.user_id).last()
    return merge.person if merge else None


def invitation_text(person: Enrolment) -> str:
    """Return the invitation message for a roster entry, naming the inviter, course and team."""
    by, team = person.invited_by, team_of(person)
    who = f"{by.get_full_name() or by} invited you" if by and by.is_active else "You are invited"
    staff = "" if person.role == CourseRole.STUDENT else f" as {role_with_article(person.role)}"
    own_team = f" Your team is {team}." if team else ""
    return f"{who} to join the course {person.course}{staff}.{own_team}"
