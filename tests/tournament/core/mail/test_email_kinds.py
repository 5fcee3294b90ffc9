"""Tests that team invitations, password resets and notifications are retried like other emails."""

from __future__ import annotations

import re

import pytest
from django.test import Client

from tests.site_fixtures import PASSWORD
from tests.tournament.classroom.rosters.import_helpers import text_of
from tests.tournament.simulated_term import DAY, HOUR
from tournament.classroom.privacy.deletion import delete_person
from tournament.domain.accounts.models import PasswordResetMail
from tournament.domain.agents.models import Invitation
from tournament.results.notices.mail import DEADLINE_PREFIX
from tournament.results.notices.services import Notification, notify_users

pytestmark = pytest.mark.usefixtures("clock")
GREYLISTED = "450 4.2.0 Greylisted"


def notify(user, key="result"):
    user.mails_notices = user.mails_deadlines = True
    user.save()
    notify_users(1, {user.pk: Notification(key, "Cup", "You won.", "my-team/", "My team")})


@pytest.fixture
def request_email(client_of, bob, bobs_team, vic, finish_work, django_capture_on_commit_callbacks):
    """Return a function that triggers one email to the user vic and makes the first attempt to send
    it.
    """

    def request(kind, who="vic"):
        with django_capture_on_commit_callbacks(execute=True):
            if kind == "reset":
                Client().post("/accounts/reset/", {"email": vic.email})
            elif kind == "team":
                client_of(bob).post("/my-team/invite/", {"who": who})
        if kind == "notification":
            notify(vic)
            finish_work()

    return request


@pytest.mark.database
@pytest.mark.parametrize("kind", ["reset", "team", "notification"])
def test_every_kind_of_email_is_retried_and_listed(
    server, request_email, staff, clock, finish_work, kind
):
    server.replies["RCPT", "*"] = GREYLISTED
    request_email(kind)
    assert GREYLISTED in text_of(staff.get("/instructor/emails/"))
    assert "/instructor/emails/" in staff.get("/instructor/people/").text
    server.replies.clear()
    clock.shift(HOUR)
    finish_work()
    assert server.recipients() == ["vic@uni.example"]
    assert "/instructor/emails/" not in staff.get("/instructor/people/").text


def test_a_delayed_reset_link_works(server, request_email, clock, finish_work):
    server.replies["RCPT", "*"] = GREYLISTED
    request_email("reset")
    request_email("reset")
    server.replies.clear()
    clock.shift(HOUR)
    finish_work()
    (message,) = server.accepted
    link = re.search(r"http\S+", message.get_content())[0]
    assert Client().get(link, follow=True).context["validlink"]


@pytest.mark.parametrize("reason", ["signed in", "expired", "withdrawn"])
def test_an_email_that_is_no_longer_needed_is_dropped(
    server, request_email, clock, finish_work, reason
):
    server.replies["RCPT", "*"] = GREYLISTED
    request_email("team" if reason == "withdrawn" else "reset")
    server.replies.clear()
    clock.shift(3 * DAY + HOUR if reason == "expired" else HOUR)
    if reason == "signed in":
        assert Client().login(username="vic", password=PASSWORD)
    Invitation.objects.update(state="revoked")
    assert (finish_work(), finish_work(), server.accepted) == (1, 0, [])


@pytest.mark.parametrize(("who", "sees_reply"), [("vic@uni.example", True), ("vic", False)])
def test_a_team_sees_the_smtp_reply_only_for_an_address_that_it_typed(
    server, request_email, client_of, bob, who, sees_reply
):
    server.replies["RCPT", "*"] = reply = "550 vic@uni.example does not exist"
    request_email("team", who)
    page = text_of(client_of(bob).get("/my-team/members/"))
    assert ("not sent" in page, reply in page) == (True, sees_reply)


@pytest.mark.database
def test_deleting_a_person_deletes_the_smtp_replies_about_them(server, request_email, staff, vic):
    server.replies["RCPT", "*"] = "550 vic@uni.example does not exist"
    for kind in ("reset", "team", "notification"):
        request_email(kind)
    assert staff.get("/instructor/emails/").context["page"].paginator.count == 3
    delete_person(user=vic)
    assert staff.get("/instructor/emails/").context["page"].paginator.count == 0
    assert not PasswordResetMail.objects.exists()


@pytest.mark.parametrize(
    ("key", "left"), [("result", (False, True)), (DEADLINE_PREFIX, (True, False))]
)
def test_one_click_unsubscribes_without_a_sign_in(server, finish_work, vic, key, left):
    def subscriptions():
        vic.refresh_from_db()
        return vic.mails_notices, vic.mails_deadlines

    notify(vic, key)
    finish_work()
    (message,) = server.accepted
    url = re.fullmatch(r"\s*<(\S+)>", dict(message.raw_items())["List-Unsubscribe"])[1]
    assert url in message.get_content()
    assert message["List-Unsubscribe-Post"] == "List-Unsubscribe=One-Click"
    provider, form = Client(enforce_csrf_checks=True), {"List-Unsubscribe": "One-Click"}
    assert provider.get(url).status_code == 200
    assert provider.post(url[:-3] + "/", form).status_code == 404
    assert subscriptions() == (True, True)
    for _ in range(2):
        page = provider.post(url, form)
        assert (page.status_code, subscriptions()) == (200, left)
    provider.post(re.search(r'action="(\S+/unsubscribe/\S+)"', page.text)[1])
    assert subscriptions() == (False, False)
