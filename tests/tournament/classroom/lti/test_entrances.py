"""Tests for the pages that lead a student of a connected course through the platform and back."""

import re
from datetime import timedelta
from html import escape
from urllib.parse import urlsplit

import pytest
from django.test import Client
from django.utils.timezone import now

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
from tournament.domain.agents.models import Invitation, Team
from tournament.domain.courses.models import Course

pytestmark = pytest.mark.usefixtures("connection")
SIGN_IN, DAY = "/accounts/sign-in/", timedelta(days=1)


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


def test_every_entrance_returns_to_the_wanted_page(staff, moodle):
    import_roster(staff, "Name,Email\nAnna Mueller,other@uni.example")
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


def test_a_launch_ends_on_no_page_of_another_course_or_person(staff, moodle, robotics, make_user):
    import_roster(staff, "Name,Email\nOther Person,other@uni.example\n,nameless@uni.example")
    lin = launch(moodle, moodle.lin).client
    lin.post("/my-team/found/", {"name": "Owls"})
    team, user = team_of(student("lwei")), student("lwei").user
    elsewhere = Team.objects.create(course=robotics, name="Bots", slug="bots")
    invitee = make_user("invitee")

    def invitation(**to):
        row = Invitation.objects.create(team=team, invited_by=user, expires_at=now() + DAY, **to)
        return urlsplit(row.link).path

    own, home = invitation(email="amuller@uni.example"), "/courses/first/my-team/"
    for start, wanted in (
        (f"{robotics.get_absolute_url()}leaderboard/", home),
        (elsewhere.get_absolute_url(), home),
        (f"/join/{student('other').token}/", home),
        (f"/join/{student('nameless').token}/", home),
        (invitation(email="other@uni.example"), home),
        (invitation(invitee=invitee), home),
        ("/instructor/", home),
        ("/tournaments/999/", home),
        ("/no-such-page/", home),
        ("/courses/deleted/leaderboard/", home),
        (own, own),
        ("/leaderboard/?page=1", "/courses/first/leaderboard/?page=1"),
        ("/accounts/tokens/", "/accounts/tokens/"),
    ):
        page = launch(moodle, moodle.anna, Client().get(SIGN_IN, {"next": start}).client)
        assert (page.status_code, page.wsgi_request.get_full_path()) == (200, wanted), start
    assert page.client.get("/instructor/").status_code == 403


def test_the_next_user_of_a_browser_does_not_inherit_a_page(join_link, moodle, client, bob):
    submit(client.get(SIGN_IN, {"next": join_link}), username="bob", password=PASSWORD)
    assert (
        path_of(submit(launch(moodle, moodle.lin, client), other="")) == "/courses/first/my-team/"
    )


def test_the_button_follows_the_activity_and_the_course_page_is_offered_too(staff, moodle, client):
    moodle.replace_activity(FIRST, is_deleted=True)
    assert escape(moodle.course_url(FIRST)) in client.get(SIGN_IN).text
    launch(moodle, moodle.tess)
    assert links(client.get(SIGN_IN)) == [moodle.link_url(FIRST)]


@pytest.mark.parametrize("short_names", [("AI-1", "AI-2"), ("AI", "AI"), (None, None)])
def test_sections_with_one_title_can_be_told_apart(short_names, platform, connect, client):
    platform.titles[SECOND] = platform.titles[FIRST]
    platform.short_names = dict(zip((FIRST, SECOND), short_names, strict=True))
    launch(platform, platform.anna)
    connect(SECOND)
    labels = [one.label for one in client.get(SIGN_IN).context["platform"].links]
    assert len(set(labels)) == 2
    assert all((name or "") in label for name, label in zip(short_names, labels, strict=True))


def test_the_way_back_stays_on_this_site_and_skips_background_requests(moodle, client):
    client.cookies["lti-next"] = "//other.example/"
    assert path_of(launch(moodle, moodle.anna, client)) == "/courses/first/my-team/"
    dialog = {"Sec-Fetch-Mode": "cors", "Referer": "http://testserver/play/"}
    page = Client().get("/accounts/sign-up/?next=/my-team/", headers=dialog)
    assert path_of(launch(moodle, moodle.anna, page.client)) == "/play/"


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
    User.objects.filter(pk=user.pk).update(first_name="Anna", last_name="Mueller")
    return user


def test_a_launch_asks_before_it_gives_a_namesake_a_second_account(stray, moodle):
    client = Client()
    client.get(SIGN_IN, {"next": "/play/"})
    assert "already have an account" in launch(moodle, moodle.anna, client).text
    form = client.get("/lti/account/link/", follow=True)
    assert form.context["platform"] is None
    page = submit(submit(form, username="anna77", password=PASSWORD))
    assert (path_of(page), student("amuller").user) == ("/play/", stray)
    assert signed_in(launch(moodle, moodle.lin))


@pytest.mark.parametrize(("given", "family"), [("Soren", "Dordevic"), ("Djordjevic", "SOEREN A.")])
def test_a_name_that_was_typed_without_its_letters_gets_the_question_too(
    given, family, stray, staff, moodle
):
    User.objects.filter(pk=stray.pk).update(first_name=given, last_name=family)
    page = launch(moodle, moodle.add("Søren", "Đorđević", "sd"))
    assert (signed_in(page), path_of(page)) == (None, "/lti/account/")


def test_a_sync_offers_to_merge_an_account_that_the_platform_does_not_know(stray, staff, moodle):
    second = signed_in(submit(launch(moodle, moodle.anna)))
    page = staff.get(SYNC)
    assert "anna77" in page.text
    submit(staff.get(re.search(r"/people/\d+/merge/\d+/", page.text)[0]))
    assert (student("amuller").user, student("amuller").lti_id) == (stray, moodle.anna)
    assert second.enrolments.get().has_left
    assert not staff.get(SYNC).context["review"].unmatched


def test_a_student_can_set_a_password_after_the_platform_closes(
    moodle, client, mailoutbox, settings
):
    settings.HAS_MAIL_SERVER = True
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
