"""Browser tests for the layout, accessibility and size of every page, and for small scripts."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import pairwise, product

import pytest
from playwright.sync_api import Page, expect

from pacman_engine.client import token_format
from pacman_engine.layout import load_layout
from tests.live_site import Site
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage, screenshot, sign_in

pytestmark = [pytest.mark.stack, pytest.mark.browser]

CUP = "/tournaments/warm-up-cup/"
PAGES = {
    "home": ("", "/"),
    "home-signed-in": ("bob", "/"),
    "play": ("", "/play/"),
    "guide": ("", "/guide/"),
    "guide-text": ("", "/guide/api/"),
    "guide-search": ("", "/guide/search/?q=submitt+my+agent+qqqqqq"),
    "get-started": ("", "/get-started/"),
    "runtime": ("", "/runtime/"),
    "sign-up": ("", "/accounts/sign-up/"),
    "sign-in": ("", "/accounts/sign-in/"),
    "account": ("bob", "/accounts/"),
    "tokens": ("bob", "/accounts/tokens/"),
    "my-team": ("bob", "/my-team/"),
    "my-submissions": ("bob", "/my-team/submissions/"),
    "my-results": ("bob", "/my-team/results/"),
    "my-members": ("bob", "/my-team/members/"),
    "team": ("", "/teams/night-owls/"),
    "team-matches": ("", "/teams/night-owls/matches/"),
    "report-ready": ("bob", "/agents/1/"),
    "report-rejected": ("eve", "/agents/2/"),
    "leaderboard": ("bob", "/leaderboard/"),
    "two-teams": ("", "/leaderboard/compare/?team=night-owls&team=late-risers"),
    "practice": ("bob", "/my-team/practice/"),
    "statistics": ("", "/leaderboard/statistics/"),
    "my-statistics": ("bob", "/my-team/statistics/"),
    "tournament-statistics": ("ada", f"{CUP}statistics/"),
    "tournaments": ("", "/tournaments/"),
    "standings": ("bob", CUP),
    "cross-table": ("", f"{CUP}cross-table/"),
    "jobs": ("", f"{CUP}jobs/"),
    "audit": ("ada", f"{CUP}audit/"),
    "job": ("bob", "/jobs/1/"),
    "instructor": ("ada", "/instructor/"),
    "email-teams": ("ada", "/instructor/message/"),
    "announcements": ("bob", "/announcements/"),
    "new-announcement": ("ada", "/announcements/new/"),
    "people": ("ada", "/instructor/people/"),
    "change-team": ("ada", "/instructor/people/?change=2"),
    "person": ("ada", "/people/2/"),
    "find-duplicate": ("ada", "/people/2/?q="),
    "merge": ("ada", "/people/2/merge/3/"),
    "roster": ("ada", "/instructor/people/import/"),
    "import": ("ada", "/instructor/import/"),
    "activity": ("ada", "/instructor/activity/"),
    "upload-for-team": ("ada", "/teams/night-owls/upload/"),
    "student-view": ("ada", "/view-as-student/"),
    "course": ("ada", "/instructor/course/"),
    "to-confirm": ("ada", "/instructor/confirm/"),
    "course-rules": ("ada", "/rules/"),
    "edit-course-rules": ("ada", "/instructor/course/rules/"),
    "similar": ("ada", f"{CUP}similar/"),
    "references": ("ada", "/instructor/references/"),
    "mazes": ("", "/layouts/?seed=53"),
    "students-alone": ("ada", "/instructor/?show=alone"),
    "volunteer": ("", "/volunteer/"),
    "volunteer-signed-in": ("bob", "/volunteer/"),
    "my-hosts": ("bob", "/volunteer/hosts/"),
    "volunteers": ("", "/volunteer/everybody/"),
    "volunteers-people": ("ada", "/instructor/volunteers/"),
    "volunteers-hosts": ("ada", "/instructor/volunteers/hosts/"),
    "volunteers-queue": ("ada", "/instructor/volunteers/queue/"),
    "new-tournament": ("ada", "/tournaments/new/"),
    "new-league": ("ada", "/tournaments/new/?preset=graded-league"),
    "staff-tournaments": ("ada", "/tournaments/"),
    "extra-time": ("ada", f"{CUP}teams/"),
    "correct-result": ("ada", "/jobs/1/?correct=1"),
    "gradebook": ("ada", "/instructor/gradebook/"),
    "add-column": ("ada", "/instructor/gradebook/columns/new/"),
    "rule-for-grades": ("ada", f"{CUP}grades/"),
    "notices": ("bob", "/my-team/notices/"),
    "layouts": ("ada", "/layouts/"),
    "new-layout": ("ada", "/layouts/new/"),
    "settings": ("ada", f"{CUP}settings/"),
    "delete-tournament": ("ada", f"{CUP}delete/"),
    "delete-course": ("ada", "/instructor/course/delete/"),
    "not-found": ("", "/no-such-page/"),
}
GRADE_PAGES = {
    "scheme": "/gradings/{scheme}/",
    "marks": "/gradings/{scheme}/edit/",
    "override": "/gradings/{scheme}/students/2/",
    "team-override": "/gradings/{scheme}/teams/{team}/",
    "publish": "/gradings/{scheme}/publish/",
    "filled-gradebook": "/instructor/gradebook/",
}
"""The instructor's pages that need a grading."""
MAX_PAGE_BYTES = 150_000
"""Maximum bytes for a page, including its styles and scripts but not GIFs or the typeface."""
MAX_EDITOR_PAGE_BYTES = 750_000  # includes the scripts of both Web Workers, which may have started

