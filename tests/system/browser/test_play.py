"""Browser tests for the Play page (the in-browser editor) and for verifying a match."""

from __future__ import annotations

import io
import re
import zipfile
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from pacman_engine.match.digests import evidence_digest
from pacman_engine.teams.upload.archive import TeamArchive
from tests.live_site import Site
from tests.seed_site import PASSWORD
from tests.system.browser.accessibility import FINISH_TRANSITIONS
from tests.system.browser.conftest import OpenPage, screenshot
from tests.system.browser.test_upload import drag

pytestmark = [pytest.mark.stack, pytest.mark.browser]
AGENT = """\
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Mine(first), Mine(second)]
class Mine(CaptureAgent):
    def chooseAction(self, state):
        {}
        return "Stop"
"""
CRASHES = AGENT.format("print('<b>grüß</b>'); assert state.data.timeleft > 1190, '<i>late</i>'")


def write(page: Page, text: str) -> None:
    page.get_by_role("textbox", name="Code of").press("Control+a")
    page.keyboard.press("Delete")
    page.keyboard.insert_text(text)


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).first.click()


def open_tab(page: Page, name: str) -> None:
    page.get_by_role("tab", name=name).click()


def expect_status(page: Page, pattern: str) -> None:
    expect(page.locator("#status")).to_contain_text(re.compile(pattern))


def expect_failure_in_view(page: Page) -> None:
    """Check that the error, its line and the only yellow button are visible without scrolling."""
    for part in (".play-exception", ".play-place", ".play-failure > button", ".play-faulty"):
        expect(page.locator(part)).to_be_in_viewport(ratio=0.99)
    assert page.evaluate("scrollY") == 0
    assert yellow_buttons(page) == ["Debug"]


def yellow_buttons(page: Page) -> list[str]:
    page.mouse.move(0, 0)
    page.evaluate(FINISH_TRANSITIONS)
    return page.locator("#play button:visible").evaluate_all("""(buttons) => {
        const colourOf = (node) => getComputedStyle(node).backgroundColor;
        const main = colourOf(document.querySelector("dialog .button-main"));
        return buttons.filter((one) => colourOf(one) === main).map((one) => one.innerText);
    }""")


def from_menu(page: Page, name: str) -> None:
    page.get_by_text("Files", exact=True).click()
    press(page, name)


def visit(page: Page) -> Page:
    page.goto("/play/")
    expect(page.locator("#start")).to_be_enabled()
    from_menu(page, "Reset to starter code")
    return page


def test_a_newcomer_on_a_phone_runs_fixes_and_submits_an_agent(open_page: OpenPage, site: Site):
    page = visit(open_page(width=360))
    press(page, "Run")
    press(page, "Skip to result")
    expect(page.locator(".play-result")).to_contain_text(re.compile(r"\d+\u2013\d+"))
    expect(page.locator(".viewer canvas")).to_be_in_viewport()
    screenshot(page, "play-phone")

    write(page, CRASHES)
    press(page, "Submit")
    expect_status(page, "failed the check and was not submitted")
    expect(page.locator(".play-faulty")).to_contain_text("assert state")
    press(page, "Submit anyway")
    dialog = page.get_by_role("dialog")
    fields = {"Username": "pia", "Email": "pia@uni.example", "Password": PASSWORD}
    for label, value in fields.items():
        dialog.get_by_label(label).fill(value)
    press(page, "Sign up")
    dialog.get_by_label("Team name").fill("Pia's Pack")
    press(page, "Create team")
    dialog.get_by_label("I agree").check()
    dialog.get_by_role("button", name="Submit").click()
    page.get_by_role("link", name="Debug").first.click()
    sha256 = TeamArchive({"myTeam.py": CRASHES.encode()}, "myTeam.py").sha256
    assert site.value("SELECT state FROM agents_agent WHERE sha256 = ?", sha256) == "rejected"

    expect_status(page, "Opened v1")
    expect(page.locator(".play-failure")).to_contain_text("AssertionError")
    expect(page.locator(".play-faulty")).to_contain_text("assert state")
    write(page, AGENT.format("pass"))
    press(page, "Submit")
    expect(dialog).to_contain_text(re.compile(r"passed the check\..*Pia's Pack"))


