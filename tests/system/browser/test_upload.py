"""Browser tests for the upload drop zone: dropped files and folders, and its status messages."""

from __future__ import annotations

import os
import time
import zipfile
from collections.abc import Callable
from pathlib import Path

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.system.browser.conftest import OpenPage, screenshot, sign_in
from tests.tournament.pipeline.submissions.upload_factories import SOURCE

pytestmark = [pytest.mark.stack, pytest.mark.browser]

TARGET = "**/my-team/upload/"
NO_TEAM_IN_IT = SOURCE.replace(b"createTeam", b"makeTeam")
MISS_ACCOUNT_CHANGES = """{
    const { get, set } = Object.getOwnPropertyDescriptor(Document.prototype, "cookie");
    const withoutAccount = () => get.call(document).replace("account=", "unseen=");
    Object.defineProperty(document, "cookie", { get: withoutAccount, set });
}"""
"""A page reloads when the account changes, but the user may submit before it has noticed."""
Drop = Callable[..., None]


@pytest.fixture
def mine(tmp_path: Path) -> Path:
    path = tmp_path / "myTeam.py"
    path.write_bytes(NO_TEAM_IN_IT)
    return path


def choose(page: Page, *paths: Path) -> None:
    page.goto("/my-team/")
    page.locator("input[type=file]").set_input_files(paths)
    page.get_by_label("I agree").check()


def drag(page: Page, zone: Locator, *paths: Path) -> None:
    """Simulate dragging files and folders from the file manager onto `zone`."""
    zone.scroll_into_view_if_needed()
    box = zone.bounding_box()
    assert box is not None
    position = {"x": box["x"] + box["width"] / 2, "y": box["y"] + 12}
    data = {"items": [], "files": [str(path) for path in paths], "dragOperationsMask": 1}
    session = page.context.new_cdp_session(page)
    for kind in ("dragEnter", "dragOver", "drop"):
        session.send("Input.dispatchDragEvent", {"type": kind, **position, "data": data})


def drop(page: Page, *paths: Path) -> None:
    page.goto("/my-team/")
    drag(page, page.locator("[data-drop]"), *paths)
    expect(page.locator("[data-drop-name]")).to_contain_text(paths[0].name)
    page.get_by_label("I agree").check()


def send(page: Page) -> None:
    page.get_by_role("button", name="Submit", exact=True).click()


def expect_message(page: Page, text: str) -> None:
    expect(page.locator("[data-upload-words]")).to_contain_text(text)


def edit_file(path: Path, content: bytes = SOURCE) -> None:
    """Overwrite the file, and advance its modification time so that even a coarse clock differs."""
    path.write_bytes(content)
    later = time.time() + 5
    os.utime(path, (later, later))


def test_a_chosen_file_that_was_edited_must_be_chosen_again(open_page: OpenPage, mine: Path):
    page = open_page("kim")
    choose(page, mine)
    send(page)
    expect_message(page, "createTeam")
    edit_file(mine)
    send(page)
    expect_message(page, "myTeam.py has changed since you chose it")
    screenshot(page, "upload-mended")


def test_a_dropped_file_that_was_edited_is_sent_with_its_new_contents(
    open_page: OpenPage, mine: Path
):
    page = open_page("kim")
    drop(page, mine)
    send(page)
    expect_message(page, "createTeam")
    edit_file(mine, b"")
    send(page)
    expect_message(page, "The file is empty")


def test_an_edited_file_can_be_sent_after_going_back_from_the_report(
    open_page: OpenPage, mine: Path
):
    page = open_page("kim")
    answer = {"status": 201, "json": {"location": "/guide/"}}
    page.route(TARGET, lambda route: route.fulfill(**answer))
    choose(page, mine)
    for _ in range(2):
        send(page)
        page.wait_for_url("**/guide/")
        edit_file(mine)
        page.go_back()
        expect(page.locator("[data-drop-name]")).to_contain_text("myTeam.py")


def test_a_dropped_folder_is_zipped_and_its_main_file_can_be_chosen(
    open_page: OpenPage, tmp_path: Path
):
    folder = tmp_path / "owls"
    files = {
        "first/myTeam.py": SOURCE,
        "second/myTeam.py": b"import plans\n" + SOURCE,
        "second/plans.py": b"A = open('data/weights.txt').read()\n",
        "second/data/weights.txt": b"1 2 3\n",
        "second/__pycache__/plans.cpython-311.pyc": b"\0",
        "pyvenv.cfg": b"x",
        "bin/python": b"x",
        "readme.txt": b"x",
    }
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    page = open_page("kim")
    drop(page, folder)
    expect(page.locator("[data-drop-name]")).to_have_text(
        "owls/ · 6 files, uploaded as one zip file"
    )
    screenshot(page, "upload-folder")
    send(page)
    expect_message(page, "Several files define a team")
    page.get_by_label("Main file").select_option("second/myTeam.py")
    screenshot(page, "upload-choice")
    send(page)
    page.wait_for_url("**/agents/*/")
    expect(page.get_by_text("Main file: second/myTeam.py")).to_be_visible()
    expect(page.locator("#report [data-active]")).to_be_visible()


