"""Tests that a form that was opened before an upgrade changes nothing, and loses no typed text."""

import pytest
from django.contrib.auth import get_user
from django.test import Client

from tests.tournament.page_forms import visit
from tournament.classroom.courses import lifecycle
from tournament.domain.courses.models import Course
from tournament.results.notices.models import Announcement
from tournament.web.common.forms import origin

SETTINGS, TEXT = "/instructor/course/", "Bring <your> laptop & charger"
BROWSER = {"Accept": "text/html,application/xhtml+xml,*/*;q=0.8"}


@pytest.fixture
def staff(ada, course):
    lifecycle.change_course(course=course, hides_names=True)
    client = Client(enforce_csrf_checks=True, headers=BROWSER)
    client.force_login(ada)
    return client


@pytest.fixture
def old_page(staff, monkeypatch):
    """Open a page as an earlier release showed it, whose settings had no box `hides_names`."""

    def open_page(url):
        with monkeypatch.context() as patch:
            patch.setattr(origin, "__version__", "0.1.0")
            page = visit(staff, url)
        for box in page.tree.xpath("//input[@name='hides_names']"):
            box.drop_tree()
        return page

    return open_page


def stored():
    return Course.objects.values_list("name", "hides_names", "max_team_size").get()


@pytest.mark.parametrize("has_expired", [False, True])
def test_a_missing_box_is_never_saved_as_unticked(staff, old_page, course, has_expired):
    page, before = old_page(SETTINGS), stored()
    if has_expired:
        staff.cookies["csrftoken"] = "x" * 32
    refused = page.press("^Save", name="AI 2027")
    assert stored() == before
    refused.press("^Save")
    assert stored() == ("AI 2027", *before[1:])


def test_sending_it_again_does_not_undo_a_newer_change(old_page, course):
    page = old_page(SETTINGS)
    lifecycle.change_course(course=course, max_team_size=7)
    page.press("^Save", name="AI 2027").press("^Save")
    assert stored() == ("AI 2027", True, 7)


def test_typed_text_comes_back(old_page):
    refused = old_page("/announcements/new/").press("^Post", title="Lab", text=TEXT)
    assert "upgraded" in refused.text
    assert not Announcement.objects.exists()
    refused.press("^Post")
    assert Announcement.objects.get().text == TEXT


def test_a_form_from_before_origins_is_refused(old_page):
    before = stored()
    refused = old_page(SETTINGS).press("^Save", name="AI 2027", form_origin=[])
    assert (refused.response.status_code, stored()) == (409, before)
    assert "upgraded" in refused.text


def test_a_script_of_an_old_page_is_told_to_reload(staff, old_page):
    values, before = old_page(SETTINGS).values("^Save"), stored()
    response = staff.post(SETTINGS, values, headers={"Accept": "application/json"})
    assert (response.status_code, response.json()["reload"], stored()) == (409, True, before)


@pytest.mark.parametrize("changes", [{}, {"form_origin": []}])
def test_signing_out_works_from_an_old_page(staff, old_page, changes):
    old_page("/accounts/").press("^Sign out", **changes)
    assert get_user(staff).is_anonymous