def test_output_is_shown_as_text_and_drafts_survive_a_reload(open_page: OpenPage):
    page = visit(open_page())
    write(page, CRASHES)
    page.keyboard.press("Control+Enter")
    expect_status(page, "forfeited")
    expect(page.locator(".play-faulty + .play-error")).to_have_text("AssertionError: <i>late</i>")
    open_tab(page, "Console")
    expect(page.locator("#console")).to_contain_text("<b>grüß</b>")
    screenshot(page, "play-fault")
    write(page, "the_next_one")
    page.keyboard.press("Control+Enter")
    expect(page.locator("#findings")).to_contain_text("NameError")
    page.keyboard.press("Escape")
    page.keyboard.press("Tab")
    expect(page.locator("#version")).to_be_focused()
    page.once("dialog", lambda leaving: leaving.accept())
    page.reload()
    expect(page.locator(".cm-content")).to_have_text("the_next_one")
    page.locator("#version").select_option(index=1)
    expect(page.locator(".cm-content")).to_contain_text("grüß")


def test_two_drafts_are_compared_until_one_is_clearly_better(open_page: OpenPage):
    page = visit(open_page(width=360))
    write(page, CRASHES.replace("1190", "int(__import__('random').random() * 1200)"))
    press(page, "Compare")
    page.locator("select[name=old]").select_option(label="Starter")
    for opponent in ("Baseline", "Tactician"):
        page.get_by_role("dialog").get_by_label(opponent, exact=True).uncheck()
    press(page, "Start comparison")
    expect(page.get_by_role("dialog")).to_contain_text("at least one opponent")
    page.get_by_role("dialog").get_by_label("Wanderer").check()
    press(page, "Start comparison")
    expect_status(page, r"Draft \d+ is worse than Starter")
    expect(page.locator("#comparison")).to_contain_text("by forfeit")
    screenshot(page, "play-compared")


def test_a_second_tab_never_overwrites_edits_made_in_the_first(open_page: OpenPage):
    page = open_page()
    page.goto("/guide/")
    kept = page.evaluate("""async () => {
        const { Versions } = await import("/static/js/play/versions.js");
        const { DraftStore } = await import("/static/js/play/draft-store.js");
        const store = () => new DraftStore({ name: "test", key: "ab".repeat(32) });
        let saved;
        const [first, second] = [1, 2].map(() => new Versions(store(), () => {}, () => saved()));
        const after = (act) => new Promise((done) => { saved = done; act(); });
        first.show({ files: new Map(), main: "a.py" });
        await after(() => first.edit(({ files }) => files.set("a.py", "early")));
        const loaded = await second.load();
        await after(() => first.edit(({ files }) => files.set("a.py", "late")));
        await after(() => second.note(loaded, "won"));
        return (await first.load()).files.get("a.py");
    }""")
    assert kept == "late"


def test_a_slow_match_is_shown_live_and_can_be_stopped(open_page: OpenPage):
    page = visit(open_page())
    write(page, AGENT.format("print('sum', sum(range(3 * 10**6)))"))
    press(page, "Run")
    expect(page.locator("#console")).to_contain_text("sum 4499998500000")
    press(page, "Stop")
    expect_status(page, "Stopped")
    page.get_by_role("slider", name="Move").press("End")
    expect(page.locator(".play-result")).to_have_count(0)


def test_a_dropped_folder_plays_and_downloads_unchanged(open_page: OpenPage, tmp_path: Path):
    files = {
        "myTeam.py": AGENT.format("import größe").replace("\n", "\r\n").encode(),
        "größe.py": b"\xef\xbb\xbf\nraise ValueError(open('weights.bin', 'rb').read())",
        "weights.bin": b"\0\xff",
    }
    TeamArchive({**files, "__pycache__/a.pyc": b"x"}, "").extract(tmp_path / "mine")
    page = visit(open_page())
    drag(page, page.locator("#editor"), tmp_path / "mine")
    expect_status(page, "Opened mine.zip")
    press(page, "Run")
    expect(page.locator(".play-error")).to_have_text(r"ValueError: b'\x00\xff'")
    expect(page.locator("#files").get_by_role("tab", selected=True)).to_have_text("größe.py")
    with page.expect_download() as download:
        from_menu(page, "Download as a zip")
    with zipfile.ZipFile(io.BytesIO(download.value.path().read_bytes())) as archive:
        assert {name: archive.read(name) for name in archive.namelist()} == files


