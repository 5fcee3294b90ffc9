"""A match stays verifiable after an extension has replaced a submission that played it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from pacman_engine.job.random_choices import JobRandom
from pacman_engine.teams.upload.archive import find_team
from tests.live_site import Site
from tests.system.browser.conftest import TIMEOUT_MS, sign_in, watch_page

pytestmark = [pytest.mark.stack, pytest.mark.browser]
# The built-in teams are public, so a browser could get their code without the right submission.
AGENT = """\
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Mine(first), Mine(second)]
class Mine(CaptureAgent):
    def chooseAction(self, state):
        return sorted(state.getLegalActions(self.index))[{}]
"""
OLD, NEW, RIVAL = "0", "-1", "1"


def team_folder(parent: Path, choice: str) -> str:
    folder = parent / f"team{choice}"
    folder.mkdir(exist_ok=True)
    (folder / "myTeam.py").write_text(AGENT.format(choice))
    return str(folder)


def wait_for_checks(site: Site, number: int) -> None:
    ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
    site.wait_for(lambda: site.value(ready) == number, "the submissions are checked")


def wait_for_pairings(site: Site, number: int) -> None:
    done = "SELECT COUNT(*) FROM tournaments_job WHERE state = 'done'"
    site.wait_for(lambda: site.value(done) == number, "the pairings are played")
    state = "SELECT state FROM tournaments_tournament"
    site.wait_for(lambda: site.value(state) == "finished", "the tournament is finished")


@pytest.fixture
def own_site(tmp_path: Path, runtime_image: object) -> Iterator[Site]:
    """Yield a site on which the Owls have played the Larks and then uploaded a new submission."""
    with Site(tmp_path, WHOLE_MATCHES="0") as site:
        site.run("-m", "tests.seed_site", "people")
        owls = ("bob", "Owls", team_folder(tmp_path, OLD))
        larks = ("eve", "Larks", team_folder(tmp_path, RIVAL))
        site.run("-m", "tests.seed_site", "teams", *owls, *larks)
        wait_for_checks(site, 2)
        site.run("-m", "tests.seed_site", "start", "Cup", "24")
        wait_for_pairings(site, 1)
        site.run("-m", "tests.seed_site", "upload", "bob", team_folder(tmp_path, NEW))
        wait_for_checks(site, 3)
        yield site


@pytest.fixture
def page(browser: Browser, own_site: Site, request: Any) -> Iterator[Page]:
    with browser.new_context(base_url=own_site.url) as context:
        context.set_default_timeout(TIMEOUT_MS)
        tab = context.new_page()
        with watch_page(tab, request.node):
            sign_in(tab, "ada")
            yield tab


def export(page: Page, table: str) -> Any:
    return page.request.get(f"/tournaments/cup/{table}.json").json()


def test_each_match_is_verified_with_the_submission_that_played_it(
    page: Page, own_site: Site, tmp_path: Path
):
    before = export(page, "matches")["matches"]
    page.goto("/tournaments/cup/teams/")
    page.locator("#add summary").click()
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Team", exact=True).select_option(label="Owls (replaces its submission)")
    dialog.get_by_role("button", name="Add team").click()
    wait_for_pairings(own_site, 2)

    document, matches = export(page, "jobs"), export(page, "matches")["matches"]
    kept, added = document["jobs"]
    assert matches[:3] == [
        {**row, "counts_for_red" if row["red"] == "Owls" else "counts_for_blue": False}
        for row in before
    ]
    assert kept["first_replaced" if kept["first"] == "Owls" else "second_replaced"] == 1
    assert (added["first"], added["one_sided"], added["first_replaced"]) == ("Owls", True, None)
    ((_, _, old_secret),) = document["replaced_secrets"]

    for job, choice, secret in (
        (kept, OLD, old_secret),
        (added, NEW, document["late_secrets"]["Owls"]),
    ):
        row = next(one for one in matches if one["job"] == job["job"])
        pk = own_site.value("SELECT id FROM tournaments_match WHERE job_id = ?", job["job"])
        page.goto(f"/matches/{pk}/")
        expect(page.locator(".viewer canvas").first).to_be_visible()
        page.get_by_role("button", name="Verify in browser").click()
        verified = re.compile(f"Verified: same {row['moves']} moves.*{row['evidence_digest']}")
        expect(page.locator("[data-proof]")).to_contain_text(verified)

        plan = page.request.get(f"/matches/{pk}/proof.json").json()
        replay = plan["replay"]
        played = replay["evidence"]["archives"][row["blue"] == "Owls"]
        assert played == find_team(team_folder(tmp_path, choice)).sha256
        assert replay["seed"] == JobRandom(document["secret"] + secret, "cup", job["key"]).seed(1)

        folder = tmp_path / f"downloads{pk}"
        folder.mkdir()
        for number, url in enumerate(plan["archives"]):
            (folder / f"{number}.zip").write_bytes(page.request.get(url).body())
        path = folder / "match.json"
        path.write_bytes(page.request.get(f"/matches/{pk}/replay.json").body())
        command = ("verify", "--replay-agents", "--archives", str(folder), str(path))
        assert "verified by re-running the agents" in own_site.run("-m", "pacman_engine", *command)
