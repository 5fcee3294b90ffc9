"""Tests for inviting the people on a roster and linking roster entries to accounts."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
import time_machine
from django.utils import timezone

from tests.live_site import free_port
from tests.site_fixtures import PASSWORD
from tests.tournament.built_once import built_once
from tests.tournament.classroom.rosters.import_helpers import (
    import_roster,
    review,
    roster_entry,
    teams,
    text_of,
)
from tests.tournament.core.mail.smtp_server import use_mail_server
from tests.tournament.factories import add_agent, enter_teams, make_tournament, store_totals
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team

pytestmark = pytest.mark.database
INVITATION_TEXT = "ada invited you to join the course Pacman. Your team is Foxes."
SIGN_UP_FORM = {"username": "zoe", "email": "zoe@home.example", "password": PASSWORD}


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture(autouse=True)
@built_once
def _roster(staff):
    import_roster(staff)


def test_an_invitation_names_sender_course_and_team_and_works_once(
    client, anonymous, finish_work, mailoutbox, settings
):
    settings.REGISTRATION = "invite"  # The roster link replaces the invite code.
    finish_work()
    link = roster_entry("zoe").link
    (mail,) = (one for one in mailoutbox if link in one.body)
    assert (mail.to, INVITATION_TEXT in mail.body) == (["zoe@uni.example"], True)
    assert INVITATION_TEXT in text_of(client.get(link))
    assert INVITATION_TEXT in text_of(
        client.get(f"/accounts/sign-in/?next=/join/{roster_entry('zoe').token}/")
    )
    page = text_of(client.post(link, SIGN_UP_FORM, follow=True))
    assert INVITATION_TEXT in page
    assert "Yan Li" in text_of(client.get("/my-team/members/"))
    assert roster_entry("zoe").user.memberships.get().is_lead
    assert User.objects.filter(is_placeholder=True).count() == 2
    assert (
        anonymous.post(link, SIGN_UP_FORM | {"username": "x", "email": "x@x.example"}).status_code
        == 404
    )
    assert "Yan" not in text_of(anonymous.get("/teams/foxes/"))


def test_an_account_claims_only_one_roster_entry_and_keeps_its_team(client_of, bob, bobs_team):
    client = client_of(bob)
    assert INVITATION_TEXT in text_of(client.get(roster_entry("zoe").link))
    client.post(roster_entry("zoe").link)
    assert "already on the roster" in text_of(client.post(roster_entry("yan").link, follow=True))
    assert teams() == {"Night Owls": {"Zoë"}, "Foxes": {"Yan"}, "Hares": {"Uma"}}


def test_signing_up_with_a_roster_email_does_not_claim_the_entry(client, staff, settings):
    settings.HAS_MAIL_SERVER = True  # Django's test backend receives the emails
    page = client.post(
        "/accounts/sign-up/", SIGN_UP_FORM | {"email": "zoe@uni.example"}, follow=True
    )
    assert 'action="/join/"' in text_of(page)
    import_roster(staff)
    assert roster_entry("zoe").user.is_placeholder
    staff.post(f"/people/{roster_entry('zoe').pk}/account/", {"account": "zoe"})
    assert User.objects.get(username="zoe").teams.get().name == "Foxes"


def test_reminders_go_once_to_people_who_have_not_registered(
    staff, client, finish_work, mailoutbox
):
    finish_work()
    client.post(roster_entry("zoe").link, SIGN_UP_FORM)
    assert "Zoë" not in text_of(staff.get("/instructor/people/?show=absent"))
    with time_machine.travel(timezone.now() + timedelta(days=1)):
        for _ in range(2):
            staff.post("/instructor/people/remind/")
            finish_work()
    assert [mail.subject for mail in mailoutbox[3:]] == ["Reminder: your invitation to Pacman"] * 2


def test_instructors_are_warned_while_the_mail_server_is_unreachable(staff, settings, finish_work):
    use_mail_server(settings, host="127.0.0.1", port=free_port())
    finish_work()
    (todo,) = staff.get("/instructor/").context["needs"]
    assert re.search(r"\b3\b.*mail server", todo.sentence)
    assert "course invitation emails" in todo.sentence.lower()
    assert todo.sentence in text_of(staff.get("/instructor/"))


def test_the_people_export_includes_members_who_joined_late_or_left(staff, client):
    tournament = make_tournament(state="finished")
    enter_teams(tournament, [add_agent(team).team for team in Team.objects.all()])
    store_totals(tournament)
    client.post(roster_entry("zoe").link, SIGN_UP_FORM)
    client.post("/my-team/leave/")
    staff.post(f"/people/{roster_entry('yan').pk}/remove/")
    grades = b"".join(staff.get("/tournaments/spring-cup/people.csv")).decode()
    assert "zoe,Zoë Größe,zoe@uni.example,student,Foxes" in grades
    assert ",,Yan Li,yan@uni.example,student,Foxes" in grades
    assert "yl2,0012346" in grades
    assert "Yan Li" in text_of(staff.get(f"{tournament.get_absolute_url()}teams/"))
    assert "<bdi>zoe</bdi>" in text_of(client.get(tournament.get_absolute_url()))
    assert client.get(roster_entry("yan").link).status_code == 404


def test_random_teams_can_be_limited_to_the_roster(staff, vic):
    import_roster(staff, "First name,Email\nAl,al@uni.example")
    assert staff.get("/instructor/?show=alone").context["lot"]["roster_only"].value()
    staff.post("/instructor/teams/draw/", {"size": 2, "roster_only": "on"})
    assert teams()["Team 1"] == {"Al"}


def test_a_user_who_signed_up_directly_can_request_the_invitation_link(
    staff, client, finish_work, mailoutbox
):
    import_roster(staff, "al@uni.example", invite="")
    finish_work()
    client.post("/accounts/sign-up/", SIGN_UP_FORM | {"email": "al@uni.example"})
    client.post("/join/")
    assert finish_work() == 1
    assert roster_entry("al").link in mailoutbox[-1].body


@pytest.mark.parametrize("has_server", [True, False])
def test_emails_are_offered_only_with_a_mail_server(staff, settings, has_server):
    settings.HAS_MAIL_SERVER = has_server
    people = staff.get("/instructor/people/").text
    assert ("/remind/" in people) == has_server
    assert ("/invitations.csv" in people) != has_server
    assert ("/remind/" in staff.get(roster_entry("zoe").get_absolute_url()).text) == has_server
    assert ('name="invite"' in review(staff, "al@uni.example").text) == has_server


def test_the_download_has_the_links_of_those_who_have_not_registered(staff, client):
    used = roster_entry("zoe").link
    client.post(used, SIGN_UP_FORM)
    response = staff.get("/instructor/people/invitations.csv")
    links = [line.rpartition(",")[2] for line in response.text.splitlines()[1:]]
    assert links == [roster_entry(name).link for name in ("yan", "uma")]
    assert "no-store" in response["Cache-Control"]