def test_browser_problems_show_a_message_and_lose_no_code(fresh_page: Page):
    page, image = fresh_page, "**/images/*.wasm"
    page.add_init_script("indexedDB.open = () => { throw new DOMException('forbidden'); }")
    page.context.route(image, lambda route: route.abort())
    write(visit(page), CRASHES)
    expect_status(page, "Cannot reach the site")
    expect(page.get_by_role("alert").first).to_contain_text("storage is full or blocked")
    answers = {
        "has been updated": {"status": 404},
        "incomplete or damaged": {"body": "other", "headers": {"Image-Length": "5"}},
    }
    for message, answer in answers.items():
        page.context.route(image, lambda route, request, answer=answer: route.fulfill(**answer))
        press(page, "Run")
        expect_status(page, message)
    page.evaluate("window.able = WebAssembly.validate; WebAssembly.validate = () => false; 0")
    press(page, "Run")
    expect_status(page, "too old")
    page.evaluate("WebAssembly.validate = able; 0")
    page.context.unroute_all()
    page.context.route(image, lambda route: route.fulfill(status=503), times=1)
    press(page, "Run")
    expect(page.locator(".play-error")).to_contain_text("late")
    hurried = "(tick) => setTimeout(() => { for (let n = 0; n < 999; n++) tick(); })"
    page.evaluate(f"window.setInterval = {hurried}; 0")
    write(page, AGENT.format("while True: pass"))
    press(page, "Run")
    expect_status(page, "too slowly.*not the cause")


def test_verifying_a_match_succeeds_or_reports_the_first_difference(
    open_page: OpenPage, site: Site
):
    page = open_page()
    ((moves, digest),) = site.rows("SELECT moves, evidence_digest FROM tournaments_match LIMIT 1")

    def verify(pattern: str) -> None:
        page.goto("/matches/1/")
        press(page, "Verify in browser")
        expect(page.locator("[data-proof]")).to_contain_text(re.compile(pattern))

    verify(f"Verified: same {moves} moves, same digest.*{digest}")
    page.route("**/images/*.wasm", lambda route: route.abort())  # the browser has cached the image
    plan = page.request.get("/matches/1/proof.json").json()
    page.route("**/proof.json", lambda route: route.fulfill(json=plan))
    evidence = plan["replay"]["evidence"]
    evidence["runtime"]["wasmtime"] = "1.2.3"
    inputs = {name: evidence[name] for name in ("runtime", "archives")}
    fuel = evidence["fuel"]["moves"]
    evidence["evidence_digest"] = evidence_digest(plan["replay"], **inputs, fuel=fuel)
    verify(f"Verified: same {moves} moves.*Fuel could not be compared")
    plan["replay"]["score"] = 99
    verify("Verification failed.*the replay records 99")


def paste(page: Page, text: str) -> None:
    page.locator(".cm-content").evaluate(
        """(editor, text) => {
            const clipboardData = new DataTransfer();
            clipboardData.setData("text/plain", text);
            editor.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true }));
        }""",
        text,
    )


SPACED, TABBED = "def f():\n    pass\n", "def f():\n\tpass\n"
# Each case is (file contents, pasted text, expected end of the file after typing Enter and "z").
PASTES = [
    ("", "def g():\n\tx = 1", "def g():\n\tx = 1\n\tz"),
    ("", "if a:\n  if b:", "if a:\n  if b:\n    z"),
    (SPACED, "def g():\n\tif a:\n\t\tx = 1", "def g():\n    if a:\n        x = 1\n        z"),
    (TABBED, "def g():\n    if a:\n        x = 1", "def g():\n\tif a:\n\t\tx = 1\n\t\tz"),
    (SPACED, "def g():\n  x = [1,\n       2]", "def g():\n  x = [1,\n       2]\n  z"),
    ("", "if a:\n    x = 1\n\ty = 2", "if a:\n    x = 1\n    y = 2\n    z"),
    ("", "if a:\n    if b:\n\ty = 2", "if a:\n    if b:\n        y = 2\n        z"),
    ("", "if a:\r\n\xa0 \xa0 x\u200b = 1  # b:", "if a:\n    x = 1  # b:\n    z"),
    (SPACED, 'if a:\n\tx = """\n\t\xa0:"""', 'if a:\n    x = """\n\t\xa0:"""\n    z'),
]


def test_pasted_whitespace_is_adapted_to_the_file_and_typing_follows_it(open_page: OpenPage):
    page = visit(open_page())
    for before, pasted, expected in PASTES:
        write(page, before)
        paste(page, pasted)
        page.keyboard.press("Enter")
        page.keyboard.press("z")
        shown = "\n".join(page.locator(".cm-line").all_text_contents())
        assert shown == before + expected.replace("\xa0", "•")
    expect(page.locator(".cm-specialChar")).to_have_count(1)
    expect(page.locator(".play-tab")).to_have_count(1)
    screenshot(page, "play-whitespace")
