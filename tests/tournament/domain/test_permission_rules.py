"""Tests for the functions of `domain/permissions.py`. `test_permissions.py` covers the pages."""

from datetime import UTC, datetime

import pytest
from django.contrib.auth.models import AnonymousUser
from django.core.exceptions import PermissionDenied

from tournament.domain import permissions
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Membership, Team
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.permissions import CourseAccess, Resource

COURSE, OTHER_COURSE = Course(pk=1), Course(pk=2)
TEAM, OTHER_TEAM = Team(pk=2, course=COURSE), Team(pk=1, course=COURSE)
PUBLIC = {"standings", "replay", "gif", "image", "play", "boinc", "volunteers"}
STUDENT = PUBLIC | {"account"}
MEMBER = STUDENT | {"logs", "source", "upload"}
ASSISTANT = STUDENT | {"logs", "source", "staff", "teams", "overrides"}
INSTRUCTOR = ASSISTANT | {"manage", "sequel"}


def person(role, team=None, **course):
    """Return a user whose access is already loaded. The role None is an anonymous visitor."""
    user = AnonymousUser() if role is None else User(username="ada")
    user._course_access = {
        1: CourseAccess(Course(pk=1, **course), role or "", team and team.pk),
        2: CourseAccess(Course(pk=2, is_private=False), "", None),
    }
    return user


def granted(user, scope):
    return {one for one in Resource if permissions.allowed(user, one, scope)}


@pytest.mark.parametrize(
    ("role", "team", "resources"),
    [
        (None, None, PUBLIC),
        ("", None, STUDENT),
        ("student", OTHER_TEAM, STUDENT),
        ("student", TEAM, MEMBER),
        ("assistant", None, ASSISTANT),
        ("assistant", TEAM, ASSISTANT | MEMBER),
        ("instructor", None, INSTRUCTOR),
        ("owner", None, INSTRUCTOR | {"own"}),
    ],
)
def test_each_role_has_its_resources_and_only_reads_an_archived_course(role, team, resources):
    assert granted(person(role, team), TEAM) == resources
    archived = person(role, team, archived_at=datetime(2026, 3, 1, tzinfo=UTC))
    assert granted(archived, TEAM) == resources - {"upload", "teams", "overrides", "manage"}


def test_a_role_applies_only_in_its_course():
    user = person("instructor")
    assert granted(user, COURSE) == INSTRUCTOR
    assert granted(user, OTHER_COURSE) == granted(user, None) == STUDENT


def test_membership_applies_neither_to_another_team_nor_to_a_course_with_the_same_key():
    user = person("student", OTHER_TEAM)
    assert permissions.is_member(user, OTHER_TEAM)
    assert not permissions.is_member(user, TEAM)
    assert granted(user, COURSE) == STUDENT


@pytest.mark.parametrize(
    ("role", "team", "is_private", "hides_names", "sees"),
    [
        (None, None, False, False, False),
        ("", None, False, False, False),
        ("", None, True, False, False),
        ("student", None, True, False, True),
        ("student", OTHER_TEAM, False, True, False),
        ("student", TEAM, True, True, True),
        ("assistant", None, True, True, True),
    ],
)
def test_who_sees_the_members_of_a_team(role, team, is_private, hides_names, sees):
    user = person(role, team, is_private=is_private, hides_names=hides_names)
    assert permissions.may_see_members(user, TEAM) is sees


def test_a_private_course_is_hidden_from_everyone_who_is_not_enrolled():
    assert permissions.hidden_courses(person("", is_private=True)) == [1]
    assert permissions.hidden_courses(person("student", is_private=True)) == []


def test_a_visitor_is_asked_to_sign_in_and_a_user_is_denied():
    permissions.require(person("student", TEAM), Resource.LOGS, TEAM)
    with pytest.raises(permissions.SignInNeeded):
        permissions.require(person(None), Resource.LOGS, TEAM)
    with pytest.raises(PermissionDenied, match="logs"):
        permissions.require(person("student"), Resource.LOGS, TEAM)


def test_a_refusal_names_the_archived_course_only_if_that_is_the_reason():
    archived = {"name": "AI 2026", "archived_at": datetime(2026, 3, 1, tzinfo=UTC)}
    with pytest.raises(permissions.CourseArchived, match="AI 2026"):
        permissions.require(person("instructor", **archived), Resource("manage"), COURSE)
    with pytest.raises(PermissionDenied) as refusal:
        permissions.require(person("student", **archived), Resource("manage"), COURSE)
    assert not isinstance(refusal.value, permissions.CourseArchived)


@pytest.mark.parametrize("role", ["student", "assistant", "instructor", "owner"])
def test_dropping_staff_rights_keeps_the_team_and_enrols_nobody(role):
    user = person(role, TEAM)
    permissions.drop_staff_rights(user)
    assert accesses(user) == [("student", TEAM.pk, False), ("", None, False)]


def accesses(user):
    found = permissions.course_access(user).values()
    return [(one.role, one.team, one.is_student_view) for one in found]


@pytest.fixture
def enrolled(db):
    """User 1 teaches one course, studies in a second and has left a third. User 2 is in none."""
    permissions._access_query.cache_clear()
    user, _ = User.objects.bulk_create(
        User(pk=pk, username=f"user{pk}", email=f"user{pk}@example.org") for pk in (1, 2)
    )
    for pk, role, has_left in ((11, "owner", False), (12, "student", False), (13, "owner", True)):
        course = Course.objects.create(pk=pk, name=f"Course {pk}", slug=f"course-{pk}")
        Enrolment.objects.create(course=course, user=user, role=role, has_left=has_left)
        if not has_left:
            team = Team.objects.create(pk=pk + 10, course=course, name="Team", slug=f"team-{pk}")
            Membership.objects.create(course=course, team=team, user=user)
    return user


def test_one_query_loads_the_role_and_team_in_every_course(enrolled, django_assert_num_queries):
    with django_assert_num_queries(1):
        assert accesses(enrolled)[-3:] == [
            ("owner", 21, False),
            ("student", 22, False),
            ("", None, False),
        ]
        assert permissions.course_access(enrolled)[12].course.slug == "course-12"
        assert not permissions.is_viewing_as_student(enrolled)
    for other in (User(pk=2), AnonymousUser()):
        assert set(accesses(other)) == {("", None, False)}


def test_the_student_view_changes_only_the_courses_in_which_the_user_is_staff(enrolled):
    permissions.view_as_student(enrolled)
    assert accesses(enrolled)[-3:] == [
        ("student", None, True),
        ("student", 22, False),
        ("", None, False),
    ]
    assert permissions.is_viewing_as_student(enrolled)
