"""A course of 300 students in a learning platform: registration, launches, roster and grades.

The platform runs on `localhost` and the site on `127.0.0.1`, which browsers treat as two sites.
"""

from __future__ import annotations

import os
import signal
from collections import Counter
from contextlib import ExitStack
from urllib.parse import urlencode

import pytest
from playwright.sync_api import expect

from tests.live_site import Site, direct_children
from tests.seed_site import PASSWORD
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import TIMEOUT_MS, screenshot, watch_page
from tests.system.browser.term.test_term_grading import follow
from tests.tournament.classroom.lti.fake_moodle import ACTIVITY, Moodle

pytestmark = [pytest.mark.stack, pytest.mark.browser]

STUDENTS, COLUMN = 300, ACTIVITY + 1
MARKS = {f"s{number:03}": number % 41 / 2 for number in range(STUDENTS)}


@pytest.fixture
def site(tmp_path, runtime_image):
    with Site(tmp_path, NUMPY="0", LOG_LEVEL="debug") as running:
        running.run("-m", "tests.seed_site", "people")
        yield running


@pytest.fixture
def moodle():
    with Moodle(host="localhost") as platform:
        platform.teacher = platform.add("Ada", "Hartmann", "hartmann", role="teacher")
        platform.ids = {
            login: platform.add("Zoë", f"Müller-{login}", login, f"00{login[1:]}42")
            for login in MARKS
        }
        yield platform


@pytest.fixture
def new_page(browser, site, request):
    errors = []
    with ExitStack() as stack:

        def new_page(width=1280):
            size = {"width": width, "height": 800}
            context = stack.enter_context(browser.new_context(base_url=site.url, viewport=size))
            context.set_default_timeout(TIMEOUT_MS)
            page = context.new_page()
            stack.enter_context(
                watch_page(page, request.node, pageerror=lambda one: errors.append(one))
            )
            return page

        yield new_page
    assert errors == []


def check(page, name):
    screenshot(page, f"lti-{name}")
    assert axe_violations(page) == []


def register(page, site, moodle):
    link = site.run("manage.py", "lti", "link", moodle.url).split()[0]
    link = site.url + link[link.index("/lti/") :]  # the command does not know the test's port
    page.goto(f"{moodle.url}/mod/lti/startltiadvregistration.php?{urlencode({'url': link})}")
    expect(page).to_have_title("org.imsglobal.lti.close")


def connect_and_sync(page, moodle):
    page.goto(f"{moodle.url}/mod/lti/view.php?user={moodle.teacher}")
    page.get_by_label("Username").fill("ada")
    page.get_by_label("Password").fill(PASSWORD)
    follow(page, "Sign in")
    check(page, "connect")
    follow(page, "Connect course")
    expect(page.locator("#roster-sums")).to_contain_text(f"{STUDENTS} new")
    screenshot(page, "lti-roster")
    follow(page, f"Import {STUDENTS + 1} people")


def launch_from_a_frame(page, site, moodle):
    page.goto(f"{moodle.url}/mod/lti/view.php?frame=1&user={moodle.ids['s007']}")
    button = page.frame_locator("iframe").get_by_role("button", name="Open in a new tab")
    expect(button).to_be_visible()
    screenshot(page, "lti-frame")
    with page.context.expect_page() as opened:
        button.click()
    opened.value.wait_for_url("**/my-team/")
    screenshot(opened.value, "lti-student")
    query = "SELECT login FROM courses_enrolment JOIN accounts_identity USING (user_id)"
    assert ("s007",) in site.rows(query)
    return opened.value


def release(page):
    page.goto("/instructor/gradebook/")
    follow(page, "Add column", "link")
    page.get_by_label("Name").fill("Report")
    page.get_by_label("Maximum").fill("20")
    lines = "".join(f"{login}@uni.example,{marks}\n" for login, marks in MARKS.items())
    file = {"name": "marks.csv", "mimeType": "text/csv", "buffer": f"Email,Marks\n{lines}".encode()}
    page.locator("[type=file]").set_input_files(file)
    follow(page, "Add column")
    follow(page, f"Import {len(MARKS)} grades")
    page.goto("/instructor/gradebook/")
    follow(page, "Release Report", "link")
    screenshot(page, "lti-release")
    follow(page, "Release grades")


def kill_the_worker_while_it_sends(site, moodle):
    """Kill it at the 120th grade, which the platform stores although nobody gets the answer."""
    worker, killed = site.process("worker"), []

    def kill(request):
        if request.path.endswith("/scores") and len(moodle.scores) == 119 and not killed:
            killed.extend([worker, *direct_children(worker)])
            for pid in killed:
                os.kill(pid, signal.SIGKILL)
            moodle._services(request)
            return None, "", {}
        return None

    moodle.intercept = kill
    return killed


def test_a_term_without_files(new_page, site, moodle):
    teacher = new_page()
    register(new_page(), site, moodle)
    connect_and_sync(teacher, moodle)
    student = launch_from_a_frame(new_page(390), site, moodle)
    moodle.people[moodle.ids["s001"]].is_suspended = True
    release(teacher)
    check(teacher, "preview")

    killed = kill_the_worker_while_it_sends(site, moodle)
    follow(teacher, "Send grades")
    expect(teacher.get_by_role("heading", level=1)).to_have_text("299 of 300 grades are in Moodle")
    expect(teacher.get_by_role("row", name="Müller-s001")).to_contain_text("not an active student")
    check(teacher, "sent")
    assert killed
    assert moodle.grades(COLUMN) == {login: one for login, one in MARKS.items() if login != "s001"}
    assert set(Counter(score["userId"] for score in moodle.scores).values()) == {1}
    assert sum(r.path.endswith("/scores") for r in moodle.requests) == STUDENTS - 1
    assert len(moodle.columns) == 2

    moodle.edit(COLUMN, moodle.ids["s299"], 19, "Good oral exam")
    teacher.goto("/instructor/gradebook/")
    teacher.locator("summary", has_text="Columns and weights").click()
    check(teacher, "gradebook")
    follow(teacher, "Send to Moodle", "link")
    expect(teacher.locator("main")).to_contain_text("Overwrites 19")
    check(teacher, "overwrite")
    teacher.goto("/instructor/course/")
    check(teacher, "settings")
    student.goto("/my-team/grades/")
    expect(student.locator("main")).to_contain_text("3.5 of 20")
    log = site.log()
    assert "eyJ" not in log  # the start of every token
    assert (site.var / "lti.key").read_text().splitlines()[1] not in log
