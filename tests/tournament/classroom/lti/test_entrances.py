"""Tests for the pages that lead a student of a connected course through the platform and back."""

import re
from html import escape

import pytest
from django.test import Client

from tests.seed_site import PASSWORD
from tests.tournament.classroom.lti.book import student
from tests.tournament.classroom.lti.fake_platform import FIRST, SECOND
from tests.tournament.classroom.lti.steps import (
    SYNC,
    in_canvas,
    launch,
    path_of,
    signed_in,
    submit,
    sync,
)
from tests.tournament.classroom.rosters.import_helpers import import_roster
from tournament.classroom.lti.models import Connection
from tournament.domain.accounts.models import Identity, User
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.courses.models import Course

pytestmark = pytest.mark.usefixtures("connection")
SIGN_IN = "/accounts/sign-in/"


def links(page):
    """Return the platform's links, which must come before any form for a password."""
    urls = [one.url for one in page.context["platform"].links]
    assert all(escape(url) in page.text.partition('type="password"')[0] for url in urls)
    return urls


@pytest.fixture
def join_link(platform):
    anna = launch(platform, platform.anna).client
    anna.post("/my-team/found/", {"name": "Owls"})
    members = anna.get("/my-team/members/", follow=True).text
    return re.search(r"/teams/[\w-]+/join/\w+/", members)[0]


def test_a_join_link_leads_through_moodle_and_back(join_link, moodle, client):
    assert links(client.get(join_link)) == [moodle.link_url(FIRST)]
    page = launch(moodle, moodle.lin, client)
    assert path_of(page) == join_link
    submit(page)
    assert team_of(student("lwei")).name == "Owls"
    assert path_of(launch(moodle, moodle.lin, client)) == "/courses/first/my-team/"


@pytest.mark.slow
def test_every_entrance_returns_to_the_wanted_page(staff, moodle):
    import_roster(staff, "Email\nother@uni.example")
    invitation = f"/join/{student('other').token}/"
    Course.objects.update(is_private=True)
    for start, wanted in (
        ("/leaderboard/?page=1", "/leaderboard/?page=1"),
        (f"{SIGN_IN}?next=/play/", "/play/"),
        ("/accounts/sign-up/?next=/my-team/grades/", "/my-team/grades/"),
        ("/accounts/tokens/", "/accounts/tokens/"),
        (invitation, invitation),
        (f"{SIGN_IN}?next=https://other.example/", "/courses/first/my-team/"),
    ):
        page = Client().get(start, follow=True)
        assert links(page) == [moodle.link_url(FIRST)], start
        assert launch(moodle, moodle.anna, page.client).wsgi_request.get_full_path() == wanted


@pytest.mark.slow
def test_the_way_back_stays_on_this_site_and_skips_background_requests(moodle, client):
    client.cookies["lti-next"] = "//other.example/"
    assert path_of(launch(moodle, moodle.anna, client)) == "/courses/first/my-team/"
    dialog = {"Sec-Fetch-Mode": "cors", "Referer": "http://testserver/play/"}
    page = Client().get("/accounts/sign-up/?next=/my-team/", headers=dialog)
    assert path_of(launch(moodle, moodle.anna, page.client)) == "/play/"


@pytest.mark.slow
def test_each_section_has_a_link_and_other_courses_have_none(moodle, connect, client, robotics):
    connect(SECOND)
    Connection.objects.filter(context_id=FIRST).update(link_id="")  # as after an upgrade
    wanted = {"next": "/courses/first/my-team/"}
    course_page = f"{moodle.url}/course/view.php?id={FIRST}"
    assert links(client.get(SIGN_IN, wanted)) == [course_page, moodle.link_url(SECOND)]
    launch(moodle, moodle.anna)
    assert links(client.get(SIGN_IN, wanted))[0] == moodle.link_url(FIRST)
    page = client.get(SIGN_IN, {"next": f"/courses/{robotics.slug}/my-team/"})
    assert (links(page), "Is your course in Moodle?" in page.text) == ([], True)


@pytest.mark.slow
@in_canvas
def test_canvas_is_entered_at_the_institutions_course_page(platform, client):
    page = client.get(SIGN_IN)
    assert links(page) == [f"{platform.url}/courses/{FIRST}"]
    assert "open Pacman Tournament" in page.text


@pytest.fixture
def stray(staff, make_user):
    """An account that Anna made with her private address."""
    sync(staff)
    user = make_user("anna77", email="anna@private.example")
    User.objects.filter(pk=user.pk).update(first_name="Anna", last_name="Muller")
    return user


@pytest.mark.slow
def test_a_launch_asks_before_it_gives_a_namesake_a_second_account(stray, moodle):
    client = Client()
    client.get(SIGN_IN, {"next": "/play/"})
    assert "already have an account" in launch(moodle, moodle.anna, client).text
    form = client.get("/lti/account/link/", follow=True)
    assert form.context["platform"] is None
    page = submit(submit(form, username="anna77", password=PASSWORD))
    assert (path_of(page), student("amuller").user) == ("/play/", stray)
    assert signed_in(launch(moodle, moodle.lin))


@pytest.mark.slow
def test_a_sync_offers_to_merge_an_account_that_the_platform_does_not_know(stray, staff, moodle):
    second = signed_in(submit(launch(moodle, moodle.anna)))
    page = staff.get(SYNC)
    assert "anna77" in page.text
    submit(staff.get(re.search(r"/people/\d+/merge/\d+/", page.text)[0]))
    assert (student("amuller").user, student("amuller").lti_id) == (stray, moodle.anna)
    assert second.enrolments.get().has_left
    assert not staff.get(SYNC).context["review"].unmatched


@pytest.mark.slow
def test_a_student_can_set_a_password_after_the_platform_closes(
    moodle, client, mailoutbox, settings
):
    settings.EMAIL_HOST = "127.0.0.1"
    page = launch(moodle, moodle.anna)
    assert "/accounts/reset/" in page.client.get("/accounts/").text
    lin = signed_in(launch(moodle, moodle.lin))
    Identity.objects.create(user=lin, provider="https://login.uni.example", uid="lin")
    for login in ("lwei", "amuller"):
        client.post("/accounts/reset/", {"email": f"{login}@uni.example"})
    [message] = mailoutbox
    form = client.get(re.search(r"/accounts/reset/\S+", message.body)[0], follow=True)
    form = submit(form, new_password1=PASSWORD, new_password2=PASSWORD)
    done = submit(form, username="amuller@uni.example", password=PASSWORD)
    assert signed_in(done) == signed_in(page)
    assert "/accounts/reset/" not in client.get("/accounts/").text
