"""Browser tests for the editor's completion, help, search, shortcuts and syntax errors."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Page, expect

from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage, screenshot
from tests.system.browser.test_play import AGENT, expect_status, press, visit, write

pytestmark = [pytest.mark.stack, pytest.mark.browser]
SCREENS = [(1280, "light"), (360, "dark")]
SNAKE = """\
from contest.capture_agents import CaptureAgent
import contest.util as util
def create_team(first, second, is_red): pass
class Mine(CaptureAgent):
    def choose_action(self, s):
        {}
"""
CLASS = "from captureAgents import CaptureAgent\nclass A(CaptureAgent):\n"
# Each case is (code with | at the cursor, names that are offered, names that are not).
COMPLETIONS = [
    (AGENT.format("self.|"), "getFood index chooseAction", "get_food getWalls"),
    (AGENT.format("if state.|"), "getLegalActions data", "getFood"),
    (AGENT.format("self.getFood(state).|"), "asList width", "getFood"),
    (AGENT.format("state.data.layout.walls.|"), "asList", "walls"),
    (AGENT.format("self.observationHistory[-1].|"), "getWalls", "index"),
    (
        AGENT.format("x = state.generateSuccessor(0, 1); x = x.getAgentState(0); x.|"),
        "isPacman",
        "",
    ),
    (AGENT.format("a = [state.getAgentState(i) for i in z]; [b.| for b in a]"), "isPacman", ""),
    (AGENT.format("self.seen = state.getWalls(); self.seen.|"), "asList", ""),
    (AGENT.format("print(f'{self.|}')"), "index", ""),
    (AGENT.format("größe = 1; g|"), "größe state while len Mine util", "first chooseAction g"),
    (AGENT.format("a = b; b = a; a.|"), "", "index"),
    (AGENT.format("# self.|"), "", "index"),
    (AGENT.format("'self.|'"), "", "index"),
    (AGENT.format("for i|"), "", "if"),
    (SNAKE.format("self.|"), "get_food observation_history agentsOnTeam", "getFood"),
    (SNAKE.format("s.|"), "get_legal_actions", "getLegalActions"),
    (SNAKE.format("util.Counter().|"), "arg_max", "argMax"),
    ("def near(game_state):\n    game_state.get_walls().|", "as_list", "asList"),
    ("from game import Directions as D\nD.|", "NORTH REVERSE", "index"),
    ("from util import *\nman|", "manhattanDistance", ""),
    ("from game import (Actions,\n    Di|)", "Directions", "CaptureAgent"),
    ("from cap|", "captureAgents capture myTeam", "while"),
    ("import contest.|", "util", "myTeam"),
    ("import myTeam as own\nown.|", "createTeam", "getFood"),
    ("def cr|", "createTeam", "chooseAction"),
    (CLASS + "    def ch|\n", "chooseAction final", "getFood createTeam"),
    (CLASS + "    def f(self):\n        super().|", "registerInitialState", "f"),
    (CLASS + "    def f(self): self.x = 1\nclass B(A):\n    def g(self): self.|", "f g x red", ""),
    ("class A(A):\n    def f(self): self.|", "f", "red"),
]


def open_editor(page: Page, text: str) -> Page:
    """Open the Play page with `text` in the editor, and wait for the lazily loaded features."""
    visit(page)
    press(page, "Find")
    page.get_by_role("textbox", name="Find", exact=True).press("Escape")
    write(page, text)
    page.keyboard.press("Escape")
    return page


def code(page: Page) -> str:
    return "\n".join(page.locator(".cm-line").all_text_contents())


def selected_option(page: Page):
    return page.get_by_role("listbox", name="Completions").get_by_role("option", selected=True)


def test_the_extras_are_downloaded_only_when_the_editor_is_used(fresh_page: Page):
    page, urls = fresh_page, []
    page.on("request", lambda request: urls.append(request.url))
    page.goto("/play/")
    expect(page.locator("#start")).to_be_enabled()
    assert [url for url in urls if re.search(r"extras|api\.json", url)] == []
    with page.expect_response("**/api.json"):
        page.locator(".cm-content").focus()


def test_completion_follows_the_context_and_the_naming_style(open_page: OpenPage):
    page = visit(open_page())
    for text, offered, omitted in COMPLETIONS:
        labels = page.evaluate(
            """async (text) => {
                const script = document.getElementById("play-script").src;
                const { optionsAt } = await import(new URL("editor-completion.js", script));
                const options = await optionsAt(text.replace("|", ""), text.indexOf("|"), false);
                return options.map(({ label }) => label);
            }""",
            text,
        )
        assert set(offered.split()) <= set(labels), text
        assert not set(omitted.split()) & set(labels), text


@pytest.mark.parametrize(("width", "scheme"), SCREENS)
def test_a_method_is_written_with_completion(open_page: OpenPage, width: int, scheme: str):
    page = open_editor(open_page(width=width, scheme=scheme), CLASS + "    ")
    page.keyboard.type("def choo")
    expect(selected_option(page)).to_contain_text("chooseAction")
    page.keyboard.press("Tab")
    page.keyboard.type("\nreturn self.get")
    expect(page.locator(".cm-completionInfo")).to_contain_text("Example")
    screenshot(page, f"editor-completion-{width}")
    assert axe_violations(page) == []
    page.keyboard.type("Sc")
    expect(selected_option(page)).to_contain_text("getScore")
    page.keyboard.type("\n(Direc")
    expect(selected_option(page)).to_contain_text("from game import Directions")
    page.keyboard.type("\n) or None")
    expect(selected_option(page)).to_have_text("None")
    page.keyboard.press("Enter")
    assert code(page).split("\n") == [
        "from captureAgents import CaptureAgent",
        "from game import Directions",
        "class A(CaptureAgent):",
        "    def chooseAction(self, gameState):",
        "        return self.getScore(Directions) or None",
        "        ",
    ]


@pytest.mark.parametrize(("width", "scheme"), SCREENS)
def test_help_is_shown_by_keyboard_and_by_pointer(open_page: OpenPage, width: int, scheme: str):
    page = open_editor(open_page(width=width, scheme=scheme), SNAKE.format("").rstrip("\n"))
    page.keyboard.type("self.get_food(1")
    assert code(page).endswith("self.get_food(1)")
    page.locator(".cm-announced").evaluate(
        """(region) => new MutationObserver((changes) => {
            const added = changes.flatMap((change) => [...change.addedNodes]);
            window.spoken = (window.spoken ?? "") + added.map((node) => node.textContent);
        }).observe(region, { childList: true })"""
    )
    page.keyboard.press("F1")
    tip = page.locator(".cm-tooltip-hover")
    expect(tip).to_contain_text("self.get_food(game_state).as_list()")
    expect(tip.get_by_role("link")).to_have_attribute("href", re.compile("/guide/api/#capture"))
    assert "get_food(game_state)" in page.evaluate("spoken")
    screenshot(page, f"editor-help-{width}")
    assert axe_violations(page) == []
    page.keyboard.press("Escape")
    expect(tip).to_be_hidden()
    page.locator(".cm-content").get_by_text("choose_action").hover()
    expect(tip).to_contain_text("get_legal_actions")


@pytest.mark.parametrize(("width", "scheme"), SCREENS)
def test_text_is_found_replaced_and_commented_out(open_page: OpenPage, width: int, scheme: str):
    page = open_editor(open_page(width=width, scheme=scheme), "dot = 1\nDot = dot + dots  # \\n")
    page.keyboard.press("Control+f")
    page.keyboard.type("\\n")
    count = page.get_by_role("search").get_by_role("status")
    expect(count).to_have_text("1 of 1")
    page.get_by_role("textbox", name="Find", exact=True).fill("dot")
    page.keyboard.press("Enter")
    expect(count).to_have_text("2 of 4")
    press(page, "Match case")
    press(page, "Whole word")
    expect(count).to_have_text("2 of 2")
    page.get_by_label("Replace with").fill("food")
    screenshot(page, f"editor-search-{width}")
    assert axe_violations(page) == []
    press(page, "Replace all")
    page.keyboard.press("Escape")
    page.keyboard.press("Control+/")
    assert code(page) == "food = 1\n# Dot = food + dots  # \\n"


def test_the_save_shortcut_confirms_the_draft_instead_of_saving_the_page(open_page: OpenPage):
    page = visit(open_page())
    write(page, "kept = 1")
    page.evaluate("addEventListener('keydown', (e) => { window.handled = e.defaultPrevented; })")
    page.locator("#start").focus()
    for keys in ("Control+s", "Meta+s"):
        page.keyboard.press(keys)
        assert page.evaluate("handled")
    expect(page.locator(".play-saved:not(.is-failed)")).not_to_be_empty()
    page.reload()
    expect(page.locator(".cm-content")).to_have_text("kept = 1")


def test_the_editor_reports_a_failed_save_and_works_without_the_api_data(fresh_page: Page):
    page = fresh_page
    page.add_init_script("indexedDB.open = () => { throw new DOMException('forbidden'); }")
    page.route("**/api.json", lambda route: route.abort())
    open_editor(page, "import util\n")
    page.keyboard.press("Control+s")
    expect(page.locator(".play-saved.is-failed")).to_be_attached()
    page.unroute_all()
    page.keyboard.type("util.nea")
    expect(selected_option(page)).to_contain_text("nearestPoint")


@pytest.mark.parametrize(("width", "scheme"), SCREENS)
def test_a_syntax_error_is_shown_at_its_line(open_page: OpenPage, width: int, scheme: str):
    page = visit(open_page(width=width, scheme=scheme))
    write(page, AGENT.format("if state.isOver()"))
    press(page, "Run")
    expect_status(page, r"myTeam\.py, line 6")
    expect(page.locator(".play-faulty")).to_contain_text("if state.isOver()")
    expect(page.locator(".play-faulty + .play-error")).to_contain_text("SyntaxError")
    expect(page.locator(".play-failure .hint a")).to_have_attribute("href", re.compile("^/guide/"))
    expect(page.locator(".viewer")).to_have_count(0)
    screenshot(page, f"editor-syntax-error-{width}")
    assert axe_violations(page) == []


def test_typing_at_the_end_of_a_faulty_line_leaves_the_next_line_alone(open_page: OpenPage):
    page = visit(open_page())
    write(page, AGENT.format("if state.isOver()"))
    press(page, "Run")
    expect(page.locator(".play-error")).to_contain_text("SyntaxError")
    press(page, "Debug")
    page.keyboard.press("End")
    page.keyboard.type(": x = 1")
    lines = page.locator(".cm-line").all_text_contents()
    assert "\n".join(lines) == AGENT.format("if state.isOver(): x = 1")
