"""Browser tests for the projector view, on a site whose final starts from the instructor's form."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import ExitStack

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.live_site import Site
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import TIMEOUT_MS, screenshot, sign_in
from tests.system.browser.test_pages import OVERFLOW

pytestmark = [pytest.mark.stack, pytest.mark.browser, pytest.mark.xdist_group("projector")]

FINAL = "/tournaments/final/"
LONG_NAME = "Wonderful Wandering Mazewalkers of Mainz"
TEAMS = (
    *("ada", "Tacticians", "tactician", "bob", "Night Owls", "greedy"),
    *("eve", "Pathfinders", "pathfinder", "kim", LONG_NAME, "wanderer"),
)
FULL_HD, PHONE = {"width": 1920, "height": 1080}, {"width": 360, "height": 740}
# Returns the texts that are smaller than 32 px or leave the screen.
UNREADABLE = """() => {
  const walker = document.createTreeWalker(document.getElementById("screen"), NodeFilter.SHOW_TEXT);
  const found = [];
  for (const animation of document.getAnimations()) animation.finish();
  while (walker.nextNode()) {
    const parent = walker.currentNode.parentElement, box = parent.getBoundingClientRect();
    const isSmall = parseFloat(getComputedStyle(parent).fontSize) < 32;
    const isOutside = box.top < 0 || box.left < 0 || box.bottom > 1080.5 || box.right > 1920.5;
    if (walker.currentNode.data.trim() && (isSmall || isOutside)) found.push(parent.textContent);
  }
  return found;
}"""


@pytest.fixture(scope="module")
def hall(browser: Browser, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    """Yield a site with a public round robin, and a hidden final that has been played."""
    with Site(tmp_path_factory.mktemp("hall")) as site:
        site.run("-m", "tests.seed_site", "people")
        site.run("-m", "tests.seed_site", "teams", *TEAMS)
        ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
        site.wait_for(lambda: site.value(ready) == 4, "the agents are checked")
        site.run("-m", "tests.seed_site", "start", "League", "240")
        finished = "SELECT COUNT(*) FROM tournaments_tournament WHERE state = 'finished'"
        site.wait_for(lambda: site.value(finished) == 1, "the league is finished")
        with browser.new_context(base_url=site.url) as context:
            context.set_default_timeout(TIMEOUT_MS)
            page = context.new_page()
            sign_in(page, "ada")
            page.goto("/tournaments/new/")
            page.get_by_role("group", name="Presets").get_by_role("button", name="Final").click()
            page.get_by_label("Seed from").select_option(label="League")
            page.get_by_role("button", name="Use another game").click()
            page.get_by_label("Moves per match").fill("400")
            expect(page.get_by_label("Seed from")).to_have_value("league")
            page.get_by_role("button", name="Create tournament").click()
            page.locator("#start > summary").click()
            page.get_by_role("button", name="Start tournament").last.click()
            page.get_by_role("link", name="Projector view").wait_for()
            assert page.locator("[data-won]").count() == 0
        yield site


@pytest.fixture
def new_page(browser: Browser, hall: Site):
    """Yield a function that opens a page, for the instructor unless it is a phone."""
    errors: list[object] = []

    def new_page(viewport=FULL_HD) -> Page:
        context = opened.enter_context(browser.new_context(base_url=hall.url, viewport=viewport))
        context.set_default_timeout(TIMEOUT_MS)
        page = context.new_page()
        page.on("pageerror", lambda error: errors.append(error))
        if viewport is FULL_HD:
            sign_in(page, "ada")
        return page

    hall.run("manage.py", "shell", "-c", HIDE_EVERYTHING)
    with ExitStack() as opened:
        yield new_page
    assert errors == []


HIDE_EVERYTHING = """
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.pipeline.controls import set_visibility
for until in (None, HIDDEN):
    set_visibility(tournament=Tournament.objects.get(slug="final"), actor=None, shown_until=until)
