"""A new instructor's way through the site, with a count of the clicks and forms that it takes.

Each test opens the front page and then uses only what the pages offer.
"""

from __future__ import annotations

import csv

import pytest
from playwright.sync_api import Page, expect

from tests.system.browser.term.conftest import Step
from tests.system.browser.term.instructor import FIELDS, Instructor
from tests.system.browser.term.site import ROSTER

pytestmark = [pytest.mark.stack, pytest.mark.browser]

MAX_FIELDS = 25
REPORT = "Login;Report\nst01;12\nst02;17,5\nst03;20\nst04;9,25\nst05;15\n"


def test_an_empty_site_has_a_running_tournament_after_eight_clicks(page: Page, step: Step) -> None:
    step("add_instructor")
    ada = Instructor(page)
    ada.sign_in()
    ada.look("checklist")
    ada.submit("Add baselines")
    step("students_submit")
    ada.follow("New tournament")
    ada.look("form")
    ada.submit("Create tournament")
    ada.look("draft")
    ada.click(page.locator("#start summary"))
    ada.submit("Start tournament")
    expect(page.locator("#progress .pill")).to_contain_text("Running")
    expect(page.locator("#progress .lead")).to_contain_text("2 teams and 3 baselines")
    print(f"{ada.clicks} clicks")
    assert ada.clicks <= 8


def test_a_graded_term_takes_25_clicks_and_6_forms(page: Page, step: Step) -> None:
    step("add_instructor")
    ada = Instructor(page)
    ada.sign_in()
    ada.forms = 0  # signing in is not part of the term

    ada.follow("Import a roster")
    ada.attach(ROSTER)
    ada.submit("Continue")
    ada.submit("Import 5 people")

    ada.follow("New tournament")
    ada.choose_preset("Weekly")
    ada.click(ada.main.get_by_label("Graded", exact=True))
    assert len(ada.main.locator("form").evaluate(FIELDS)) <= MAX_FIELDS
    ada.main.get_by_label("Last day", exact=True).fill("2027-03-25")
    expect(page.locator("#summary")).to_contain_text("(4 runs)")
    ada.look("league-form")
    ada.submit("Create tournament")
    ada.look("league")
    step("students_submit")

    ada.open(page.locator("#season tr", has_text="Foxes").locator("td a").first)
    ada.main.get_by_label("Reason").fill("Ill")
    ada.submit("Give extra time")
    expect(page.locator("#extra-time")).to_contain_text("Fri 5 Mar, 23:59")
    ada.look("extra-time")
    step("play_league")

    ada.follow("Weekly league")
    ada.follow("Release")
    ada.look("release")
    expect(page.locator("#grades tbody tr")).to_have_count(3)
    ada.submit("Release results and grades")
    ada.look("grades")

    ada.open(page.get_by_role("banner").get_by_role("link", name="Instructor"))
    ada.look("dashboard")
    ada.follow("Gradebook")
    ada.follow("Add column")
    ada.main.get_by_label("Name", exact=True).fill("Report")
    ada.main.get_by_label("Maximum marks").fill("20")
    ada.attach(REPORT)
    ada.submit("Add column")
    ada.submit("Import 5 grades")
    ada.look("gradebook")
    ada.open(ada.main.locator(".button-main"))
    ada.submit("Release grades")
    with page.expect_download() as download:
        ada.pick("Export", "CSV")

    print(f"{ada.clicks} clicks, {ada.forms} forms")
    assert ada.clicks <= 25
    assert ada.forms <= 6
    _, *rows = csv.reader(download.value.path().read_text("utf-8-sig").splitlines())
    # The teams finish in the order of their creation. Ana has no team, and so no total.
    assert {row[0]: tuple(row[5:8]) for row in rows} == {
        "Ana Alt": ("", "12.0", ""),
        "Ed Eng": ("100.0", "17.5", "93.75"),
        "Flo Fry": ("100.0", "20.0", "100.0"),
        "Cy Chen": ("60.0", "9.25", "53.13"),
        "Di Diaz": ("20.0", "15.0", "47.5"),
    }
    assert [row[-1] for row in rows if row[0] != "Ana Alt"] == [""] * 4  # all are released
