"""Tests that a form acts only on what its page showed, and that a refusal loses nothing."""

import re
from datetime import timedelta
from urllib.parse import urljoin

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import OperationalError
from django.test import Client
from django.utils import timezone

from tests.seed_site import PASSWORD
from tests.tournament.factories import make_tournament
from tests.tournament.page_forms import Page, visit
from tests.tournament.web.season.league import League
from tournament.classroom.courses import lifecycle, members
from tournament.classroom.teams import assignment
from tournament.domain.agents.models import Agent, Invitation, Membership, Team
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Course
from tournament.results.notices import announcements
from tournament.results.notices.models import Announcement

SETTINGS, NEWS = "/instructor/course/", "/announcements/new/"
TEXT = "Bring <your> laptop & charger"


@pytest.fixture
def staff(ada, course, client_of):
    appoint(course=course, user=ada, role="owner")
    return client_of(ada)


def upload():
    return {"file": SimpleUploadedFile("myTeam.py", b"pass\n"), "consent": "on"}


def sign_in(client, user, page):
    user.set_password(PASSWORD)
    user.save()
    return page.press("^Sign in$", username=user.username, password=PASSWORD)


def shown_text(page):
    return [one.text.strip() for one in page.tree.xpath("//textarea[@readonly]")]


@pytest.mark.parametrize(
    ("path", "label", "fields"),
    [
        ("/my-team/members/", "^Leave", dict),
        ("/my-team/members/", "(?i)invit", lambda: {"who": "new@uni.example"}),
        ("/my-team/", "^Submit$", upload),
    ],
)
def test_a_form_of_the_old_team_does_not_act_on_the_new_one(
    bob, bobs_team, eves_team, client_of, course, path, label, fields
):
    page = visit(client_of(bob), path)
    assignment.move(course=course, user=bob, to=eves_team)
    refused = page.press(label, **fields())
    assert "Nothing was changed" in refused.text
    assert eves_team.name in refused.text
    assert Membership.objects.get(user=bob).team == eves_team
    assert (Agent.objects.count(), Invitation.objects.count()) == (0, 0)


def test_a_script_learns_that_the_team_has_changed(bob, bobs_team, eves_team, client_of, course):
    page = visit(client_of(bob), "/my-team/")
    assignment.move(course=course, user=bob, to=eves_team)
    values = page.values("^Submit$") | upload()
    answer = page.client.post("/my-team/upload/", values, headers={"Accept": "application/json"})
    assert (answer.status_code, answer.json()["reload"]) == (409, True)
    assert not Agent.objects.exists()


@pytest.mark.parametrize("checks_csrf", [False, True])
def test_a_form_of_another_account_is_refused(staff, course, make_user, checks_csrf):
    page, tom = visit(staff, NEWS), make_user("tom")
    appoint(course=course, user=tom, role="assistant")
    page.client = Client(enforce_csrf_checks=checks_csrf)
    page.client.force_login(tom)
    refused = page.press("^Post", title="Lab", text=TEXT)
    assert "signed in as tom" in refused.text
    assert shown_text(refused) == [TEXT]
    assert not Announcement.objects.exists()


def test_a_tab_of_the_old_course_keeps_acting_on_the_old_course(staff, ada, course):
    settings, news = visit(staff, SETTINGS), visit(staff, NEWS)
    new = lifecycle.create_course(name="Next term", owner=ada)
    settings.press("^Archive")
    settings.press("^Archive")  # URLs without a course now mean the new one.
    refused = news.press("^Post", title="Late", text=TEXT)
    assert list(Course.objects.filter(archived_at=None)) == [new]
    assert (Announcement.objects.count(), shown_text(refused)) == (0, [TEXT])


def test_a_form_acts_on_the_course_that_was_visited_last_when_it_was_shown(staff, ada, course):
    new = lifecycle.create_course(name="Next term", owner=ada)
    staff.cookies["course"] = new.slug
    page = visit(staff, NEWS)
    staff.cookies["course"] = course.slug
    page.press("^Post", title="New", text=TEXT)
    assert Announcement.objects.get().course == new