INSPECT_PAGE = """() => ({
    headings: [...document.querySelectorAll('h1,h2,h3,h4')].map(h => Number(h.tagName[1])),
    unlabelled: [...document.querySelectorAll('input, select, textarea')]
        .filter(e => e.type !== 'hidden' && !e.labels?.length && !e.getAttribute('aria-label'))
        .map(e => e.outerHTML),
    sizes: performance.getEntries()
        .filter(e => e.decodedBodySize && !/[.](gif|woff2)$/.test(e.name))
        .map(e => [e.name, e.decodedBodySize]),
})"""
HAS_TYPEFACE = """async () => [...await document.fonts.ready].some(f => f.status === 'loaded')"""
OVERFLOW = """() => [document.documentElement.scrollWidth, document.documentElement.clientWidth]"""


def visit(page: Page, url: str) -> None:
    response = page.goto(url)
    assert response is not None
    assert response.status == (404 if "no-such" in url else 200)


@pytest.mark.parametrize("name", PAGES)
def test_a_page_is_responsive_accessible_and_small(open_page: OpenPage, name: str):
    user, url = PAGES[name]
    check_page(open_page(user, width=360), name, url)


@pytest.fixture(scope="module")
def scheme_keys(site: Site) -> Iterator[dict[str, int]]:
    """Add a grading to the shared site. Yield its primary key and that of a graded team."""
    site.run("-m", "tests.seed_site", "add-grading", "Warm-up cup")
    yield {
        "scheme": site.value("SELECT MAX(id) FROM grades_grading"),
        "team": site.value("SELECT id FROM agents_team WHERE slug = 'night-owls'"),
    }
    site.run("-m", "tests.seed_site", "remove-grading", "Warm-up cup")


@pytest.mark.parametrize("name", GRADE_PAGES)
def test_a_grading_page_is_responsive_accessible_and_small(
    open_page: OpenPage, scheme_keys: dict[str, int], name: str
):
    page = open_page("ada", width=360)
    check_page(page, name, GRADE_PAGES[name].format(**scheme_keys))
    expect(page.locator("main")).to_contain_text(re.compile("Night Owls|bob|Edit marks"))


@pytest.mark.usefixtures("scheme_keys")
def test_the_gradebook_shows_grades_without_scrolling(open_page: OpenPage):
    page = open_page("ada")
    visit(page, "/instructor/gradebook/")
    expect(page.locator(".gradebook tbody tr").first).to_be_in_viewport(ratio=1)


def check_page(page: Page, name: str, url: str) -> None:
    visit(page, url)
    page.wait_for_load_state("networkidle")
    found = page.evaluate(INSPECT_PAGE)
    headings = found["headings"]
    assert headings.count(1) == 1
    assert headings[0] == 1
    assert all(after - before <= 1 for before, after in pairwise(headings))
    assert found["unlabelled"] == []
    assert page.title()
    assert page.evaluate(HAS_TYPEFACE)
    max_bytes = MAX_EDITOR_PAGE_BYTES if name == "play" else MAX_PAGE_BYTES
    assert 0 < sum(size for _, size in found["sizes"]) < max_bytes, found["sizes"]
    check_appearance(page, name)


def check_appearance(page: Page, name: str) -> None:
    for width, scheme in product((360, 768, 1280), ("light", "dark")):
        page.set_viewport_size({"width": width, "height": 800})
        page.emulate_media(color_scheme=scheme)  # type: ignore[arg-type]
        content_width, viewport_width = page.evaluate(OVERFLOW)
        screenshot(page, f"{name}-{width}-{scheme}")
        assert content_width <= viewport_width, (
            f"{page.url} is {content_width} wide on a screen of {viewport_width}, {scheme}"
        )
        if (width, scheme) in ((360, "dark"), (1280, "light")):
            assert axe_violations(page) == []


