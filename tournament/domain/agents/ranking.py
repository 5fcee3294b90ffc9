"""The rules for membership of the class, and for whether a team is ranked.

Only a ranked team plays in a tournament, so only its results reach standings, seeds, ratings, marks
and the similarity check. The start of a tournament records the answer in each entry's state, so
that later changes to a team alter no result.
"""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q, QuerySet

from tournament.domain.agents.models import Membership, Ranking, Team
from tournament.domain.courses.models import AnyCourse, CourseRole, Enrolment

_IS_LISTED = Q(on_roster=True) | Q(is_admitted=True) | ~Q(lti_id="")


def ranked() -> Q:
    """Return a filter for the teams that are ranked in a tournament that starts now."""
    is_chosen = Q(ranking__in=(Ranking.RANKED, Ranking.UNCONFIRMED))
    return is_chosen | (Q(ranking=Ranking.BY_MEMBERS) & of_the_class())


def is_ranked(team: Team) -> bool:
    return Team.objects.filter(ranked(), pk=team.pk).exists()


def of_the_class() -> Q:
    """Return a filter for the teams with a student, whom the roster must list if there is one.

    It includes teams without members, because they play only if staff provided or selected them.
    """
    counts = Q(Exists(_enrolment().filter(_IS_LISTED))) | ~Exists(_roster(OuterRef("course")))
    return ~Q(Exists(_members())) | Q(Exists(_students().filter(counts)))


def has_student() -> Q:
    """Return a filter for the teams with a member who is not on the staff."""
    return Q(Exists(_students()))


def has_roster(course: AnyCourse) -> bool:
    return _roster(course).exists()


def class_members(course: AnyCourse) -> QuerySet[Enrolment]:
    """Return the people whom staff have listed or added, or everyone if there is no roster."""
    enrolled = Enrolment.objects.filter(course=course, has_left=False)
    return enrolled.filter(_IS_LISTED | ~Exists(_roster(course)))


def _roster(course: AnyCourse | OuterRef) -> QuerySet[Enrolment]:
    listed = Enrolment.objects.filter(role=CourseRole.STUDENT, has_left=False, on_roster=True)
    return listed.filter(course=course)


def _members() -> QuerySet[Membership]:
    return Membership.objects.filter(team=OuterRef("pk"))


def _students() -> QuerySet[Membership]:
    return _members().filter(~Exists(_enrolment().exclude(role=CourseRole.STUDENT)))


def _enrolment() -> QuerySet[Enrolment]:
    """Return a subquery for the enrolment of the outer query's `Membership`."""
    return Enrolment.objects.filter(course=OuterRef("course"), user=OuterRef("user"))
