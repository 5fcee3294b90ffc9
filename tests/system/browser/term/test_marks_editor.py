"""Entering a real course's curve in the editor for marks, and sharing it as a file."""

from __future__ import annotations

import tomllib

import pytest
from playwright.sync_api import Page, expect

from tests.system.browser.term.conftest import Step
from tests.system.browser.term.instructor import Instructor
from tests.tournament.classroom.marks.real_schemes import example

pytestmark = [pytest.mark.stack, pytest.mark.browser]


def type_cells(page: Page, *numbers: int) -> None:
    for number in numbers:
        page.keyboard.type(str(number))
        page.keyboard.press("Tab")


def test_a_curve_with_a_prize_takes_ten_clicks(page: Page, step: Step) -> None:
    step("add_instructor")
    ada = Instructor(page)
    ada.sign_in()
    ada.submit("Add baselines")
    step("students_submit")
    ada.follow("New tournament")
    ada.clicks, preview = 0, page.locator("#marks-preview")

    ada.click(ada.main.get_by_label("Graded", exact=True))
    ada.click(page.locator("#format > summary"))
    ada.click(ada.main.get_by_label("Against baselines only"))
    expect(ada.main.get_by_label("Rounds")).to_have_value("6")
    ada.look("marks-baselines")
    ada.pick("Replace with a template", "Curve against baselines")
    expect(ada.main.get_by_label("share 1")).to_be_focused()
    type_cells(page, 0, 0, 25, 1, 38, 4, 53, 9, 88, 15)
    ada.click(ada.main.get_by_role("button", name="Rank", exact=True))
    expect(ada.main.get_by_label("rank 1")).to_be_focused()
    type_cells(page, 1, 2)
    ada.click(ada.main.get_by_role("group", name="Rank").get_by_label("Extra credit"))
    expect(preview).to_contain_text("out of 15")
    expect(preview).to_contain_text("17.00")
    expect(preview).to_contain_text("by pairings")
    ada.look("marks-curve")
    ada.click(ada.main.get_by_label("Matches: points for each match"))
    ada.main.get_by_label("Rounds").fill("3")
    expect(preview).not_to_contain_text("by pairings")
    ada.submit("Create tournament")
    print(f"{ada.clicks} clicks")
    assert ada.clicks <= 10

    ada.click(page.locator("#start summary"))
    ada.submit("Start tournament")
    step("play_curve")
    page.goto("/gradings/1/edit/")
    preview.get_by_text("Hares").click()
    expect(preview).to_contain_text("lies between 53% (9 marks) and 88% (15 marks): 12.40.")
    ada.look("marks-edit")
    page.set_viewport_size({"width": 360, "height": 800})
    ada.look("marks-narrow")
    assert page.evaluate("document.documentElement.scrollWidth") <= 360
    ada.main.get_by_label("marks 5").press("Enter")  # saves, and does not select a template
    expect(ada.main).to_contain_text("12.40")
    page.wait_for_url("**/gradings/1/")

    page.set_viewport_size({"width": 1280, "height": 800})
    page.goto("/instructor/game/")
    page.locator("#course-file > summary").click()
    with page.expect_download() as download:
        ada.main.get_by_role("button", name="Download file").click()
    shared = tomllib.loads(download.value.path().read_text("utf-8"))
    assert shared["marks"] == tomllib.loads(example("curve"))["marks"]
    ada.main.get_by_label("Import a game").set_input_files(
        {"name": "a.toml", "mimeType": "text/plain", "buffer": example("clear-wins").encode()}
    )
    ada.look("course-file")
    ada.submit("Preview import")
    ada.look("course-file-preview")
    ada.submit("Import file")
    expect(preview).to_contain_text("out of 50")
    ada.look("marks-imported")