@pytest.mark.parametrize("scripts", [True, False])
def test_a_token_can_be_created_and_revoked(open_page: OpenPage, scripts: bool):
    page, name = open_page("ada", width=360, scripts=scripts), "W" * 60
    visit(page, f"/accounts/tokens/?name={name}&scopes=staff")
    consent = page.get_by_label("I agree")
    expect(consent).to_be_hidden()
    page.get_by_label("Submit").check()
    consent.check()
    page.get_by_role("button", name="Create token").click()
    expect(page.locator("#token")).to_have_value(token_format.PATTERN)
    if scripts:
        expect(page.get_by_role("button", name="Copy")).to_have_count(2)
        check_appearance(page, "new-token")
    page.get_by_role("link", name="Back to your tokens").click()
    expect(page.locator(".token-list > li")).to_have_count(1)
    if scripts:
        check_appearance(page, "token-list")
    page.get_by_text("Revoke", exact=True).click()
    page.get_by_role("button", name="Revoke token").click()
    expect(page.get_by_role("status").first).to_contain_text(name)
    expect(page.locator(".token-list")).to_have_count(0)


def test_pages_work_without_scripts(open_page: OpenPage):
    page = open_page(scripts=False)
    for name in ("home", "leaderboard", "standings", "cross-table", "job", "sign-in"):
        visit(page, PAGES[name][1])
        expect(page.locator("h1")).to_be_visible()


def test_the_first_tab_stop_is_a_visible_skip_link(open_page: OpenPage):
    page = open_page()
    visit(page, "/leaderboard/")
    page.keyboard.press("Tab")
    focused = page.locator(":focus")
    expect(focused).to_have_attribute("href", "#main")
    expect(focused).to_be_in_viewport()


def test_a_signed_out_visitor_sees_no_logs(open_page: OpenPage, site: Site):
    member, page = open_page("bob"), open_page()
    visit(member, "/jobs/1/")
    expect(member.locator(".job-logs")).to_be_visible()
    visit(page, "/jobs/1/")
    assert page.locator(".job-logs").count() == 0
    page.goto("/agents/2/")
    assert "/accounts/sign-in/" in page.url


def test_agents_output_is_shown_as_text_never_as_markup(open_page: OpenPage):
    page = open_page("eve")
    visit(page, "/agents/2/")
    expect(page.get_by_text("ZeroDivisionError").first).to_be_visible()
    assert page.locator("main script").count() == 0


def test_the_layout_preview_updates_while_editing(open_page: OpenPage):
    page = open_page("ada")
    visit(page, "/layouts/new/")
    board = load_layout("glowworm").text.replace(".", " ", 1)
    file = {"name": "Dim.lay", "mimeType": "", "buffer": board.encode("utf-16")}
    page.locator("main input[type=file]").set_input_files(file)
    expect(page.locator("main textarea")).to_have_value(board)
    expect(page.get_by_label("Name")).to_have_value("Dim")
    preview = page.locator("[data-looks]")
    expect(preview).to_contain_text("not symmetric")
    page.locator("main textarea").fill(board.replace("o", "#"))
    expect(preview).to_contain_text("%")
    expect(preview.locator(".layout-unknown")).to_be_visible()


def test_one_click_chooses_the_encoding_of_a_roster(open_page: OpenPage):
    page = open_page("ada", width=360)
    visit(page, "/instructor/people/import/")
    text = "Last name;First name;Email\r\nNúñez;Inés;ines@uni.example\r\n"
    file = {"name": "class.csv", "mimeType": "", "buffer": text.encode("cp1252")}
    page.locator("main input[type=file]").set_input_files(file)
    page.get_by_role("button", name="Continue").click()
    western = page.get_by_role("button", name="Núñez").first
    expect(western).to_be_visible()
    content_width, viewport_width = page.evaluate(OVERFLOW)
    assert content_width <= viewport_width
    western.click()
    expect(page.get_by_role("rowheader")).to_have_text("Núñez")


def test_a_wrong_encoding_is_changed_without_a_second_upload(open_page: OpenPage):
    page = open_page("ada")
    visit(page, "/instructor/people/import/")
    text = "Last name;First name;Email\r\nWałęsa;Łucja;lucja@uni.example\r\n"
    file = {"name": "class.csv", "mimeType": "", "buffer": text.encode("cp1250")}
    page.locator("main input[type=file]").set_input_files(file)
    page.get_by_role("button", name="Continue").click()
    page.get_by_role("button", name="Wa³êsa").first.click()
    expect(page.get_by_role("rowheader")).to_have_text("Wa³êsa")
    page.get_by_role("button", name="Change encoding").click()
    page.get_by_role("button", name="Wałęsa").first.click()
    expect(page.get_by_role("rowheader")).to_have_text("Wałęsa")


