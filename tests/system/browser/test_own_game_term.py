"""A course with its own rules, maze and library, from the Game page to a BOINC client."""

from __future__ import annotations

import json
import re

import pytest
from playwright.sync_api import expect

from pacman_engine.layout import load_layout
from tests import course_teams
from tests.made_up_solutions import solution
from tests.pymw_bridge.boinc.real_client import RealClient
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import TIMEOUT_MS, screenshot, sign_in
from tests.system.browser.test_play import press, visit, write
from tests.system.volunteers.client_helpers import attach
from tests.system.volunteers.conftest import run_site  # noqa: F401 - a fixture
from tests.tournament.pipeline.submissions.upload_factories import zipped

pytestmark = [pytest.mark.stack, pytest.mark.browser, pytest.mark.long]
TIMEOUT = 600.0  # seconds; a slow computer needs minutes for the job
MAZE = "RANDOM53-py3-60"
TEAMS = (("bob", "Minimax", course_teams.MINIMAX), ("eve", "Routes", course_teams.ROUTES))


@pytest.fixture
def tab(browser):
    contexts = []

    def tab(site, user):
        contexts.append(browser.new_context(base_url=site.url))
        contexts[-1].set_default_timeout(TIMEOUT_MS)
        page = contexts[-1].new_page()
        sign_in(page, user)
        return page

    yield tab
    for context in contexts:
        context.close()


def set_game(page, library_file):
    page.goto("/instructor/game/")
    page.locator("[name=preset]").select_option("full-sight")
    page.get_by_role("button", name="Tick all or none").click()
    for fold in ("Random mazes", "Library"):
        page.locator("summary", has_text=fold).click()
    page.get_by_label("Moves per match").fill("160")
    page.get_by_label("Random mazes").fill("53")
    page.get_by_label("Maze generator").select_option("py3-60")
    page.get_by_label("Upload a library").set_input_files(library_file)
    press(page, "Save game")
    expect(page.locator("#library")).to_contain_text("networkx, routes")
    assert axe_violations(page) == []
    screenshot(page, "own-game-settings")


def run_and_submit(page, team, source):
    visit(page)
    write(page, source.decode())
    press(page, "Run")
    press(page, "Skip to result")
    expect(page.locator(".play-result")).to_contain_text(re.compile(r"\d+\u2013\d+"))
    expect(page.locator(".play-failure")).to_have_count(0)
    screenshot(page, f"own-game-play-{team}")
    press(page, "Submit")
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Team name").fill(team)
    press(page, "Create team")
    dialog.get_by_label("I agree").check()
    dialog.get_by_role("button", name="Submit").click()
    page.wait_for_url("**/agents/*/")


def find_public_solution(page, file):
    file.write_bytes(zipped({"found/myTeam.py": course_teams.MINIMAX, "b/myTeam.py": solution(1)}))
    page.goto("/tournaments/own-game/similar/")
    page.get_by_role("link", name="Manage reference solutions").click()
    page.get_by_label("for each solution").set_input_files(file)
    press(page, "Add solutions")
    screenshot(page, "references")
    page.get_by_role("link", name="Show the comparison").click()
    match = page.get_by_role("link", name="Minimax and found")
    match.wait_for()
    assert axe_violations(page) == []
    screenshot(page, "references-comparison")
    match.click()
    expect(page.locator(".halves").first).to_contain_text("generateSuccessor")
    screenshot(page, "references-match")


def test_teams_for_a_courses_own_game_play_on_a_boinc_client_and_verify(run_site, tab, tmp_path):  # noqa: F811
    site = run_site()
    ada, library = site.people(), course_teams.networkx_library()
    staff = tab(site, "ada")
    (tmp_path / "library.zip").write_bytes(library.to_zip())
    set_game(staff, tmp_path / "library.zip")
    for user, team, source in TEAMS:
        run_and_submit(tab(site, user), team, source)
    ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
    site.wait_for(lambda: site.value(ready) == len(TEAMS), "both teams pass the check")

    (key,) = site.volunteer(ada, "vera")
    with RealClient(tmp_path / "client") as client:
        attach(client, f"{site.url}/", key, site.image())
        host = client.wait_for(lambda: site.host_of(key), "the project knows the host")
        ada.post(f"/volunteer/hosts/{host}/trust/")
        staff.goto("/tournaments/new/")
        staff.get_by_label("Name").first.fill("Own game")
        press(staff, "Create tournament")
        staff.locator("#start > summary").click()
        staff.get_by_role("dialog").get_by_role("button", name="Start tournament").click()
        client.wait_for(site.is_finished, "the tournament is finished", TIMEOUT)
    assert host in json.loads(site.value("SELECT hosts FROM tournaments_job"))
    assert site.value("SELECT COUNT(*) FROM tournaments_fault") == 0
    assert site.evidence() == site.local_evidence()

    replay = staff.request.get("/matches/3/replay.json").json()
    assert (replay["rules"], replay["length"]) == ("full-sight", 160)
    assert (replay["layout_name"], replay["layout"]) == (MAZE, load_layout(MAZE).text)
    assert replay["evidence"]["library"] == library.sha256
    staff.goto("/matches/3/")
    expect(staff.locator(".viewer")).to_contain_text("Full sight")
    press(staff, "Verify in browser")
    digest = replay["evidence"]["evidence_digest"]
    expect(staff.locator("[data-proof]")).to_contain_text(re.compile(f"Verified: same.*{digest}"))
    screenshot(staff, "own-game-verified")
    find_public_solution(staff, tmp_path / "public.zip")
