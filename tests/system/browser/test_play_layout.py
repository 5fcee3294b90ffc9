"""Browser tests for the Play page's layout, tabs and console."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Page, expect

from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage, screenshot
from tests.system.browser.test_play import (
    AGENT,
    CRASHES,
    expect_failure_in_view,
    expect_status,
    open_tab,
    press,
    visit,
    write,
    yellow_buttons,
)

pytestmark = [pytest.mark.stack, pytest.mark.browser]
PREVIEW_SPRITES = """async () => {
    const script = document.getElementById("play-script");
    const { viewer } = await import(new URL("live-viewer.js", script.src));
    return viewer.start.board.agentRenderer.drawn.length;
}"""
FLOOD = """async () => {
    const script = document.getElementById("play-script");
    const { viewer } = await import(new URL("live-viewer.js", script.src));
    const lines = (move) => Array.from({ length: 100 }, (_, n) => `line ${move}.${n}\\n`).join("");
    const call = (_, move) => ({ call: "act", agent: 0, move, stdout: lines(move) });
    window.flood = (length) => viewer.console.show([{ calls: Array.from({ length }, call) }]);
    viewer.console.clear();
    viewer.console.list.onSelect = () => {};
}"""


def expect_tab(page: Page, name: str) -> None:
    expect(page.locator("#tabs").get_by_role("tab", selected=True)).to_contain_text(
        re.compile(name)
    )


def size_of(page: Page, selector: str, dimension: str) -> float:
    box = page.locator(selector).bounding_box()
    assert box
    return dict(box)[dimension]


def test_everything_fits_the_window_and_an_error_opens_problems(open_page: OpenPage):
    page = visit(open_page())
    expect_tab(page, "Rules")
    assert axe_violations(page) == []
    write(page, CRASHES)
    press(page, "Run")
    expect_status(page, "forfeited")
    expect_tab(page, "Problems [1-9]")
    for part in ("#start", "#editor", "#panels", "#status", ".viewer canvas", ".viewer-play"):
        expect(page.locator(part)).to_be_in_viewport(ratio=0.99)
    assert page.evaluate("document.documentElement.scrollHeight") == 800
    page.emulate_media(color_scheme="dark")
    page.get_by_role("tab", name="Problems").press("ArrowLeft")
    expect_tab(page, "Console")
    assert axe_violations(page) == []
    screenshot(page, "play-console-dark")


def test_the_board_shows_the_agents_on_the_first_screen_without_the_sandbox(fresh_page: Page):
    page = fresh_page
    page.context.route("**/images/*.wasm", lambda route: route.abort())
    for width, height, board_width in ((1280, 800, 690), (360, 640, 330)):
        page.set_viewport_size({"width": width, "height": height})
        page.goto("/play/")
        expect(page.locator("#screen canvas")).to_be_in_viewport(ratio=1)
        assert size_of(page, "#screen canvas", "width") >= board_width
        assert page.evaluate(PREVIEW_SPRITES) == 8  # each agent has a body and a number


def test_a_crash_leads_with_its_line_and_debug_goes_there(open_page: OpenPage):
    page = visit(open_page())
    write(page, "\n" * 300 + CRASHES.replace("late</i>'", "late ' * 200") + "\n" * 300)
    press(page, "Run")
    expect_failure_in_view(page)
    slider = page.get_by_role("slider", name="Move")
    move = str(slider.get_attribute("aria-valuenow"))
    expect(page.locator(".play-place")).to_contain_text(f"move {move}")
    slider.press("Home")
    page.locator(".cm-content").press("Control+Home")
    press(page, "Debug")
    expect(slider).to_have_attribute("aria-valuenow", move)
    expect(page.locator(".cm-content")).to_be_focused()
    expect(page.locator(".play-faulty")).to_be_in_viewport()
    page.keyboard.type("pass; ")
    assert yellow_buttons(page) == ["Run"]
    press(page, "Submit")
    expect(page.locator(".play-failure ~ * #passed-steps")).to_be_attached()
    expect_failure_in_view(page)
    screenshot(page, "play-check-failed")


def test_many_files_with_long_names_stay_reachable_as_tabs(open_page: OpenPage):
    page = visit(open_page(width=360))
    names = [f"planning/{'long_' * 12}{number}.py" for number in range(8)]
    for name in names:
        page.once("dialog", lambda prompt, name=name: prompt.accept(name))
        press(page, "New file")
    selected = page.locator("#files").get_by_role("tab", selected=True)
    selected.scroll_into_view_if_needed()
    for key, name in (("ArrowRight", "myTeam.py"), ("End", names[-1]), ("ArrowLeft", names[-2])):
        selected.press(key)
        expect(page.get_by_role("textbox", name=name)).to_be_visible()
        expect(selected).to_be_focused()
        expect(selected).to_be_in_viewport(ratio=0.9)
    assert page.evaluate("document.documentElement.scrollWidth") == 360


def test_a_file_keeps_its_scroll_position_while_another_tab_is_open(open_page: OpenPage):
    page = visit(open_page())
    write(page, "\n" * 300 + "# the end")
    expect(page.get_by_text("# the end")).to_be_in_viewport()
    page.once("dialog", lambda prompt: prompt.accept("helpers.py"))
    press(page, "New file")
    open_tab(page, "myTeam.py")
    expect(page.get_by_text("# the end")).to_be_in_viewport()


def test_splitters_move_by_pointer_and_keyboard_and_are_remembered(fresh_page: Page):
    page = visit(fresh_page)
    height = size_of(page, "#match", "height")
    page.get_by_role("separator", name="Board height").press("ArrowUp")
    lower = size_of(page, "#match", "height")
    assert lower < height
    page.get_by_role("separator", name="Editor width").hover()
    page.mouse.down()
    page.mouse.move(600, 300)
    page.mouse.up()
    visit(page)
    assert size_of(page, "#split-columns", "x") == pytest.approx(600, abs=10)
    assert size_of(page, "#match", "height") == lower


def test_output_opens_the_console_which_searches_copies_and_jumps(open_page: OpenPage):
    page = visit(open_page())
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    write(page, AGENT.format("print(f'Turn ({1200 - state.data.timeleft})')"))
    press(page, "Run")
    expect_status(page, "against")
    expect_tab(page, "Console")
    lines = page.locator("#console").get_by_role("option")
    page.get_by_label("Search output").fill("turn (2")
    line = lines.nth(3)
    expect(line.locator("mark")).to_have_text("Turn (2")
    line.click()
    move = re.findall(r"\((\d+)\)", line.inner_text())[0]
    expect(page.locator(".viewer-move")).to_contain_text(f"{move} / ")
    page.keyboard.press("ArrowDown")
    expect(page.locator(".viewer-move")).to_contain_text(f"{int(move) + 2} / ")
    page.get_by_label("Search output").fill(f"({move})")
    press(page, "Copy output")
    expect(page.locator("#console-copy")).to_have_text("Copied")
    assert page.evaluate("navigator.clipboard.readText()") == f"Turn ({move})\n"


def test_a_flood_of_output_is_complete_but_only_visible_lines_are_rendered(open_page: OpenPage):
    page = visit(open_page())
    page.evaluate(FLOOD)
    console = page.locator("#console")
    page.evaluate("flood(500)")
    expect(console.get_by_text("line 499.99")).to_be_in_viewport()
    console.press("Home")
    page.evaluate("flood(1000)")
    expect(console.get_by_text("line 0.0")).to_be_in_viewport()
    console.press("End")
    open_tab(page, "Rules")
    open_tab(page, "Console")
    expect(console.get_by_text("line 999.99")).to_be_in_viewport()
    assert console.get_by_role("option").count() < 100
    page.get_by_label("Search output").fill("line 777.")
    expect(page.locator("#console-found")).to_contain_text("100 of 100,000")


def test_a_phone_with_reduced_motion_scrolls_to_the_board_or_the_error(fresh_page: Page):
    fresh_page.set_viewport_size({"width": 360, "height": 740})
    fresh_page.emulate_media(reduced_motion="reduce")
    page = visit(fresh_page)
    press(page, "Run")
    expect_status(page, "against")
    expect(page.locator(".viewer canvas")).to_be_in_viewport(ratio=0.9)
    expect(page.locator(".play-result")).to_be_in_viewport(ratio=1)
    write(page, CRASHES)
    press(page, "Run")
    expect(page.locator("#findings .play-exception")).to_be_in_viewport()
    assert page.evaluate("document.documentElement.scrollWidth") == 360
    assert axe_violations(page) == []
