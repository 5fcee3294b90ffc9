"""Browser tests for a team's submissions and drafts in the editor, and for replacing them."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from itertools import count

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from tests.live_site import Site
from tests.seed_site import PASSWORD
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import TIMEOUT_MS, screenshot, sign_in
from tests.system.browser.test_play import AGENT, expect_status, press, write

pytestmark = [pytest.mark.stack, pytest.mark.browser]
CREATE_TEAMS = f"""
from django.contrib.auth.hashers import PBKDF2PasswordHasher
from tournament.classroom import accounts
from tournament.classroom.teams import membership
PBKDF2PasswordHasher.iterations = 1
for n in range(5):
    ann, ben = (
        accounts.sign_up(username=name, email=name + "@uni.example", password={PASSWORD!r})
        for name in (f"ann{{n}}", f"ben{{n}}")
    )
    team = membership.create_team(user=ann, name=f"Team {{n}}", course=1)
    membership.join(team=team, user=ben)
"""
STORE_OLD_DRAFT = """async () => {
    const { Store } = await import("/static/js/indexed-db.js");
    const files = new Map([["myTeam.py", "old_work = 1"]]), at = Date.parse("2020-03-04T05:06");
    const format = "pacman-draft/1", main = "myTeam.py";
    await new Store("play").put({ format, key: "1 0.5", number: 7, at, note: "won", files, main });
}"""
COUNT_PERSIST_CALLS = "window.asked = 0; navigator.storage.persist = async () => ++window.asked > 0"
_team_numbers = count()


@pytest.fixture(scope="module")
def own_site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with Site(tmp_path_factory.mktemp("drafts"), WHOLE_MATCHES="0") as running:
        running.run("manage.py", "shell", "-c", CREATE_TEAMS)
        yield running


@pytest.fixture
def member(browser: Browser, own_site: Site) -> Iterator[Callable[[str], Page]]:
    """Yield a function that signs in "ann" or "ben" of an unused team, each in a new browser."""
    number, errors = next(_team_numbers), list[Exception]()

    def member(name: str) -> Page:
        context = opened.enter_context(browser.new_context(base_url=own_site.url))
        context.set_default_timeout(TIMEOUT_MS)
        page = context.new_page()
        page.on("pageerror", lambda error: errors.append(error))
        sign_in(page, f"{name}{number}")
        return page

    with ExitStack() as opened:
        yield member
    assert errors == []


def play(page: Page) -> None:
    page.goto("/play/")
    expect(page.locator("#start")).to_be_enabled()


def selected(page: Page) -> Locator:
    return page.locator("#version option:checked")


def fill_form(page: Page, marker: str, note: str = "") -> Locator:
    page.goto("/my-team/")
    form, source = page.locator("[data-upload]"), AGENT.format(f"pass  # {marker}").encode()
    file = {"name": "myTeam.py", "mimeType": "text/x-python", "buffer": source}
    form.locator("[type=file]").set_input_files(file)  # type: ignore[arg-type]
    form.get_by_label("Note").fill(note)
    form.get_by_label("I agree").check()
    return form


def submit_form(site: Site, form: Locator) -> None:
    form.get_by_role("button", name="Submit").click()
    form.page.wait_for_url(re.compile(r"/agents/\d+/$"))
    waiting = "SELECT COUNT(*) FROM agents_agent WHERE state = 'checking'"
    site.wait_for(lambda: site.value(waiting) == 0, "the submission is checked")


def assert_accessible(page: Page) -> None:
    for scheme in ("dark", "light"):
        page.emulate_media(color_scheme=scheme, reduced_motion="reduce")
        assert axe_violations(page) == []


def test_a_teammate_gets_the_teams_code_and_is_warned_before_replacing_newer_code(own_site, member):
    ann, ben = member("ann"), member("ben")
    submit_form(own_site, fill_form(ann, "first", note="<b>Start</b>"))
    ben.add_init_script(COUNT_PERSIST_CALLS)
    ben.context.route("**/images/*.wasm", lambda route: route.abort())
    play(ben)
    expect(ben.locator(".cm-content")).to_contain_text("# first")
    expect(selected(ben)).to_have_text(re.compile(r"v1, active.*ann.*<b>Start</b>"))
    ben.context.unroute_all()
    write(ben, AGENT.format("pass  # by ben"))
    expect(selected(ben)).to_have_text(re.compile(r"Draft 1, .*\d\d:\d\d, from v1"))
    assert ben.evaluate("asked") == 0

    press(ben, "Submit")
    form = ben.locator("[data-upload]")
    form.get_by_label("Note").fill("Mine")
    form.get_by_label("I agree").check()
    assert ben.evaluate("asked") == 1
    submit_form(own_site, fill_form(ann, "second"))
    form.get_by_role("button", name="Submit").click()
    expect(form.get_by_label("Replace v2")).to_be_focused()
    assert_accessible(ben)
    screenshot(ben, "play-replace")
    form.get_by_role("button", name="Show changes").click()
    expect(ben.locator(".play-diff .is-removed")).to_contain_text("# second")
    expect(ben.locator(".play-diff .is-added")).to_contain_text("# by ben")
    assert_accessible(ben)
    ben.keyboard.press("Escape")
    form.get_by_label("Replace v2").check()
    submit_form(own_site, form)

    play(ben)
    expect(selected(ben)).to_have_text(re.compile(r"v3, active.*Mine"))
    expect(ben.locator("#version")).to_contain_text("submitted as v3")
    expect(ben.locator(".play-notice")).to_have_count(0)


def test_unsubmitted_work_stays_open_or_is_pointed_out(own_site, member):
    ann, ben = member("ann"), member("ben")
    submit_form(own_site, fill_form(ann, "first"))
    play(ben)
    write(ben, "unfinished = 1")
    ben.keyboard.press("Control+s")
    assert ben.evaluate(
        "import(new URL('workspace.js', document.getElementById('play-script').src))"
        ".then((m) => m.workspace.versions.flush())"
    )
    play(ben)
    code, notice = ben.locator(".cm-content"), ben.locator(".play-notice")
    expect(code).to_have_text("unfinished = 1")

    submit_form(own_site, fill_form(ann, "second"))
    ben.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
    expect(notice).to_contain_text("v2")
    expect(code).to_have_text("unfinished = 1")
    assert_accessible(ben)
    play(ben)
    expect(code).to_contain_text("# second")
    expect(notice).to_contain_text("Draft 1")
    press(ben, "Open Draft 1")
    expect(code).to_have_text("unfinished = 1")
    ben.locator("#version").select_option(index=1)
    expect(code).to_contain_text("# first")
    ben.reload()
    expect(code).to_contain_text("# first")


def test_the_upload_form_warns_about_a_submission_made_since_it_was_opened(own_site, member):
    form = fill_form(member("ben"), "by ben")
    submit_form(own_site, fill_form(member("ann"), "by ann", note="Better defence"))
    form.get_by_role("button", name="Submit").click()
    expect(form).to_contain_text("Better defence")
    form.get_by_label("Replace v1").check()
    submit_form(own_site, form)

    page = form.page
    pk = int(page.url.split("/")[-2])
    page.goto(f"/agents/{pk}/play/?diff={pk - 1}")
    expect(page.locator(".play-diff del")).to_have_text("ann")
    expect(page.locator(".play-diff ins")).to_have_text("ben")


def test_a_draft_in_the_first_format_opens_and_can_be_compared_across_files(member):
    page, loaded = member("ann"), []
    page.evaluate(STORE_OLD_DRAFT)
    page.on("request", lambda request: loaded.append(request.url))
    play(page)
    expect(page.locator(".cm-content")).to_contain_text("createTeam")
    page.once("dialog", lambda dialog: dialog.accept())
    press(page, "Claim as mine")
    expect(page.locator(".cm-content")).to_have_text("old_work = 1")
    expect(selected(page)).to_have_text(re.compile("Draft 7, 4 Mar 05:06"))
    assert not [url for url in loaded if "diff" in url]

    main = AGENT.format("import helper; open('w.bin')").encode()
    contents = {"myTeam.py": main, "helper.py": b"x = '<i>'\n", "w.bin": b"\0"}
    files = [{"name": name, "mimeType": "", "buffer": data} for name, data in contents.items()]
    page.locator("#chosen").set_input_files(files)
    expect_status(page, "Opened files.zip")
    press(page, "Changes")
    dialog = page.get_by_role("dialog")
    expect(dialog.locator("summary strong")).to_have_text(sorted(contents))
    expect(dialog.locator(".is-removed")).to_contain_text("old_work")
    expect(dialog).to_contain_text("x = '<i>'")
    dialog.get_by_label("From").select_option(index=0)
    expect(dialog.locator("summary")).to_have_count(0)


def test_the_submit_dialog_joins_a_team_with_a_pasted_link(own_site, member):
    ann, ben = member("ann"), member("ben")
    submit_form(own_site, fill_form(ann, "first"))
    token = next(one["value"] for one in ben.context.cookies() if one["name"] == "csrftoken")
    assert ben.request.post("/my-team/leave/", form={"csrfmiddlewaretoken": token}).ok
    newest = "SELECT slug, join_token FROM agents_team t JOIN agents_agent a ON a.team_id = t.id"
    slug, secret = own_site.rows(f"{newest} ORDER BY a.id DESC")[0]
    play(ben)
    press(ben, "Submit")
    dialog = ben.get_by_role("dialog")
    dialog.get_by_label("Join link").fill(f"{own_site.url}/teams/{slug}/join/{secret}/")
    assert_accessible(ben)
    screenshot(ben, "play-join")
    dialog.get_by_label("Join link").press("Enter")
    join = dialog.get_by_role("button", name="Join team", exact=True)
    expect(join).to_be_focused()
    screenshot(ben, "play-join-confirm")
    join.click()
    dialog.get_by_label("I agree").check()
    dialog.get_by_role("button", name="Submit").click()
    expect(dialog.get_by_label("Replace v1")).to_be_visible()
    expect(ben.locator("#version")).to_contain_text("v1, active")
