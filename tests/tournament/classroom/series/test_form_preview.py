"""Tests for the series form's calendar and its folded sections."""

import re

import pytest

from tests.tournament.simulated_term import FORM
from tournament.classroom.series.models import Series

DATES = {"at": "02:00", "last_day": "2026-11-06", "weekdays": [4], "preview": "1"}


@pytest.fixture
def staff(clock, client_of, ada):
    return client_of(ada)


def marks(page):
    return re.findall(r'<td class="day-(\w+)">(\d+)', page.text)


def open_sections(page):
    return set(re.findall(r'<details class="more" id="([\w-]+)" open', page.text))


def test_dates_are_previewed_before_the_rest_of_the_form_is_filled_in(staff):
    page = staff.post("/series/new/", DATES | {"without": "30 Oct", "also": "2 Nov"})
    assert marks(page) == [("past", "23"), ("skipped", "30"), ("run", "2"), ("run", "6")]
    assert not page.context["form"].errors


def test_a_preview_saves_nothing_and_a_saved_series_shows_its_dates(staff):
    shown = marks(staff.post("/series/new/", FORM | DATES))
    assert not Series.objects.exists()
    staff.post("/series/new/", FORM | {"last_day": "2026-11-06", "weekdays": [4]})
    assert marks(staff.get(f"/series/{Series.objects.get().pk}/edit/")) == shown != []


@pytest.mark.parametrize("wrong", [{"last_day": "9999-01-01"}, {"without": "never"}, {"at": ""}])
def test_a_preview_reports_invalid_dates(staff, wrong):
    page = staff.post("/series/new/", DATES | wrong)
    assert page.context["form"].errors.keys() == wrong.keys()
    assert not marks(page)


def test_sections_are_open_only_with_a_value_or_an_error(staff):
    blank = staff.get("/series/new/")
    assert open_sections(blank) == set()
    defaults = {one.name: one.value() for one in blank.context["form"] if one.value()}
    for given, expected in (
        ({}, set()),
        ({"without": "30 Oct"}, {"exceptions"}),
        ({"rounds": 2}, {"format"}),
        ({"backend": "none"}, {"computing"}),
        ({"move": "2"}, {"time-limits"}),
        ({"warning": "x"}, {"time-limits"}),
    ):
        assert open_sections(staff.post("/series/new/", defaults | given)) == expected
    staff.post("/series/new/", defaults | {"name": "Nightly", "last_day": "2026-11-06"})
    assert open_sections(staff.get(f"/series/{Series.objects.get().pk}/edit/")) == set()
