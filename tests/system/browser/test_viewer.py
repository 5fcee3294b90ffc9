"""Browser tests for the replay viewer, a self-contained page that makes no network requests."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from pacman_engine.match.log import TeamLog
from pacman_engine.match.playback import build_debug_log, build_playback
from pacman_engine.match.playback.html_export import side_by_side_page
from pacman_engine.match.playback.html_export import viewer_page as page_of
from pacman_engine.match.replay import play_through
from pacman_engine.teams.faults import Fault, FaultKind, Side
from pacman_engine.teams.interface import CallOutput, Output, TeamFault
from tests.pacman_engine.match.playback.scripted_replays import match
from tests.system.browser.conftest import screenshot, watch_page

pytestmark = [pytest.mark.browser, pytest.mark.xdist_group("viewer")]
RAID = "EEEEEESWW"
CRASH = Fault(Side.RED, 0, 36, FaultKind.CRASH)
Open = Callable[..., Page]


def printed(move: int, text: str, drawn: str = "") -> CallOutput:
    return {"call": "act", "agent": 0, "move": move, "stdout": text, "stderr": "", "drawn": drawn,
            "truncated": False}  # fmt: skip


def lost_match() -> str:
    """Return the viewer's HTML for a match in which red scores two food and then crashes.

    The page includes red's printed output and debug drawings.
    """
    log = TeamLog()
    log.record_move(36, 0.2)
    frames = [
        {"file": "owls.py", "line": 38, "function": "act", "code": "dots[0]", "own": True},
        {"file": "game.py", "line": 9, "function": "__getitem__", "code": "", "own": False},
    ]
    error = "IndexError: list index out of range"
    log.fault(TeamFault(FaultKind.CRASH, error, traceback=frames), 0, 36)
    calls = (
        printed(32, "all is well"),
        printed(
            36, "<img src=x onerror=alert(1)>\x1b[2J" + "flood\n" * 100_000, "cells ff0000 3.3;"
        ),
    )
    log.printed(Output(calls=calls))
    replay = match({0: RAID}, [CRASH])
    return page_of(build_playback(replay), [build_debug_log(replay, Side.RED, log.document())])


@pytest.fixture(scope="module")
def tab(browser: Browser) -> Iterator[Page]:
    with browser.new_context() as context:
        yield context.new_page()


@pytest.fixture
def open_viewer(tab: Page, tmp_path: Path, request: Any) -> Iterator[Open]:
    """Yield a function that opens viewer HTML in a tab. Browser errors fail the test.

    The function is called as `open_viewer(html, "#move=3", width=1280, scheme="light")`.
    """
    errors: list[str] = []

    def open_viewer(html: str, move: str = "", width: int = 1280, scheme: Any = "light") -> Page:
        file = tmp_path / "match.html"
        file.write_text(html, "utf-8")
        tab.set_viewport_size({"width": width, "height": 800})
        tab.emulate_media(color_scheme=scheme)
        tab.goto(file.as_uri() + move)
        return tab

    with watch_page(
        tab,
        request.node,
        pageerror=lambda error: errors.append(str(error)),
        console=lambda line: errors.append(line.text),
        request=lambda request: errors.extend(external_requests(request.url)),
    ):
        yield open_viewer
    assert errors == []


def external_requests(url: str) -> list[str]:
    return [] if url.startswith(("file:", "data:", "blob:")) else [url]


def expect_move(page: Page, move: int, last: int = 36) -> None:
    expect(page.locator(".viewer-move")).to_have_text(f"{move} / {last}")


def test_a_match_lost_by_a_crash_opens_at_the_crash_and_shows_the_error(
    open_viewer: Open,
) -> None:
    page = open_viewer(lost_match())
    expect_move(page, 36)
    verdict = page.locator(".viewer-stage .viewer-verdict")
    expect(verdict).to_contain_text("IndexError: list index out of range owls.py, line 38")
    page.keyboard.press("Home")
    page.get_by_role("button", name="Ada's crashed at move 36.").click()
    expect_move(page, 36)
    expect(page.locator(".viewer-fault")).to_contain_text("IndexError: list index out of range")
    expect(page.get_by_role("link", name="Debug")).to_have_count(0)
    card = page.locator(".viewer-notebook .viewer-card").first
    expect(card).to_contain_text("<img src=x onerror=alert(1)>\\x1b[2J")
    expect(card).to_contain_text("characters omitted")
    assert page.locator(".viewer img").count() == 0


def test_a_match_lost_on_points_opens_before_the_deciding_move(open_viewer: Open) -> None:
    replay = match({0: RAID})
    notes = build_debug_log(replay, Side.BLUE, TeamLog().document())
    expect_move(open_viewer(page_of(build_playback(replay), [notes])), 17)


def test_a_forfeit_replaces_the_lead_on_the_board(open_viewer: Open) -> None:
    page = open_viewer(lost_match())
    lead = page.locator(".viewer-lead")
    expect(lead.locator(".viewer-blue")).to_be_visible()
    expect(lead).not_to_contain_text("+")
    page.keyboard.press("ArrowLeft")
    expect(lead).to_have_text("+2")


@pytest.mark.parametrize(
    ("faults", "winner", "loser"),
    [([CRASH], "Bob's", "Ada's"), ([], "Ada's", "Bob's")],
    ids=["forfeit", "points"],
)
def test_the_last_frame_names_the_winner(
    open_viewer: Open, faults: list[Fault], winner: str, loser: str
) -> None:
    playback = build_playback(match({0: RAID}, faults))
    page = open_viewer(page_of(playback), f"#move={playback['moves']}", width=360)
    lead, board = page.locator(".viewer-lead"), page.get_by_role("img", name="on the layout")
    expect(lead).to_contain_text(f"{winner} wins")
    expect(lead).to_be_in_viewport(ratio=1)
    expect(board).to_have_accessible_description(re.compile(f"{winner} wins"))
    expect(board).not_to_have_accessible_description(re.compile(f"{loser} leads"))


def test_an_unfinished_match_in_a_pane_has_no_winner(open_viewer: Open) -> None:
    page = open_viewer(page_of(build_playback(match({0: RAID}))), "#move=0")
    expect_move(page, 0)
    page.evaluate("""() => {
        const { player } = document.querySelector("[data-viewer]");
        player.isPane = true;
        player.jump(player.playback.moves);
    }""")
    expect(page.locator(".viewer-lead")).to_have_text("+2")


def test_a_loss_opens_at_its_finding_and_figures_lead_to_their_moves(open_viewer: Open) -> None:
    replay = match({0: RAID + "ENEESWWW", 1: "-" * 20 + "SN" * 5 + "W" + "-" * 90, 3: "NS" * 60})
    playback = build_playback({**replay, "blue": "<b>Bob's</b>"})
    finding = playback["analysis"]["findings"]["blue"]
    page = open_viewer(
        page_of(playback, [build_debug_log(replay, Side.BLUE, TeamLog().document())])
    )
    expect(page.locator(".viewer-finding")).to_contain_text(f"<b>Bob's</b>: {finding['text']}")
    expect(page.locator(".viewer-finding")).to_contain_text(finding["tip"])
    expect_move(page, max(0, finding["move"] - 16), 484)
    first, second = playback["analysis"]["rows"][0]["cells"][0]["moves"]
    for move in (first, second, first):
        page.get_by_role("row", name="Agent 0").get_by_role("button").first.click()
        expect_move(page, move, 484)


def test_on_a_phone_the_sentence_about_a_loss_is_on_the_first_screen(open_viewer: Open) -> None:
    replay = match({0: RAID + "-" * 120})
    log = build_debug_log(replay, Side.BLUE, TeamLog().document())
    page = open_viewer(page_of(build_playback(replay), [log]), width=360)
    for part in (".viewer-stage .viewer-tip", ".viewer-board", ".viewer-controls"):
        expect(page.locator(part)).to_be_in_viewport(ratio=1)


def test_a_document_without_an_analysis_still_shows_its_result(open_viewer: Open) -> None:
    playback = build_playback(match({0: RAID}))
    del playback["analysis"]
    page = open_viewer(page_of(playback))
    page.locator(".viewer-summary").get_by_role("button").click()
    expect_move(page, 33)
    expect(page.get_by_role("table")).to_have_count(0)


def test_the_board_is_described_to_screen_readers(open_viewer: Open) -> None:
    page = open_viewer(lost_match(), "#move=32")
    board = page.get_by_role("img", name="on the layout")
    expect(board).to_have_accessible_description(re.compile("^Move 32 of 36. The score is tied."))
    page.keyboard.press("ArrowRight")
    expect(board).to_have_accessible_description(re.compile("^Move 33 of 36. Ada's leads by 2."))
    announcement = page.get_by_role("status").filter(has_text="brings 2 food home")
    expect(announcement).to_have_text(re.compile("^Move 33. Agent 0"))


def test_events_are_announced_during_the_first_playback(open_viewer: Open) -> None:
    page = open_viewer(lost_match(), "#move=32")
    announced = page.evaluate("""() => {
        const { announcer } = document.querySelector("[data-viewer]").player;
        announcer.show(34, true);
        return announcer.liveRegion.textContent;
    }""")
    assert "brings 2 food home" in announced


def test_an_error_is_shown_as_message_line_link_hint_and_traceback(open_viewer: Open) -> None:
    html = lost_match().replace("<div data-viewer", '<div data-editor-red="/debug/" data-viewer')
    html = html.replace('"variables":[]', '"variables":["food = []"]')
    page = open_viewer(re.sub(r'"hint":"[^"]*"', '"hint":"Check the list"', html))
    screenshot(page, "viewer-error")
    order = "IndexError.*owls.py, line 38.*food = .*Debug.*Check the list.*Traceback"
    expect(page.locator(".viewer-fault")).to_have_text(re.compile(order, re.DOTALL))
    expect(page.get_by_role("link", name="Debug")).to_have_attribute("href", "/debug/")


def test_details_open_the_charts_whose_labels_are_clear_of_the_curves(open_viewer: Open) -> None:
    page = open_viewer(lost_match())
    expect_move(page, 36)
    lane = page.locator(".viewer-lane").first
    expect(lane).to_be_hidden()
    page.get_by_role("button", name="Details").click()
    expect(page.locator(".viewer-keys")).to_be_in_viewport()
    label, curve = (lane.locator(part).bounding_box() for part in ("span", "svg"))
    assert label
    assert curve
    assert label["y"] + label["height"] <= curve["y"]
    screenshot(page, "viewer-details")
    lane.click()
    expect_move(page, 18)


def test_the_legend_explains_each_kind_of_marker(open_viewer: Open) -> None:
    page = open_viewer(lost_match())
    expect_move(page, 36)
    marked, explained = (
        page.locator(f"{part} path").evaluate_all("all => all.map(one => one.getAttribute('d'))")
        for part in (".viewer-marks", ".viewer-legend")
    )
    assert len(explained) > 1
    assert sorted(explained) == sorted(set(marked))


@pytest.mark.parametrize("width", [1280, 360])
def test_pointer_and_keyboard_show_the_coordinates_of_the_agent_api(
    open_viewer: Open, width: int
) -> None:
    start = next(play_through(match({0: RAID})))
    layout = start.layout
    page = open_viewer(lost_match(), "#move=0", width=width)
    expect_move(page, 0)
    label, board = page.locator(".viewer-cell"), page.locator("canvas")
    box = board.bounding_box()
    assert box
    is_rotated = box["height"] > box["width"]
    assert is_rotated == (width == 360)
    board.hover(position={"x": 2, "y": 2})
    expect(label).to_have_text(f"({layout.width - 1 if is_rotated else 0}, {layout.height - 1})")
    page.keyboard.press("Escape")
    expect(label).to_be_empty()
    x, y = start.agents[0].x, start.agents[0].y
    page.keyboard.press("Shift+ArrowUp")
    expect(label).to_have_text(f"({x}, {y})")
    page.keyboard.press("Shift+ArrowUp")
    expect(label).to_have_text(f"({x + 1}, {y})" if is_rotated else f"({x}, {y + 1})")
    expect_move(page, 0)
    board.dispatch_event(
        "pointerup", {"pointerType": "touch", "clientX": box["x"] + 2, "clientY": box["y"] + 2}
    )
    expect(label).to_contain_text(f", {layout.height - 1})")


def test_the_keys_step_jump_and_play(open_viewer: Open) -> None:
    page = open_viewer(lost_match(), "#move=3")
    expect_move(page, 3)
    for key, move in (("ArrowRight", 4), ("ArrowLeft", 3), (".", 4), (",", 2), ("End", 36),
                      ("ArrowUp", 33), ("Home", 0)):  # fmt: skip
        page.keyboard.press(key)
        expect_move(page, move)
    page.get_by_role("button", name="Next move", exact=True).click()
    expect_move(page, 1)
    page.get_by_label("Speed").select_option(value="4")
    page.keyboard.press("Space")
    expect(page.get_by_role("button", name="Pause")).to_be_visible()
    expect_move(page, 36)
    expect(page.get_by_role("button", name="Play")).to_be_visible()


def test_clicking_a_marker_or_the_timeline_jumps_to_that_move(open_viewer: Open) -> None:
    page = open_viewer(lost_match())
    page.get_by_role("button", name="Move 33: Agent 0 (red) brings 2 food home").click()
    expect_move(page, 33)
    axis = page.get_by_role("slider", name="Move")
    box = axis.bounding_box()
    assert box
    axis.click(position={"x": box["width"] / 2, "y": 20})
    expect_move(page, 18)
    page.get_by_role("button", name="Copy link to this move").click()
    assert page.url.endswith("#move=18")


def test_the_agents_view_hides_opponents_that_were_out_of_sight(open_viewer: Open) -> None:
    page = open_viewer(lost_match(), "#move=0")
    layer = "document.querySelector('[data-viewer]').player.panel.layer(0)"
    assert page.evaluate(layer)["hidden"] == []
    page.get_by_label("Agent's view").check()
    seen = page.evaluate(layer)
    assert seen["hidden"] == [1, 3]
    assert [ring["agent"] for ring in seen["rings"]] == [1, 3]


def test_compared_matches_open_before_they_diverge_and_stay_in_sync(open_viewer: Open) -> None:
    playbacks = [build_playback(match({0: walk})) for walk in (RAID, "EEEEEEWW")]
    page = open_viewer(side_by_side_page((film, []) for film in playbacks))
    moves = page.locator(".viewer-move")
    expect(moves).to_have_text(["17 / 36", "17 / 32"])
    page.get_by_role("button", name="from move 25").click()
    expect(moves).to_have_text(["25 / 36", "25 / 32"])
    page.get_by_role("button", name="Next move", exact=True).last.click()
    expect(moves).to_have_text(["26 / 36", "26 / 32"])
    page.keyboard.press("End")
    page.set_viewport_size({"width": 700, "height": 600})
    expect(moves).to_have_text(["36 / 36", "32 / 32"])


@pytest.mark.parametrize(("width", "scheme"), [(360, "light"), (1280, "dark")])
def test_the_viewer_fits_phone_and_desktop_screens(
    open_viewer: Open, width: int, scheme: str
) -> None:
    page = open_viewer(lost_match(), width=width, scheme=scheme)
    expect_move(page, 36)
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    for part in ("canvas", ".viewer-axis", ".viewer-play"):
        expect(page.locator(part)).to_be_in_viewport(ratio=1)
    assert page.evaluate("document.querySelector('[data-viewer]').player.board.size") >= 25
    screenshot(page, f"viewer-{width}-{scheme}")


def test_an_unsupported_playback_format_shows_an_error_message(open_viewer: Open) -> None:
    page = open_viewer(lost_match().replace('"format":"pacman-film/1"', '"format":"pacman-film/9"'))
    expect(page.locator("main")).to_contain_text(re.compile("pacman-film/1 .* pacman-film/9"))
