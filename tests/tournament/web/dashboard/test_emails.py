"""Tests for emailing one of the dashboard's lists."""

from __future__ import annotations

import io
import json
import zipfile

import pytest
from django.utils import timezone

from tests.tournament.factories import add_agent
from tournament.classroom.privacy.deletion import delete_person
from tournament.classroom.privacy.export import write_personal_data
from tournament.classroom.undelivered_mail import undelivered
from tournament.core.background import work_queue
from tournament.domain.accounts.models import no_address
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.models import Course
from tournament.results.notices import staff_messages
from tournament.results.notices.models import StaffMessage, StaffMessageMail

pytestmark = [pytest.mark.django_db, pytest.mark.database]
MISSING = "/instructor/message/?show=missing"


@pytest.fixture
def staff(client_of, ada, settings):
    settings.HAS_MAIL_SERVER = True  # Django's test backend receives the emails
    return client_of(ada)


def filled_form(client, url=MISSING, **changes):
    context = client.get(url).context
    values = {field.name: field.value() for field in context["form"]}
    return {**values, "recipients": context["recipients"].digest, **changes}


def deliver():
    for mail in StaffMessageMail.objects.order_by("pk"):
        work_queue.run(staff_messages.KIND, mail.pk)


def test_each_member_of_the_listed_teams_gets_one_email(
    staff, ada, bob, vic, eves_team, make_team, mailoutbox
):
    make_team("Late", bob, vic)
    add_agent(eves_team)
    assert bob.email in staff.get(MISSING).text
    staff.post(MISSING, filled_form(staff, subject="Hi\r\nBcc: x", text="1 < 2 & {{ user }}"))
    deliver()
    assert sorted(mail.recipients() for mail in mailoutbox) == [[bob.email], [vic.email]]
    assert (mailoutbox[0].subject, mailoutbox[0].reply_to) == ("Hi Bcc: x", [ada.email])
    message_ids = {str(mail.message()["Message-ID"]) for mail in mailoutbox}
    assert [one[0] + one[-1] for one in message_ids] == ["<>", "<>"]
    assert mailoutbox[0].body.startswith("1 < 2 & {{ user }}")
    assert "Hi Bcc: x" in staff.get("/instructor/activity/").text


def test_submitting_twice_sends_once(staff, bobs_team):
    form = filled_form(staff)
    for _ in range(2):
        assert staff.post(MISSING, form).status_code == 302
    assert StaffMessageMail.objects.count() == CourseEvent.objects.count() == 1


def test_a_placeholder_is_reached_at_the_roster_address(staff, make_user, mailoutbox):
    user = make_user("zoe", email=no_address(), is_placeholder=True, is_active=False)
    user.enrolments.update(email="zoe@roster.example", token="abc")
    url = "/instructor/message/?show=alone"
    staff.post(url, filled_form(staff, url))
    deliver()
    (mail,) = mailoutbox
    assert mail.to == ["zoe@roster.example"]
    assert user.enrolments.get().link in mail.body


def test_people_who_cannot_be_reached_are_named(staff, bob, make_user, make_team):
    make_team("Late", bob, make_user("nomail", email=no_address()))
    (unreachable,) = staff.get(MISSING).context["recipients"].unreachable
    assert str(unreachable.person) == "nomail"
    page = staff.post(MISSING, filled_form(staff), follow=True)
    assert any("nomail" in str(message) for message in page.context["messages"])
    assert [mail.address for mail in StaffMessageMail.objects.all()] == [bob.email]


def test_a_changed_list_is_shown_again_before_sending(staff, bobs_team, eves_team, bob):
    form = filled_form(staff, text="My own words")
    add_agent(eves_team)
    page = staff.post(MISSING, form)
    assert "My own words" in page.text
    assert not StaffMessage.objects.exists()
    staff.post(MISSING, form | {"recipients": page.context["recipients"].digest})
    assert [mail.address for mail in StaffMessageMail.objects.all()] == [bob.email]


@pytest.mark.parametrize("change", [{"subject": " "}, {"text": "x" * 5001}, {"form_key": "1"}])
def test_an_invalid_form_sends_nothing(staff, bobs_team, change):
    assert staff.post(MISSING, filled_form(staff, **change)).context["form"].errors
    assert not StaffMessage.objects.exists()


def test_nothing_is_sent_to_an_empty_list_or_in_an_archived_course(staff, make_team, bob):
    assert staff.post(MISSING, filled_form(staff)).context["form"].errors
    make_team("Late", bob)
    form = filled_form(staff)
    Course.objects.update(archived_at=timezone.now())
    staff.post(MISSING, form)
    assert not StaffMessage.objects.exists()


def test_a_site_without_a_mail_server_does_not_report_success(staff, bobs_team, settings):
    settings.HAS_MAIL_SERVER = False
    assert 'id="addresses"' in staff.get(MISSING).text
    page = staff.post(MISSING, filled_form(staff), follow=True)
    assert [message.level_tag for message in page.context["messages"]] == ["warning"]


def test_a_failed_email_needs_attention(staff, bobs_team, bob, course):
    staff.post(MISSING, filled_form(staff))
    StaffMessageMail.objects.update(state="failed")
    assert [email.mail.address for email in undelivered(course)] == [bob.email]
    assert "/instructor/emails/" in staff.get("/instructor/").text


def test_emails_are_exported_and_deleted_with_the_account(staff, bobs_team, bob):
    staff.post(MISSING, filled_form(staff, subject="For Bob"))
    write_personal_data(file := io.BytesIO(), bob)
    data = json.loads(zipfile.ZipFile(file).read("data.json"))
    assert [one["subject"] for one in data["staff_emails"]] == ["For Bob"]
    delete_person(user=bob)
    assert not StaffMessage.objects.exists()
