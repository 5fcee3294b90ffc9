"""Browser tests that the next user of a shared computer finds nothing of the previous one's."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.live_site import Site
from tests.seed_site import PASSWORD
from tests.system.browser.conftest import TIMEOUT_MS, sign_in
from tests.system.browser.test_drafts import play
from tests.system.browser.test_play import press, write

pytestmark = [pytest.mark.stack, pytest.mark.browser]
IS_SAVED = """async () => {
    const script = document.getElementById("play-script").src;
    return (await import(new URL("workspace.js", script))).workspace.versions.flush();
}"""
EVERYTHING_STORED = """async () => {
    const { Store } = await import("/static/js/indexed-db.js");
    const stores = (await indexedDB.databases()).filter(({ name }) => name !== "images");
    const records = await Promise.all(stores.map(({ name }) => new Store(name).all()));
    const decoded = (one) => (one instanceof ArrayBuffer ? new TextDecoder().decode(one) : one);
    const readable = (_, one) => (one instanceof Map ? [...one] : decoded(one));
    return JSON.stringify([records, { ...localStorage }, { ...sessionStorage }], readable);
}"""
STORE_SHARED_DRAFT = """async (team) => {
    const { Store } = await import("/static/js/indexed-db.js");
    const files = new Map([["myTeam.py", "secret = 1"]]), at = Date.now() + 1000;
    const draft = { format: "pacman-draft/2", key: "k", number: 1, at, edited: at, note: "" };
    const origin = { id: 1, version: 1, team, title: "v1" };
    await new Store("play").put({ ...draft, files, main: "myTeam.py", origin });
}"""
FETCH_CACHED = """async (url) =>
    (await fetch(url, { cache: "force-cache" })).headers.get("Content-Type")"""


@pytest.fixture(scope="module")
def lab_site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    options = {"WHOLE_MATCHES": "0", "PYMW_INTERFACE": "fallback"}
    with Site(tmp_path_factory.mktemp("lab"), **options) as running:
        running.run("-m", "tests.seed_site", "people")
        running.run("-m", "tests.seed_site", "teams", "bob", "Night Owls", "greedy")
        yield running


@pytest.fixture
def page(browser: Browser, lab_site: Site) -> Iterator[Page]:
    errors = list[Exception]()
    with browser.new_context(base_url=lab_site.url) as context:
        context.set_default_timeout(TIMEOUT_MS)
        context.on("weberror", lambda error: errors.append(error.error))
        yield context.new_page()
    assert errors == []


def write_secret(page: Page) -> None:
    play(page)
    write(page, "secret = 1")
    assert page.evaluate(IS_SAVED)


def has_secret(page: Page) -> bool:
    play(page)
    offered = page.locator("#version, #draft-notices").all_inner_texts()
    return "secret" in page.inner_text(".cm-content") or "draft" in str(offered).lower()


def sign_out(page: Page) -> None:
    page.goto("/accounts/")
    with page.expect_navigation():
        press(page, "Sign out")


@pytest.mark.parametrize("ending", ["sign-out", "expiry"])
def test_a_draft_is_only_for_the_account_that_wrote_it(page, ending):
    sign_in(page, "bob")
    write_secret(page)
    other_tab = page.context.new_page()
    if ending == "sign-out":
        sign_out(other_tab)
    else:
        page.context.clear_cookies(name="sessionid")
        other_tab.goto("/accounts/")
    expect(page.locator(".cm-content")).to_contain_text("from captureAgents")
    expect(page.locator("#version option")).to_have_count(1)
    assert not has_secret(page)
    sign_in(page, "eve")
    assert not has_secret(page)
    assert "secret" not in page.evaluate(EVERYTHING_STORED)
    sign_out(page)
    sign_in(page, "bob")
    play(page)
    expect(page.locator(".cm-content")).to_have_text("secret = 1")


def test_a_binary_file_survives_encryption_and_no_other_key_opens_it(page):
    page.goto("/guide/")
    found = page.evaluate("""async () => {
        const { DraftStore } = await import("/static/js/play/draft-store.js");
        const store = (digits) => new DraftStore({ name: "test", key: digits.repeat(32) });
        const files = new Map([["a.py", "é"], ["w.bin", new Blob([new Uint8Array([0, 255])])]]);
        await store("ab").put({ key: "k", files });
        const [foreign, own] = [await store("cd").all(), (await store("ab").get("k")).files];
        const bytes = new Uint8Array(await own.get("w.bin").arrayBuffer());
        return [foreign, own.get("a.py"), [...bytes]];
    }""")
    assert found == [[], "é", [0, 255]]


def test_a_visitors_draft_follows_them_through_sign_up_and_no_further(page):
    write_secret(page)
    page.goto("/accounts/sign-up/")
    for name, value in (("username", "zoe"), ("email", "zoe@uni.example"), ("password", PASSWORD)):
        page.fill(f"main [name={name}]", value)
    with page.expect_navigation():
        page.press("main [name=password]", "Enter")
    sign_out(page)
    assert not has_secret(page)
    sign_in(page, "zoe")
    play(page)
    expect(page.locator(".cm-content")).to_have_text("secret = 1")


def test_a_draft_of_an_earlier_release_opens_only_for_its_team(page, lab_site):
    page.goto("/guide/")
    page.evaluate(STORE_SHARED_DRAFT, lab_site.value("SELECT team_id FROM agents_membership"))
    assert not has_secret(page)
    sign_in(page, "eve")
    assert not has_secret(page)
    sign_out(page)
    sign_in(page, "bob")
    play(page)
    expect(page.locator(".cm-content")).to_have_text("secret = 1")
    assert "secret" not in page.evaluate(EVERYTHING_STORED)


def test_neither_back_nor_the_cache_returns_private_data_after_signing_out(page):
    sign_in(page, "bob")
    page.goto("/agents/1/")
    download = page.locator("a", has_text="Download code").first.get_attribute("href")
    assert page.evaluate(FETCH_CACHED, download) == "application/zip"
    sign_out(page)
    assert page.evaluate(FETCH_CACHED, download) != "application/zip"
    page.go_back()
    assert "sign-in" in page.url


def test_signing_out_stops_a_volunteers_other_tab(page):
    sign_in(page, "eve")
    page.goto("/volunteer/")
    with page.expect_response("**/boinc/scheduler"):
        press(page, "Start computing")
    sign_out(page.context.new_page())
    expect(page.get_by_role("link", name="Sign in to start computing")).to_be_visible()