def test_a_tab_of_a_deleted_course_changes_no_other(staff, ada, course):
    page = visit(staff, SETTINGS)
    new = lifecycle.create_course(name="Next term", owner=ada)
    Course.objects.filter(pk=course.pk).update(
        archived_at=timezone.now(), deleted_at=timezone.now()
    )
    assert "deleted" in page.press("^Archive").text
    assert not Course.objects.get(pk=new.pk).archived_at


def test_a_changed_origin_is_refused(staff):
    page = visit(staff, NEWS)
    refused = page.press("^Post", title="Lab", text=TEXT, form_origin="x:y")
    assert (refused.response.status_code, Announcement.objects.count()) == (409, 0)


def test_a_form_does_not_undo_a_newer_change_unseen(staff, course):
    page = visit(staff, SETTINGS)
    lifecycle.change_course(course=course, max_team_size=7)
    refused = page.press("^Save", name="AI 2027")
    course.refresh_from_db()
    assert (course.name, course.max_team_size) == ("Pacman", 7)
    refused.press("^Save")
    course.refresh_from_db()
    assert (course.name, course.max_team_size) == ("AI 2027", 7)


def test_a_drafts_form_does_not_take_back_a_moved_deadline(staff, rivals):
    deadline = (timezone.now() + timedelta(days=3)).replace(second=0, microsecond=0)
    cup = make_tournament(
        "Cup", all_ready=True, submissions_close_at=deadline, layouts=["candle-row"]
    )
    first, second = (visit(staff, f"{cup.get_absolute_url()}settings/") for _ in "12")
    later = deadline + timedelta(days=1)
    first.press("^Save", submissions_close_at=f"{later:%Y-%m-%dT%H:%M}")
    refused = second.press("^Save", name="Spring cup")
    cup.refresh_from_db()
    assert (cup.name, cup.submissions_close_at.date()) == ("Cup", later.date())
    assert refused.text.count("Currently saved") == 1
    refused.press("^Save")
    cup.refresh_from_db()
    assert (cup.name, cup.submissions_close_at.date()) == ("Spring cup", later.date())


def test_a_field_that_both_changed_shows_both_values(staff, course):
    page = visit(staff, SETTINGS)
    lifecycle.change_course(course=course, max_team_size=7, students_choose_teams=False)
    refused = page.press("^Save", max_team_size=3)
    assert "Currently saved: 7" in refused.text
    refused.press("^Save")
    course.refresh_from_db()
    assert (course.max_team_size, course.students_choose_teams) == (3, False)


def test_two_edits_of_a_league_are_merged(staff, clock, rivals, course):
    League(clock, staff)
    path = f"{course.series.get().get_absolute_url()}settings/"
    first, second = visit(staff, path), visit(staff, path)
    first.press("^Save", at="05:00", weekdays=["0", "1"])
    second.press("^Save", name="Ladder").press("^Save")
    series = course.series.get()
    assert (series.name, series.at.hour, series.weekdays) == ("Ladder", 5, [0, 1])


def test_an_old_role_form_does_not_bring_back_a_removed_person(staff, ada, bob, course):
    person = course.enrolments.get(user=bob)
    page = visit(staff, person.get_absolute_url())
    members.remove(person=person, by=ada)
    page.press("(?i)role", role="assistant")
    assert course.enrolments.get(user=bob).has_left


def test_random_teams_take_only_the_students_that_the_page_counted(staff, bob, eve, make_user):
    page = visit(staff, "/instructor/?show=alone")
    make_user("newcomer")
    refused = page.press("(?i)random", size=3)
    assert not Team.objects.exists()
    assert refused.values("(?i)random")["size"] == ["3"]
    refused.press("(?i)random")
    assert Membership.objects.count() == 3


def test_a_form_comes_back_after_signing_in(staff, ada):
    page = visit(staff, NEWS)
    staff.logout()
    back = sign_in(staff, ada, page.press("^Post", title="Lab", text=TEXT))
    assert not Announcement.objects.exists()
    back.press("^Post")
    assert Announcement.objects.get().text == TEXT


def test_the_next_person_to_sign_in_does_not_get_the_form(staff, course, make_user):
    page, tom = visit(staff, NEWS), make_user("tom")
    appoint(course=course, user=tom, role="assistant")
    staff.logout()
    back = sign_in(staff, tom, page.press("^Post", title="Lab", text=TEXT))
    assert (back.path, "laptop" in back.response.text) == (NEWS, False)


