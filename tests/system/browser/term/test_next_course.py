"""The way from a league's page to the next course with the same plan, with a count of clicks."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.system.browser.term.conftest import Step
from tests.system.browser.term.instructor import Instructor

pytestmark = [pytest.mark.stack, pytest.mark.browser]


def test_the_next_course_has_its_plan_after_six_clicks(page: Page, step: Step) -> None:
    step("add_instructor")
    step("finish_term")
    ada = Instructor(page)
    ada.sign_in()
    page.goto("/series/1/")
    ada.clicks, bar = 0, page.get_by_role("banner")

    ada.open(bar.get_by_role("link", name="Instructor"))
    ada.follow("Settings")
    ada.follow("Create the next course")
    ada.main.get_by_label("Course name").fill("AI, autumn 2027")
    ada.main.get_by_label("First day").fill("2027-10-11")
    ada.main.get_by_label("Holidays").fill("1 Nov to 5 Nov")
    ada.look("next-course")
    ada.submit("Preview plan")
    first_day = page.locator("#plan tr", has_text="First day")
    expect(first_day.locator("td")).to_have_text(["Thu 4 Mar 2027", "Thu 14 Oct 2027"])
    ada.look("next-plan")
    ada.submit("Create course")
    print(f"{ada.clicks} clicks")
    assert ada.clicks <= 6

    ada.look("next-dashboard")
    ada.open(bar.get_by_role("link", name="Tournaments"))
    league = ada.main.locator("tr", has_text="Weekly league")
    expect(league).to_contain_text("Thursday at 23:59")
    expect(league).to_contain_text("50%")
    expect(ada.main.locator("tr", has_text="Final")).to_contain_text("22 November")
