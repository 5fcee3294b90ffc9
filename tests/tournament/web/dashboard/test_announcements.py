"""Tests for posting, reading, editing and deleting announcements."""

from __future__ import annotations

from uuid import uuid4

import pytest
from django.utils import timezone

from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.models import Course
from tournament.results.notices.models import Announcement, Notice, NoticeMail

pytestmark = [pytest.mark.django_db, pytest.mark.database]


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


def post(client, **changes):
    form = {"title": "Room change", "text": "We meet in **B12**.", "form_key": uuid4(), **changes}
    client.post("/announcements/new/", form)
    return Announcement.objects.first()


def test_students_see_an_announcement_and_are_notified(staff, bob, bobs_team, vic, client_of):
    User.objects.filter(pk=bob.pk).update(mails_notices=True)
    post(staff)
    for student in (bob, vic):
        for path in ("/my-team/", "/announcements/", f"/{student.notices.get().path}"):
            assert "<strong>B12</strong>" in client_of(student).get(path).text, path
    assert Notice.objects.count() == 2
    assert NoticeMail.objects.get().address == bob.email


def test_people_outside_the_course_see_nothing(staff, bob, client_of, client):
    bob.enrolments.update(has_left=True)
    url = post(staff).get_absolute_url()
    for visitor in (client, client_of(bob)):
        for path in ("/my-team/", "/announcements/", url):
            assert "Room change" not in visitor.get(path).text


def test_html_stays_text(staff):
    post(staff, title="<img src=x>", text="<script>x</script> [a](javascript:x)")
    for path in ("/", "/announcements/"):
        page = staff.get(path).text
        assert not any(html in page for html in ("<img src=x", "<script>x", '"javascript:'))


def test_posting_twice_posts_once(staff, bob):
    key = uuid4()
    assert post(staff, form_key=key) == post(staff, form_key=key)
    assert Notice.objects.count() == CourseEvent.objects.count() == 1


@pytest.mark.parametrize("change", [{"preview": ""}, {"title": ""}, {"text": "x" * 5001}])
def test_a_preview_or_an_invalid_form_posts_nothing(staff, change):
    assert post(staff, **change) is None


def test_an_archived_course_gets_no_announcement(staff):
    Course.objects.update(archived_at=timezone.now())
    assert post(staff) is None


def test_older_announcements_are_on_the_list(staff, client_of, bob):
    for number in range(7):
        post(staff, title=f"Week {number}")
    assert "Week 0" not in client_of(bob).get("/").text
    assert "Week 0" in staff.get("/announcements/?page=2").text


def test_an_edit_updates_the_notification_without_repeating_it(staff, bob):
    url = post(staff).get_absolute_url()
    Notice.objects.update(is_read=True)
    staff.post(f"{url}edit/", {"title": "New room", "text": "B13", "revision": 0})
    assert "B13" in staff.get(url).text
    assert list(bob.notices.values_list("sentence", "is_read")) == [("New room", True)]


def test_an_edit_does_not_silently_replace_another(staff):
    url = f"{post(staff).get_absolute_url()}edit/"
    staff.post(url, {"title": "Room", "text": "First edit", "revision": 0})
    page = staff.post(url, {"title": "Room", "text": "Second edit", "revision": 0})
    assert "First edit" in page.text
    assert Announcement.objects.get().text == "First edit"
    staff.post(url, page.context["form"].data)
    assert Announcement.objects.get().text == "Second edit"


def test_deleting_removes_the_notifications_and_unsent_emails(staff, bob):
    User.objects.update(mails_notices=True)
    staff.post(f"{post(staff).get_absolute_url()}delete/")
    assert not any(model.objects.exists() for model in (Announcement, Notice, NoticeMail))
    assert CourseEvent.objects.count() == 2