def test_an_edit_conflict_is_still_noticed_after_signing_in(staff, ada, course):
    lifecycle.change_course(course=course, rules="First")
    page = visit(staff, "/instructor/course/rules/")
    lifecycle.change_course(course=course, rules="A colleague's")
    staff.logout()
    sign_in(staff, ada, page.press("^Save", text=TEXT)).press("^Save")
    assert Course.objects.get().rules == "A colleague's"


@pytest.fixture
def browser(staff, ada):
    client = Client(enforce_csrf_checks=True)
    client.force_login(ada)
    return client


def test_a_form_comes_back_after_signing_in_again_in_another_tab(browser):
    page = visit(browser, NEWS)
    browser.cookies["csrftoken"] = "n" * 32
    refused = page.press("^Post", title="Lab", text=TEXT)
    assert not Announcement.objects.exists()
    refused.press("^Post")
    assert Announcement.objects.get().text == TEXT


def test_a_post_from_another_site_fills_in_nothing(browser):
    values = visit(browser, NEWS).values("^Post") | {"text": TEXT}
    answer = browser.post(NEWS, values, headers={"Origin": "https://other.example"})
    assert answer.status_code == 403
    assert "laptop" not in answer.text + browser.get(NEWS).text


def test_a_later_step_can_be_sent_again(browser, course):
    roster = "name,email\nKim Lee,kim@uni.example\n"
    review = visit(browser, "/instructor/people/import/").press("Continue", text=roster)
    browser.cookies["csrftoken"] = "n" * 32
    refused = review.press("^Import")
    assert not course.enrolments.filter(on_roster=True).exists()
    refused.press("Send it again")
    assert course.enrolments.filter(on_roster=True).count() == 1


def test_text_survives_the_deletion_of_its_object(staff, ada):
    visit(staff, NEWS).press("^Post", title="Lab", text="First")
    page = visit(staff, f"{Announcement.objects.get().get_absolute_url()}edit/")
    announcements.delete(announcement=Announcement.objects.get(), by=ada)
    assert shown_text(page.press("^Save", text=TEXT)) == [TEXT]


def test_text_survives_an_outage(staff, monkeypatch):
    def fail(**_):
        raise OperationalError("disk I/O error")

    page, staff.raise_request_exception = visit(staff, NEWS), False
    monkeypatch.setattr(announcements, "post", fail)
    refused = page.press("^Post", title="Lab", text=TEXT)
    assert (refused.response.status_code >= 500, shown_text(refused)) == (True, [TEXT])


def test_a_chosen_file_is_asked_for_again(bob, bobs_team, client_of):
    refused = visit(client_of(bob), "/my-team/").press("^Submit$", **upload() | {"consent": ""})
    assert re.search("myTeam.py.*again", refused.text)


def test_a_file_that_is_too_large_is_not_taken_for_no_file(staff, settings):
    settings.UPLOAD_MAX_BYTES = 1000
    page = visit(staff, "/instructor/gradebook/columns/new/")
    form = page.tree.xpath("//main//form")[0]
    file = SimpleUploadedFile("marks.csv", b"1" * 2000)
    values = dict(form.form_values()) | {"name": "Report", "file": file}
    refused = Page(staff.post(urljoin(page.path, form.action or ""), values, follow=True))
    assert "larger than" in refused.text
    assert refused.tree.xpath("//main//input[@name='name']/@value") == ["Report"]


def test_a_form_of_a_renamed_team_comes_back_with_its_reason(staff, bobs_team):
    stale = visit(staff, bobs_team.get_absolute_url())
    visit(staff, bobs_team.get_absolute_url()).press("Rename team", name="Larks")
    page = stale.press("Rename team", name="Swifts")
    assert page.tree.xpath("//*[contains(@class, 'toast')]")
    assert Team.objects.get(pk=bobs_team.pk).name == "Larks"
    page.press("Rename team")
    assert Team.objects.get(pk=bobs_team.pk).name == "Swifts"


def test_a_double_click_is_no_conflict(staff):
    page = visit(staff, SETTINGS)
    page.press("Save settings", name="AI")
    again = page.press("Save settings", name="AI")
    assert [one.level_tag for one in again.response.context["messages"]] == ["info"]
