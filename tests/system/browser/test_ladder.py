"""Browser tests for the Play page's opponents, match settings and run on all layouts."""

from __future__ import annotations

import re
from collections.abc import Iterator
from urllib.parse import parse_qsl, urlsplit

import pytest
from playwright.sync_api import Page, expect

from pacman_engine.layout import layout_names
from pacman_engine.trials.ladder import LADDER
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage, screenshot
from tests.system.browser.test_play import AGENT, expect_status, press, visit, write
from tournament.web.play.opponents import FIRST_LAYOUT

FIRST_OPPONENT = next(iter(LADDER))
pytestmark = [pytest.mark.stack, pytest.mark.browser]
CRASHES_ON_SMALL_LAYOUTS = AGENT.format(
    "walls = state.getWalls(); print('size', walls.width, walls.height); "
    "assert walls.height > 7, '<i>low</i>'; assert state.data.timeleft > 1190, 'late'"
)


@pytest.fixture
def page(open_page: OpenPage) -> Iterator[Page]:
    """Yield the Play page as a newcomer sees it, and leave no settings behind in the shared tab."""
    page = open_page()
    page.goto("/guide/")
    page.evaluate("localStorage.clear()")
    yield visit(page)
    page.evaluate("localStorage.clear()")


def query(page: Page) -> dict[str, str]:
    return dict(parse_qsl(urlsplit(page.evaluate("location.href")).query))


def load(page: Page, url: str) -> None:
    page.goto(url)
    expect(page.locator("#start")).to_be_enabled()


def expect_accessible(page: Page) -> None:
    for scheme in ("dark", "light"):
        page.emulate_media(color_scheme=scheme, reduced_motion="reduce")  # no colour transitions
        assert axe_violations(page) == []
    page.emulate_media(reduced_motion="no-preference")


def test_a_win_leads_to_the_next_opponent_but_is_no_level(page: Page):
    following = list(LADDER)[list(LADDER).index(FIRST_OPPONENT) + 1]
    press(page, "Run")
    press(page, "Skip to result")
    write(page, CRASHES_ON_SMALL_LAYOUTS)
    offer = page.get_by_role("button", name="Next:")
    offer.click()
    expect_status(page, f"forfeited against {following.capitalize()}")
    expect(offer).to_have_count(0)
    load(page, "/play/")
    expect(page.get_by_role("radio", name="Beaten")).to_have_count(0)
    expect(page.get_by_role("radio", checked=True)).to_have_attribute("value", following)
    expect_accessible(page)
    screenshot(page, "play-ladder")


def test_nothing_shows_the_result_before_the_playback_ends(page: Page):
    card = page.locator(".play-result")
    board = page.locator("#screen canvas").bounding_box()
    press(page, "Run")
    press(page, "Pause")
    expect(page.get_by_role("button", name="Skip to result")).to_be_visible()
    assert page.locator("#screen canvas").bounding_box() == board
    for spoiler in (card, page.locator(".viewer-mark").last):
        expect(spoiler).to_be_hidden()
    page.get_by_label("Speed").select_option("16")
    press(page, "Play")
    expect(card).to_be_in_viewport(ratio=1)
    outcomes = page.locator("#match, #panel-results").get_by_text(re.compile(r"\b(won|wins)\b"))
    expect(outcomes).to_have_count(1)
    expect_accessible(page)
    result = card.bounding_box()
    assert board
    assert result
    assert result["y"] >= board["y"] + board["height"]


def test_the_result_of_each_match_in_a_row_opens_by_itself(page: Page):
    page.emulate_media(reduced_motion="reduce")
    press(page, "Run")
    expect(page.locator(".play-result")).to_be_visible()
    write(page, AGENT.format("print('hello')"))
    page.get_by_role("button", name="Next:").click()
    expect(page.locator(".play-result p").filter(has_text="Agent 0")).to_be_visible()
    page.emulate_media(reduced_motion="no-preference")


def test_a_loss_is_explained_and_leads_to_its_reason(page: Page):
    write(page, AGENT.format("pass"))
    page.get_by_label("Other opponents").select_option("greedy")
    press(page, "Run")
    press(page, "Skip to result")
    expect(page.locator(".play-result")).to_contain_text(re.compile(r"lost 0\u2013[1-9]"))
    expect(page.locator(".play-result p")).to_contain_text("Agent 0")
    screenshot(page, "play-loss")
    page.keyboard.press("Enter")
    expect(page.get_by_role("button", name="Pause")).to_be_visible()
    page.locator(".viewer-figures").get_by_role("button", name="100%").first.click()
    expect(page.locator(".viewer-move")).to_have_text(re.compile("^[0-3] / "))