def test_a_dropped_roster_is_previewed_and_follows_the_column_choices(open_page: OpenPage):
    page = open_page("ada", width=360)
    visit(page, "/instructor/people/import/")
    dropped = page.evaluate_handle(
        "text => { const d = new DataTransfer(); d.items.add(new File([text], 'a')); return d; }",
        "Name;Vorname;E-Mail;Tisch\nGröße;Zoë;zoe@uni.example;7",
    )
    with page.expect_navigation():
        page.dispatch_event("main", "drop", {"dataTransfer": dropped})
    expect(page.get_by_role("rowheader")).to_have_text("Größe")
    page.get_by_label("Tisch").select_option("Team")
    expect(page.get_by_role("cell", name="Team 7")).to_be_visible()
    content_width, viewport_width = page.evaluate(OVERFLOW)
    assert content_width <= viewport_width


def test_the_worst_case_estimate_updates_while_typing(open_page: OpenPage):
    page = open_page("ada")
    visit(page, "/tournaments/new/")
    page.locator("#format > summary").click()
    estimate = page.locator("#worst-case")
    jobs = int(re.search(r"for (\d+) pairings", estimate.inner_text())[1])
    page.get_by_label("Rounds").fill("7")
    expect(estimate).to_contain_text(f"for {7 * jobs} pairings")
    assert jobs
    page.locator("[name=system][value=swiss]").check()
    expect(page.get_by_label("Rounds")).to_have_value("3")


def test_the_countdown_ignores_the_visitors_clock(fresh_page: Page):
    page = fresh_page
    page.clock.install(time=0)
    visit(page, "/tournaments/")
    page.clock.pause_at(3600)
    page.locator("main").evaluate("""main => {
        main.innerHTML = '<b role="timer" data-left="3725"></b>';
        main.dispatchEvent(new CustomEvent("live:changed", {bubbles: true, detail: {old: main}}));
    }""")
    for text in ("in 1 h 2 min", "in 2 min 5 s", "closed"):
        expect(page.get_by_role("timer")).to_have_text(text)
        page.clock.fast_forward("01:00:00")


def test_the_countdown_omits_a_unit_that_is_zero(fresh_page: Page):
    page = fresh_page
    page.clock.install(time=0)
    visit(page, "/tournaments/")
    page.clock.pause_at(3600)
    expected = {345_660: "in 4 days", 7205: "in 2 h", 120: "in 2 min", 45: "in 45 s"}
    page.locator("main").evaluate(
        """(main, seconds) => {
        main.innerHTML = seconds.map((left) => `<b role="timer" data-left="${left}"></b>`).join("");
        main.dispatchEvent(new CustomEvent("live:changed", {bubbles: true, detail: {old: main}}));
    }""",
        list(expected),
    )
    expect(page.get_by_role("timer")).to_have_text(list(expected.values()))


def test_the_leaderboard_leads_to_the_comparison_of_two_teams(open_page: OpenPage):
    page = open_page()
    visit(page, "/leaderboard/")
    page.get_by_role("link", name="Compare").click()
    page.get_by_label("First team").select_option(label="Night Owls")
    page.get_by_label("Second team").select_option(label="Late Risers")
    page.get_by_role("button", name="Compare").click()
    expect(page.get_by_role("heading", name="Head-to-head")).to_be_visible()


def test_notifications_are_in_the_header_on_a_phone(open_page: OpenPage):
    page = open_page("bob", width=360)
    visit(page, "/guide/")
    bell = page.get_by_role("banner").get_by_role("link", name="Notifications")
    expect(bell).to_be_in_viewport(ratio=1)
    bell.click()
    expect(page.locator("h1")).to_have_text("Notifications")


def test_with_reduced_motion_the_front_pages_match_plays_only_on_request(fresh_page: Page):
    page = fresh_page
    page.emulate_media(reduced_motion="reduce")
    visit(page, "/")
    shows = "suffix => document.querySelector('.hero img').currentSrc.endsWith(suffix)"
    page.wait_for_function(shows, arg=".png")
    still = page.locator(".hero img").bounding_box()
    play = page.get_by_role("button", name="Play").bounding_box()
    assert play["y"] >= still["y"] + still["height"]  # the still has the result in its centre
    for button, suffix in (("Play", ".gif"), ("Stop", ".png")):
        page.get_by_role("button", name=button).press("Enter")
        page.wait_for_function(shows, arg=suffix)


def test_signing_out_ends_the_session(open_page: OpenPage):
    page = open_page()
    sign_in(page, "bob")
    visit(page, "/accounts/")
    page.get_by_role("button", name="Sign out").click()
    visit(page, "/leaderboard/")
    expect(page.get_by_role("link", name="Sign in").first).to_be_visible()
