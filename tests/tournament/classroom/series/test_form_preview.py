"""Tests for the list of dates in the form of a repeating tournament."""

import re

import pytest

from tests.tournament.simulated_term import FORM
from tournament.classroom.series.models import Series

DATES = {
    "repeat": "weekly",
    "at": "02:00",
    "last_day": "2026-11-06",
    "weekdays": [4],
    "preview": "1",
}


@pytest.fixture
def staff(clock, client_of, ada):
    return client_of(ada)


def marks(page):
    return re.findall(r"\d+ \w+", re.search(r'id="dates">([^<]*)', page.text)[1])


def test_dates_are_previewed_before_the_rest_of_the_form_is_filled_in(staff):
    page = staff.post("/tournaments/new/", DATES | {"without": "30 Oct", "also": "2 Nov"})
    assert marks(page) == ["2 Nov", "6 Nov"]
    assert not page.context["form"].errors


def test_a_preview_saves_nothing_and_a_saved_series_shows_its_dates(staff):
    shown = marks(staff.post("/tournaments/new/", FORM | DATES))
    assert not Series.objects.exists()
    staff.post("/tournaments/new/", FORM | {"last_day": "2026-11-06", "weekdays": [4]})
    assert marks(staff.get(f"/series/{Series.objects.get().pk}/settings/")) == shown != []


@pytest.mark.parametrize("wrong", [{"last_day": "9999-01-01"}, {"without": "never"}, {"at": ""}])
def test_a_preview_reports_invalid_dates(staff, wrong):
    page = staff.post("/tournaments/new/", DATES | wrong)
    assert page.context["form"].errors.keys() == wrong.keys()
    assert not marks(page)
