"""Tests for the verification of launches, and for connecting a course."""

import jwt
import pytest
from django.test import Client

from tests.seed_site import PASSWORD
from tests.tournament.classroom.lti.fake_platform import CLAIM
from tests.tournament.classroom.lti.steps import (
    SYNC,
    launch,
    path_of,
    post_launch,
    signed_in,
    start_login,
    submit,
)
from tournament.classroom.courses.lifecycle import archive, create_course
from tournament.classroom.lti.messages import Role, read_member
from tournament.classroom.lti.models import Connection, OneTimeToken
from tournament.domain.accounts.models import Identity, User

pytestmark = pytest.mark.database


def test_a_launch_works_once(connection, moodle, client):
    fields = start_login(moodle, client, moodle.anna)
    cookies = client.cookies.output(header="")
    assert path_of(post_launch(client, fields)) == "/courses/first/my-team/"
    client.logout()
    client.cookies.load(cookies)
    again = post_launch(client, fields)
    assert (again.status_code, signed_in(again)) == (403, None)
    assert "already been used" in again.text


def test_a_launch_works_only_in_the_browser_that_started_and_posted_it(connection, moodle):
    starter = Client()
    fields = start_login(moodle, starter, moodle.anna)
    posted = Client().post("/lti/launch/", fields)
    assert fields["state"] not in posted.url
    assert starter.get("/lti/finish/", {"launch": fields["state"]}).status_code == 403
    assert "cookie" in Client().get(posted.url).text
    assert starter.get(posted.url).status_code == 403
    assert not Identity.objects.exists()


def test_clocks_may_differ_by_a_minute(connection, moodle):
    for offset, message in ((59, ""), (-115, ""), (65, "clocks"), (-125, "expired")):
        moodle.clock_offset = offset
        page = launch(moodle, moodle.anna)
        assert bool(signed_in(page)) != bool(message)
        assert message in page.text


def test_a_forged_or_incomplete_launch_signs_nobody_in(connection, moodle, client):
    wrong_claims = [
        {"aud": "another-tool"},
        {"iss": "https://moodle.other.example"},
        {"exp": None},
        {"sub": None},
        {"sub": "x" * 300},
        {CLAIM + "context": "3"},
        {CLAIM + "version": "1.1"},
        {CLAIM + "deployment_id": "8"},
        {CLAIM + "message_type": "LtiSubmissionReviewRequest"},
    ]
    forms = [start_login(moodle, client, moodle.anna, **claims) for claims in wrong_claims]
    valid, other = (start_login(moodle, client, user) for user in (moodle.anna, moodle.lin))
    head, body, signature = valid["id_token"].split(".")
    claims = jwt.decode(valid["id_token"], options={"verify_signature": False})
    kid = {"kid": jwt.get_unverified_header(valid["id_token"])["kid"]}
    tokens = [
        f"{head}.{other['id_token'].split('.')[1]}.{signature}",
        other["id_token"],  # has the nonce of another login
        jwt.encode(claims, None, "none", kid),
        jwt.encode(claims, jwt.Key.load("x" * 32, "HS256"), "HS256", kid),
        *(f"{head}.{body}", "W10.W10.W10", "ü.ü.ü", ""),
    ]
    forms += [valid | {"id_token": token} for token in tokens]
    for form in [*forms, valid | {"state": "999-" + "0" * 32}, {}]:
        assert post_launch(client, form).status_code == 403, form
    assert not Identity.objects.exists()
    assert signed_in(post_launch(client, valid))


def test_a_rotated_key_works_at_once_and_the_old_one_no_longer(connection, moodle, client):
    assert signed_in(launch(moodle, moodle.anna))
    old = start_login(moodle, client, moodle.anna)
    moodle.key_name = "second"
    assert "could not verify" in post_launch(client, old).text
    assert signed_in(launch(moodle, moodle.anna))
    moodle.intercept = lambda request: (None, "", {})
    assert "Moodle is not responding" in launch(moodle, moodle.anna).text