"""


def begin(page: Page, button: str = "Start", url: str = f"{FINAL}projector/") -> Page:
    page.goto(url)
    page.get_by_role("button", name=button).click()
    return page


def advance_to(page: Page, kind: str) -> None:
    page.keyboard.press("PageDown")
    while not page.locator(f".slide-{kind}").count():
        page.keyboard.press("PageDown")


def moves_left(page: Page) -> int:
    return int(page.get_by_text("Moves left").inner_text().split()[-1])


def matches_won(page: Page) -> list[int]:
    return [int(one) for one in re.findall(r"\d+", page.get_by_text("Matches won").inner_text())]


def test_a_final_runs_from_the_button_to_the_podium_while_a_phone_follows(new_page):
    page, phone = new_page(), new_page(PHONE)
    phone.goto(FINAL)
    page.goto(FINAL)
    page.get_by_role("link", name="Projector view").click()
    expect(page.get_by_role("button", name="Start")).to_be_enabled()
    assert axe_violations(page) == []
    page.get_by_role("button", name="Start").click()
    kinds, winners = [], 0
    while "podium" not in kinds:
        kinds.append(page.locator(".slide").get_attribute("class").rpartition("-")[2])
        assert page.evaluate(UNREADABLE) == []
        screenshot(page, f"projector-{len(kinds)}-{kinds[-1]}")
        winners += kinds[-1] in ("winner", "champion")
        if kinds[-1] == "versus":
            sides, tally = page.locator(".portrait h2").all_inner_texts(), [0, 0]
        if kinds[-1] == "match":
            assert page.locator(".scoreboard bdi").all_inner_texts() == sides
            before, tally = tally, matches_won(page)
            assert all(now >= then for now, then in zip(tally, before, strict=True))
        if kinds[-1] == "bracket":
            assert page.locator("[data-won]").count() == winners
        if kinds[-1] in ("winner", "champion"):
            expect(phone.locator("[data-won]")).to_have_count(winners)
        page.keyboard.press("PageDown")
    pairing = "bracket (versus (match ){6})+"
    assert re.fullmatch(f"title ({pairing}winner ){{3}}{pairing}champion podium", " ".join(kinds))
    content_width, viewport_width = phone.evaluate(OVERFLOW)
    assert content_width <= viewport_width
    assert axe_violations(phone) == []
    champion = page.locator(".place-1 h2").inner_text()
    page.context.set_offline(True)
    page.get_by_role("button", name="Release all results").click()
    expect(page.locator("#status")).to_contain_text("Try again")
    page.context.set_offline(False)
    page.get_by_role("button", name="Release all results").click()
    expect(page.locator(".slide-podium")).to_contain_text("released")
    expect(page.locator("#status")).to_be_empty()
    screenshot(page, "projector-released")
    page.goto(FINAL)
    for one in (page, phone):
        expect(one.locator(".podium-1 a")).to_have_text(champion)
    page.get_by_text("Download the results").click()
    screenshot(page, "results-downloads")
    assert axe_violations(page) == []


def test_an_automatic_rehearsal_takes_the_chosen_time_and_reveals_nothing(new_page, hall):
    page = new_page()
    page.goto(f"{FINAL}projector/")
    page.get_by_label("Show in full").select_option(label="The last round")
    page.get_by_label("Length").fill("0")
    expect(page.get_by_role("button", name="Rehearse")).to_be_disabled()
    page.get_by_label("Length").fill("2,5")
    page.get_by_label("Advance automatically").check()
    expect(page.get_by_role("button", name="Rehearse")).to_be_enabled()
    page.clock.install(time=0)
    page.clock.pause_at(60)
    page.get_by_role("button", name="Rehearse").click()
    seconds, speeds = 0, set()
    while not page.locator(".slide-podium").count():
        is_playing = page.locator(".slide-match:not(:has(.match-result))").count
        before = is_playing() and moves_left(page)
        page.clock.run_for(1000)
        seconds += 1
        if before and before < 400 and is_playing():
            speeds.add(before - moves_left(page))
    assert 128 <= seconds <= 147  # the podium has the last 5 to 20 seconds
    assert max(speeds) > 2 * min(speeds) > 0
    expect(page.get_by_role("button", name="Release all results")).to_be_hidden()
    assert hall.value("SELECT COUNT(revealed_at) FROM tournaments_job") == 0


def test_the_show_survives_a_reload_and_a_lost_network(new_page):
    page, phone = begin(new_page()), new_page(PHONE)
    phone.goto(FINAL)
    advance_to(page, "match")
    page.wait_for_function("() => history.state.frame > 0")
    page.keyboard.press("b")
    teams = page.locator(".scoreboard bdi").all_inner_texts()
    page.reload()
    assert moves_left(page) < 400
    assert page.locator(".scoreboard bdi").all_inner_texts() == teams
    page.context.set_offline(True)
    advance_to(page, "winner")
    advance_to(page, "match")
    expect(page.locator("#status")).to_contain_text("Offline")
    expect(page.get_by_text("Moves left: 400")).to_have_count(0)
    assert page.locator("canvas").count() == 1
    page.context.set_offline(False)
    expect(phone.locator("[data-won]")).to_have_count(1)
    expect(page.locator("#status")).to_be_empty()


def test_a_second_view_continues_and_the_first_says_that_it_is_behind(new_page):
    first = begin(new_page())
    with first.expect_response("**/reveal/"):
        advance_to(first, "winner")
    second = begin(new_page(), "Continue")
    assert second.locator("#stage").inner_text() == first.locator("#stage").inner_text()
    with second.expect_response(lambda one: "reveal" in one.url and one.json()["count"] == 4):
        advance_to(second, "podium")
    advance_to(first, "winner")
    expect(first.locator("#status")).to_contain_text("Another projector view")


def test_other_formats_reveal_their_standings_from_the_last_place(new_page):
    page, seen = begin(new_page(), url="/tournaments/league/projector/"), []
    page.keyboard.press("ArrowRight")
    while page.locator(".slide-standings").count():
        seen.append([int(rank) for rank in page.locator(".ranking b").all_inner_texts()])
        assert page.evaluate(UNREADABLE) == []
        page.keyboard.press("ArrowRight")
    assert [ranks[0] for ranks in seen] == sorted(set(seen[-1]), reverse=True)
    assert len(seen[-1]) == 4
    expect(page.locator(".place-1").first).to_be_visible()


def test_the_static_reports_view_plays_from_disk(new_page, hall, tmp_path):
    hall.run("manage.py", "export_report", "final", "--out", str(tmp_path / "out"))
    page = new_page()
    page.context.set_offline(True)
    page.goto((tmp_path / "out/index.html").as_uri())
    page.get_by_role("link", name="Projector view").click()
    page.get_by_role("button", name="Start").click()
    advance_to(page, "match")
    page.wait_for_function("() => history.state.frame > 0")
    assert page.evaluate(UNREADABLE) == []
    advance_to(page, "podium")
    page.reload()
    expect(page.locator(".place")).to_have_count(3)


DISQUALIFY_FINALIST = """
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.entry_controls import remove_entry
from tournament.results.standings.knockout import Knockout
knockout = Knockout.of(Tournament.objects.get(slug="final").in_full())
entry = knockout.entries[knockout.bracket.final.teams[{half}]]
remove_entry(entry=entry, state="disqualified", reason="", actor=None)
"""
REINSTATE = """
from tournament.domain.tournaments.models import Entry
from tournament.pipeline.entry_controls import reinstate
reinstate(entry=Entry.objects.get(state="disqualified"), actor=None)
"""


@pytest.mark.parametrize("half", [0, 1], ids=["first pairing", "second pairing"])
def test_a_walkover_is_explained(new_page, hall, request, half):
    def change(script: str) -> None:
        hall.run("manage.py", "shell", "-c", script)
        playing = "SELECT COUNT(*) FROM tournaments_tournament WHERE state != 'finished'"
        hall.wait_for(lambda: hall.value(playing) == 0, "the new pairings are played")

    change(DISQUALIFY_FINALIST.format(half=half))
    request.addfinalizer(lambda: change(REINSTATE))
    page = begin(new_page(), "Rehearse")
    advance_to(page, "bracket")
    expect(page.locator(".bracket")).to_contain_text("disqualified")
    screenshot(page, "projector-walkover-bracket")
    assert page.evaluate(UNREADABLE) == []
    while not page.get_by_text("Walkover:").count():
        advance_to(page, "winner")
    expect(page.locator(".portrait")).to_contain_text("was disqualified")
    assert page.evaluate(UNREADABLE) == []
    screenshot(page, "projector-walkover")
