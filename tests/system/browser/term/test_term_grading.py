"""A term with a late team, an accommodation, a duplicate account and an override, in a browser.

| Student | Situation | Qualifier (40%) | Final (60%) | Total |
| --- | --- | --- | --- | --- |
| Ana | played with a second account | 100 of 100 | 50 of 50 | 100 |
| Ed | gets 5 more marks than his team | 60 | 45 | 78 |
| Flo | Ed's teammate | 60 | 40 | 72 |
| Cy | 30 hours late, with an accommodation | 100 | 30 | 76 |
| Di | 30 hours late, with a penalty | 80 | 20 | 56 |
"""

from __future__ import annotations

import csv

import pytest
from playwright.sync_api import Page, expect

from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import screenshot, sign_in
from tests.system.browser.term.conftest import Step

pytestmark = [pytest.mark.stack, pytest.mark.browser]

CANVAS = """Student,ID,SIS User ID,SIS Login ID,Section,Pacman (4711)
    Points Possible,,,,,100
"Alt, Ana",9001,,st01,AI,{}
"Eng, Ed",9002,,st02,AI,{}
"Fry, Flo",9003,,st03,AI,{}
"Chen, Cy",9004,,st04,AI,{}
"Diaz, Di",9005,,st05,AI,{}
"""
COMMENT = "Wrote the search alone"
# Each student's grades in the qualifier and the final, and their total.
GRADES = {
    "ana": ("100.00", "50.00", "100.00"),
    "ed": ("60.00", "45.00", "78.00"),
    "flo": ("60.00", "40.00", "72.00"),
    "cy": ("100.00", "30.00", "76.00"),
    "di": ("80.00", "20.00", "56.00"),
}


def follow(page: Page, name: str, role: str = "button") -> None:
    """Select a button or a link, and wait for the next page."""
    with page.expect_navigation() as navigation:
        page.locator("main").get_by_role(role, name=name).first.click()  # type: ignore[arg-type]
    assert navigation.value.ok, page.locator("main").inner_text()


def grant_extra_time(page: Page) -> None:
    page.goto("/tournaments/qualifier/teams/")
    follow(page, "Cy Chen", "link")
    page.locator("#extra-time summary").first.click()
    page.get_by_label("Extra hours").fill("48")
    follow(page, "Give extra time")
    page.goto("/tournaments/qualifier/teams/")
    form = page.locator("#give")
    form.locator("[name=team]").select_option(label="Foxes")
    form.get_by_label("Reason").fill("Missed the deadline")
    form.get_by_text("Advanced").click()
    form.get_by_label("exact deadline").fill("2027-03-05T18:00")
    form.get_by_label("Late penalty applies").check()
    follow(page, "Give extra time")
    screenshot(page, "term-extensions")


def create_scheme(page: Page, name: str, parts: dict[str, int], late_penalty: str = "") -> str:
    """Create a scheme for the tournament of the same name, and return the scheme's URL."""
    page.goto(f"/tournaments/{name.lower()}/grades/")
    page.locator("main").get_by_text("Advanced").click()
    page.get_by_label("Late penalty per day").fill(late_penalty)
    page.get_by_role("button", name="Replace with a template").click()
    page.get_by_role("button", name="Points and rank").click()
    expect(page.get_by_role("group", name="Participation")).to_be_visible()
    for title in ("Tournament points", "Rank", "Participation"):
        part = page.get_by_role("group", name=title, exact=True)
        part.get_by_label("marks").fill(str(parts.get(title, 0)))
    page.get_by_label("Students who did not take part get 0").check()
    follow(page, "Save marks")
    return page.url


def publish(page: Page, grading: str) -> None:
    page.goto(grading)
    follow(page, "Release", "link")
    follow(page, "Release grades")


def merge_anas_accounts(page: Page) -> None:
    page.goto("/instructor/people/?q=Alt")
    follow(page, "Ana Alt", "link")
    page.get_by_text("Merge with another account").click()
    page.locator("main").get_by_role("searchbox").fill("ana")
    follow(page, "Search")
    screenshot(page, "term-find-duplicate")
    follow(page, "Preview merge", "link")
    follow(page, "Keep ana instead", "link")
    screenshot(page, "term-merge")
    assert axe_violations(page) == []
    follow(page, "Merge accounts")
    screenshot(page, "term-merged")


def override_eds_grade(page: Page, grading: str) -> None:
    page.goto(grading)
    follow(page, "Ed Eng", "link")
    page.locator("[name=kind][value=adjust]").check()
    page.locator("[name=value]").fill("5")
    page.get_by_label("Comment").fill(COMMENT)
    follow(page, "Save grade")
    screenshot(page, "term-override")


def export_total(page: Page) -> str:
    """Set the weights, and return the Canvas file with the term's totals."""
    page.goto("/instructor/gradebook/")
    page.locator("summary", has_text="Columns and weights").click()
    page.get_by_label("Weight of Qualifier").fill("2")
    page.get_by_label("Weight of Final").fill("3")
    follow(page, "Save weights")
    screenshot(page, "term-gradebook")
    page.get_by_role("button", name="Export").click()
    follow(page, "Total for your learning platform", "link")
    empty = CANVAS.replace("{}", "").encode()
    page.locator("[type=file]").set_input_files(
        {"name": "canvas.csv", "mimeType": "text/csv", "buffer": empty}
    )
    follow(page, "Upload file")
    screenshot(page, "term-export")
    with page.expect_download() as download:
        page.get_by_role("button", name="Download file").click()
    return download.value.path().read_text("utf-8-sig")


def test_a_term_ends_in_a_correct_canvas_file_and_explained_grades(page: Page, step: Step) -> None:
    step("set_up")
    sign_in(page, "ada")
    grant_extra_time(page)
    qualifier = create_scheme(
        page, "Qualifier", {"Participation": 60, "Tournament points": 40}, late_penalty="10"
    )
    final = create_scheme(page, "Final", {"Participation": 20, "Rank": 30})
    step("play_qualifier")
    step("calculate_grades")
    publish(page, qualifier)  # Ana's roster entry gets 0, as if she had been absent
    step("play_final")
    merge_anas_accounts(page)
    step("calculate_grades")
    override_eds_grade(page, final)
    publish(page, final)
    screenshot(page, "term-scheme")

    expected = CANVAS.format(*(total for *_, total in GRADES.values()))
    exported = export_total(page)
    assert list(csv.reader(exported.splitlines())) == list(csv.reader(expected.splitlines()))

    for student, (first, second, total) in GRADES.items():
        page.context.clear_cookies()
        sign_in(page, student)
        page.goto("/my-team/grades/")
        screenshot(page, f"term-grades-of-{student}")
        expect(page.locator("#total")).to_contain_text(f"{total} of 100")
        explanations = page.locator("section[id^=scheme-]")
        expect(explanations.locator(".card-head .number")).to_have_text(
            [f"{second} of 50", f"{first} of 100"]
        )
        text = "\n".join(explanations.all_inner_texts())
        assert ("60 of 60" in text, "20 of 20" in text) == (True, True)
        assert (COMMENT in text, "2 days" in text) == (student == "ed", student == "di")