def test_a_large_video_next_to_an_agent_is_not_uploaded(open_page: OpenPage, tmp_path: Path):
    folder = tmp_path / "owls"
    folder.mkdir()
    (folder / "myTeam.py").write_bytes(NO_TEAM_IN_IT)
    (folder / "film.mp4").write_bytes(bytes(51_000_000))
    packed = tmp_path / "packed.zip"
    with zipfile.ZipFile(packed, "w") as archive:
        for path in folder.iterdir():
            archive.write(path, f"owls/{path.name}")
    page = open_page("kim")
    for brought in (folder, packed):
        drop(page, brought)
        send(page)
        expect_message(page, "createTeam")


def test_several_files_are_zipped_in_the_browser(open_page: OpenPage, mine: Path, tmp_path: Path):
    plans = tmp_path / "plans.py"
    plans.write_bytes("NAME = 'Inés'".encode("cp1252"))
    page = open_page("kim")
    for bring in (drop, choose):
        bring(page, mine, plans)
        expect(page.locator("[data-drop-name]")).to_have_text(
            "myTeam.py, plans.py · 2 files, uploaded as one zip file"
        )
        send(page)
        expect_message(page, "UTF-8")


def test_a_chosen_file_survives_an_expired_session_but_not_another_user(
    open_page: OpenPage, mine: Path
):
    page = open_page()
    sign_in(page, "kim")
    choose(page, mine)
    page.context.clear_cookies()
    send(page)
    expect_message(page, "You have been signed out.")
    sign_in(page.context.new_page(), "bob")
    expect(page.get_by_role("heading", name="Night Owls")).to_be_visible()
    expect(page.locator("[data-drop-name]")).not_to_contain_text(mine.name)


def test_an_upload_can_be_retried_after_signing_in_but_not_as_another_user(
    fresh_page: Page, mine: Path
):
    page = fresh_page
    page.add_init_script(MISS_ACCOUNT_CHANGES)
    sign_in(page, "kim")
    choose(page, mine)
    other = page.context.new_page()
    other.goto("/accounts/")
    other.get_by_role("button", name="Sign out").click()
    other.wait_for_url("**/")
    send(page)
    expect_message(page, "You have been signed out.")
    screenshot(page, "upload-signed-out")
    page.context.clear_cookies()
    send(page)
    expect_message(page, "You have been signed out.")
    with page.context.expect_page() as opened:
        page.get_by_role("link", name="Sign in (opens a new tab)").click()
    sign_in(opened.value, "kim")
    send(page)
    expect_message(page, "createTeam")

    page.context.clear_cookies()
    sign_in(opened.value, "bob")
    send(page)
    expect_message(page, "signed in as bob.")
    page.get_by_role("link", name="Reload this page").click()
    expect(page.get_by_role("heading", name="Night Owls")).to_be_visible()


STATUS_MESSAGES = {
    200: "did not come from this site",
    400: "could not read the upload",
    403: "Reload the page",
    413: "too large",
    429: "Wait a minute",
    500: "server error",
    502: "not responding",
    503: "not responding",
    504: "not responding",
    507: "server error",
}


def test_each_http_status_has_an_explanatory_message(open_page: OpenPage, mine: Path):
    page = open_page("kim")
    left = list(STATUS_MESSAGES)
    page.route(TARGET, lambda route: route.fulfill(status=left.pop(0), body="<h1>Sorry</h1>"))
    choose(page, mine)
    for message in STATUS_MESSAGES.values():
        send(page)
        expect_message(page, message)
    assert left == []


def test_the_connection_is_blamed_only_when_the_browser_is_offline(open_page: OpenPage, mine: Path):
    page = open_page("kim")
    page.route(TARGET, lambda route: route.abort("connectionreset"))
    choose(page, mine)
    send(page)
    expect_message(page, "The site is reachable")
    page.route("**/my-team/", lambda route: route.abort("connectionrefused"))
    send(page)
    expect_message(page, "cannot be reached")
    page.context.set_offline(True)
    send(page)
    expect_message(page, "connection was lost")


def test_a_file_over_the_limit_is_not_even_sent(open_page: OpenPage, mine: Path):
    page = open_page("kim")
    sent: list[str] = []
    page.on("request", lambda request: sent.append(request.method))
    page.goto("/my-team/")
    max_bytes = int(page.locator("[data-most]").get_attribute("data-most") or 0)
    mine.write_bytes(b"#" * (max_bytes + 1))
    choose(page, mine)
    send(page)
    expect_message(page, "The file is larger than")
    assert "POST" not in sent
