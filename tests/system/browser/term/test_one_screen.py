"""The Release page and the gradebook of a small course, on a laptop's screen."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.system.browser.conftest import sign_in
from tests.system.browser.term.conftest import Step
from tests.system.browser.term.instructor import Instructor
from tests.system.browser.term.site_process import running_site

pytestmark = [pytest.mark.stack, pytest.mark.browser]

HEIGHT = 800


@pytest.fixture
def step(tmp_path: Path, port: int, runtime_image: object) -> Iterator[Step]:
    with running_site(tmp_path, port, "small_course") as step:
        yield step


@pytest.fixture
def ada(page: Page, step: Step) -> Instructor:
    step("reach_third_release")
    page.set_viewport_size({"width": 1280, "height": HEIGHT})
    sign_in(page, "ada")
    return Instructor(page)


def test_a_weekly_release_fits_on_one_screen_and_takes_one_click(ada: Instructor) -> None:
    page = ada.page
    page.goto("/series/1/release/")
    ada.look("weekly-release")
    expect(ada.main).to_contain_text("provisional")
    expect(page.locator("#grades tbody")).to_have_count(6)
    expect(ada.main.get_by_role("checkbox")).to_have_count(0)
    expect(page.locator("#grades .student bdi")).to_have_text(["Ben Berg", "Gus Gray"])
    # The button sticks to the bottom of the window, so its being visible would prove nothing.
    assert ada.main.locator("form").evaluate("one => one.getBoundingClientRect().bottom") <= HEIGHT

    page.set_viewport_size({"width": 360, "height": HEIGHT})
    assert page.evaluate("document.documentElement.scrollWidth") <= 360
    ada.submit("Release results and grades")
    expect(ada.main).to_contain_text("14 new or changed")
    assert ada.clicks == 1


def test_enter_presses_the_main_button(ada: Instructor) -> None:
    ada.page.goto("/series/1/release/")
    ada.pick("Release only a part", "Selected teams")
    ada.page.get_by_label("Alder").press("Enter")
    expect(ada.main).to_contain_text("14 new or changed")


def test_the_gradebooks_first_screen_has_ten_students_and_the_actions(
    ada: Instructor, step: Step
) -> None:
    step("add_report")
    page = ada.page
    page.goto("/instructor/gradebook/")
    ada.look("gradebook-of-14")
    expect(page.locator("#cell-bar")).to_be_visible()
    tenth, bar = (
        one.bounding_box()
        for one in (page.locator(".gradebook tbody tr").nth(9), page.locator("#cell-bar"))
    )
    assert tenth
    assert bar
    assert tenth["y"] + tenth["height"] <= bar["y"] < HEIGHT
    expect(page.get_by_role("link", name="Release Report").last).to_be_in_viewport()
    page.locator("summary", has_text="Columns and weights").click()
    expect(page.get_by_role("button", name="Save weights")).to_be_in_viewport()