def test_only_the_login_may_be_framed_and_it_stores_nothing(moodle, client):
    fields = moodle.login_fields(moodle.anna) | {"lti_message_hint": '"><script>'}
    page = client.post("/lti/login/", fields, headers={"Sec-Fetch-Dest": "iframe"})
    assert 'target="_blank"' in page.text
    assert "<script>" not in page.text
    assert "X-Frame-Options" not in page
    assert "frame-ancestors" not in page["Content-Security-Policy"]
    assert not page.cookies
    assert submit(page, iss="https://other.example").status_code == 403
    assert client.get("/lti/login/", fields).url.startswith(moodle.endpoints()["auth_url"])
    assert not OneTimeToken.objects.exists()
    assert launch(moodle, moodle.tess)["X-Frame-Options"] == "DENY"


def test_an_instructor_signs_in_once_and_chooses_a_course(moodle, ada, robotics, course):
    assert "not connected to a course yet" in launch(moodle, moodle.anna).text
    page = submit(launch(moodle, moodle.tess), username="ada", password=PASSWORD)
    assert page.context["courses"] == [course]
    assert path_of(submit(page, course=robotics.pk)) == "/lti/connect/"
    assert not Connection.objects.exists()
    assert path_of(submit(page)) == f"/courses/first{SYNC}"
    page = launch(moodle, moodle.tess)
    assert (signed_in(page), path_of(page)) == (ada, "/courses/first/instructor/")
    assert User.objects.count() == 2


def test_a_launch_alone_grants_no_staff_rights(moodle, bob, ada, client_of, course, connect):
    admin = moodle.add("Al", "Admin", "admin", role="administrator")
    assert submit(launch(moodle, admin, client_of(bob)), course=course.pk).context["courses"] == []
    student = launch(moodle, moodle.anna, client_of(ada)).client
    assert student.post("/lti/connect/", {"course": course.pk}).status_code == 403
    assert not Connection.objects.exists()
    connect()
    type(course).objects.update(anyone_joins=False)
    page = submit(launch(moodle, admin))
    assert "not on the staff" in page.text
    assert not signed_in(page).enrolments.exists()
    assert page.client.get("/instructor/").status_code == 403


def test_a_reused_course_moves_from_the_archived_course_to_the_next(staff, moodle, course, ada):
    anna = signed_in(launch(moodle, moodle.anna))
    archive(course=course)
    assert signed_in(launch(moodle, moodle.anna)) == anna
    assert "archived" in launch(moodle, moodle.lin).text
    following = create_course(name="Next term", owner=ada)
    assert path_of(submit(launch(moodle, moodle.tess, staff))) == "/courses/first/instructor/"
    submit(staff.get("/lti/connect/"), course=following.pk)
    assert Connection.objects.get(is_connected=True).course == following
    assert path_of(launch(moodle, moodle.anna)) == "/courses/next-term/my-team/"


def test_another_context_works_once_it_is_connected_as_a_section(staff, moodle):
    moodle.context_id = "4"
    assert "not connected" in launch(moodle, moodle.anna).text
    page = launch(moodle, moodle.tess, staff)
    assert "as another section" in page.text
    submit(page)
    assert signed_in(launch(moodle, moodle.anna)) == signed_in(
        launch(moodle, moodle.anna, None, "3")
    )
    staff.post("/instructor/course/disconnect/")
    assert not Connection.objects.filter(is_connected=True).exists()


def test_a_request_without_a_launch_is_not_logged_as_an_error(moodle, client, caplog):
    assert client.get("/lti/launch/").status_code == 200
    assert not caplog.records


@pytest.mark.parametrize(
    ("roles", "expected"),
    [
        (["membership#Learner", "institution/person#Instructor"], Role.STUDENT),
        (["membership#Instructor", "membership/Instructor#TeachingAssistant"], Role.ASSISTANT),
        (["membership#Learner", "membership#Instructor"], Role.INSTRUCTOR),
        (["institution/person#Administrator"], Role.INSTRUCTOR),
        (["membership#Mentor", "institution/person#Student"], Role.GUEST),
    ],
)
def test_only_roles_in_the_course_count(roles, expected):
    roles = [f"http://purl.imsglobal.org/vocab/lis/v2/{one}" for one in roles]
    assert read_member({"user_id": 1, "roles": roles}).role == expected