def test_settings_are_in_the_url_and_survive_a_new_visit(page: Page):
    page.get_by_role("radio", checked=True).press("ArrowRight")
    assert query(page)["opponent"] == list(LADDER)[1]
    others = page.get_by_label("Other opponents")
    others.select_option("self")
    expect(page.get_by_role("radio", checked=True)).to_have_count(0)
    others.press("Shift+Tab")
    expect(page.locator(".play-ladder :focus")).to_have_count(1)
    page.get_by_text("Gatekeeper").first.click()
    expect(others).to_have_value("")
    page.locator("#layout-menu summary").click()
    page.get_by_role("combobox", name="Layout").select_option("harbour")
    page.get_by_label("Your side").select_option("blue")
    page.get_by_role("textbox", name="Seed").fill("a&ü")
    page.keyboard.press("Tab")
    expect_accessible(page)
    chosen = {"opponent": "gatekeeper", "layout": "harbour", "side": "blue", "seed": "a&ü"}
    assert query(page).items() >= chosen.items()
    load(page, "/play/")
    assert query(page).items() >= chosen.items()
    load(page, "/play/?opponent=self&seed=7")
    assert query(page).items() >= (chosen | {"opponent": "self", "seed": "7"}).items()
    expect(page.locator("#settings-notice")).to_be_hidden()


def test_unknown_settings_are_reported_with_their_replacements(page: Page):
    load(page, "/play/?opponent=<b>nobody</b>&layout=nowhere&side=green&seed=" + "9" * 41)
    messages = page.locator("#settings-notice p")
    wrong = [f"<b>nobody</b>.*{FIRST_OPPONENT}", f"nowhere.*{FIRST_LAYOUT}", "green.*red", "999.*1"]
    expect(messages).to_have_text([re.compile(pattern) for pattern in wrong])
    expect_accessible(page)
    press(page, "Dismiss")
    expect(messages.first).to_be_hidden()


def test_every_match_of_a_run_on_all_layouts_can_be_watched(page: Page):
    write(page, CRASHES_ON_SMALL_LAYOUTS)
    page.locator("#layout-menu summary").click()
    press(page, "Run on all layouts")
    totals = f"0 won, 0 drawn, {len(layout_names())} lost"
    expect_status(page, totals)
    table = page.locator("#all-layouts")
    expect(table).to_contain_text(totals)
    expect(table.get_by_role("rowheader")).to_have_text(layout_names())
    expect(table.get_by_role("row", name="glowworm")).to_contain_text("<i>low</i>")
    expect(table.get_by_role("rowheader").nth(9)).to_be_in_viewport(ratio=1)
    expect_accessible(page)
    screenshot(page, "play-all-layouts")
    page.set_viewport_size({"width": 360, "height": 800})
    assert table.evaluate("(section) => section.scrollWidth <= section.clientWidth")
    screenshot(page, "play-all-layouts-phone")
    table.get_by_role("button", name="glowworm").click()
    expect(page.locator(".play-error")).to_contain_text("<i>low</i>")
    expect(page.locator("#panel-console")).to_contain_text("size 20 7")

    write(page, "def createTeam(:")
    page.locator("#layout-menu summary").click()
    press(page, "Run on all layouts")
    expect(page.locator(".play-error")).to_contain_text("SyntaxError")
    expect(table).to_contain_text(totals)


def test_the_board_regains_its_height_after_a_run_on_all_layouts(page: Page):
    write(page, CRASHES_ON_SMALL_LAYOUTS)
    splitter = page.get_by_role("separator", name="Board height")
    height = str(splitter.get_attribute("aria-valuenow"))
    page.locator("#layout-menu summary").click()
    press(page, "Run on all layouts")
    expect(splitter).not_to_have_attribute("aria-valuenow", height)
    page.locator("#all-layouts").get_by_role("button", name="Watch").first.click()
    expect(splitter).to_have_attribute("aria-valuenow", height)


def test_the_closed_draft_selector_leaves_the_result_to_its_tooltip(page: Page):
    write(page, CRASHES_ON_SMALL_LAYOUTS)
    press(page, "Run")
    selector = page.locator("#version")
    expect(selector).to_have_attribute("title", re.compile("forfeit"))
    shown = "(select) => select.selectedOptions[0].label"
    assert "forfeit" not in selector.evaluate(shown)
    selector.click()
    assert "forfeit" in selector.evaluate(shown)
    page.keyboard.press("Escape")


def test_a_stopped_run_on_all_layouts_keeps_its_finished_matches(page: Page):
    first_is_quick = "assert state.getWalls().width != 40; sum(range(3 * 10**6))"
    write(page, AGENT.format(first_is_quick))
    page.locator("#layout-menu summary").click()
    press(page, "Run on all layouts")
    watch = page.locator("#all-layouts").get_by_role("button")
    expect(watch).to_have_count(1)
    press(page, "Stop")
    expect_status(page, "Stopped")
    expect(page.get_by_role("cell", name="Not played")).to_have_count(len(layout_names()) - 1)
    watch.click()
    expect(page.locator(".play-error")).to_contain_text("AssertionError")
