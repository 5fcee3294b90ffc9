"""300 students in three sections of a learning platform: launches, roster and grades.

The platform runs on `localhost` and the site on `127.0.0.1`, which browsers treat as two sites.
"""

from __future__ import annotations

import os
import signal
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from urllib.parse import parse_qsl, urlsplit

import pytest
import requests
from playwright.sync_api import expect

from tests.live_site import Site, direct_children
from tests.seed_site import PASSWORD
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import TIMEOUT_MS, screenshot, watch_page
from tests.system.browser.term.test_term_grading import follow
from tests.tournament.classroom.lti.fake_canvas import Canvas
from tests.tournament.classroom.lti.fake_moodle import Moodle
from tests.tournament.classroom.lti.fake_platform import CLIENT_ID, DEPLOYMENT_ID, FIRST, TITLES

pytestmark = [pytest.mark.stack, pytest.mark.browser]

STUDENTS = 300
MARKS = {f"s{number:03}": number % 41 / 2 for number in range(STUDENTS)}
SECTIONS = {login: list(TITLES)[number % 3] for number, login in enumerate(MARKS)}


@pytest.fixture
def site(tmp_path, runtime_image):
    with Site(tmp_path, NUMPY="0", LOG_LEVEL="debug") as running:
        running.run("-m", "tests.seed_site", "people")
        yield running


@pytest.fixture(params=[Moodle, Canvas])
def platform(request):
    with request.param(host="localhost") as running:
        running.teacher = running.add("Ada", "Hartmann", "hartmann", role="teacher", sections="345")
        running.ids = {
            login: running.add(
                "Zoë", f"Müller-{login}", login, f"00{login[1:]}42", sections=section
            )
            for login, section in SECTIONS.items()
        }
        yield running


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


def register(page, site, platform):
    link = site.run("manage.py", "lti", "link", *platform.addresses).split()[0]
    link = site.url + link[link.index("/lti/") :]  # the command does not know the test's port
    page.goto(platform.registration_page(link))
    expect(page).to_have_title("org.imsglobal.lti.close")
    if isinstance(platform, Canvas):
        key = ("--issuer", platform.issuer, "--client-id", CLIENT_ID)
        site.run("manage.py", "lti", "add", *key, "--deployment-id", DEPLOYMENT_ID)


def connect_and_sync(page, platform):
    for number, section in enumerate(TITLES, start=1):
        page.goto(f"{platform.link_url(section)}&user={platform.teacher}")
        if section == FIRST:
            page.get_by_label("Username").fill("ada")
            page.get_by_label("Password").fill(PASSWORD)
            follow(page, "Sign in")
        expect(page.get_by_role("heading", name="Connect a course")).to_be_visible()
        check(page, "connect")
        follow(page, "Connect course" + " as another section" * (section != FIRST))
        expect(page.locator("#roster-sums")).to_contain_text("100 new")
        screenshot(page, f"lti-roster-{platform.name}")
        follow(page, f"Import {100 * number + 1} people")


def create_team(page, platform):
    """Launch as a student, from a frame in Moodle, and return the new team's join link."""
    url = f"{platform.link_url(SECTIONS['s007'])}&user={platform.ids['s007']}"
    page.goto(url + "&frame=1" * isinstance(platform, Moodle))
    if isinstance(platform, Moodle):
        button = page.frame_locator("iframe").get_by_role("button", name="Open in a new tab")
        expect(button).to_be_visible()
        screenshot(page, "lti-frame")
        with page.context.expect_page() as opened:
            button.click()
        page = opened.value
    page.wait_for_url("**/my-team/")
    screenshot(page, "lti-student")
    page.get_by_label("Team name").fill("Owls")
    follow(page, "Create team")
    page.goto("/my-team/members/")
    return page, page.locator("input[value*='/join/']").input_value()


def join_from_another_section(page, platform, link):
    page.context.add_cookies([{"name": "user", "value": platform.ids["s008"], "url": platform.url}])
    page.goto(urlsplit(link).path)
    check(page, "join")
    page.get_by_role("link", name=f"{platform.name}: {TITLES[SECTIONS['s008']]}").click()
    if isinstance(platform, Canvas):
        page.get_by_role("link", name="Pacman Tournament").click()
    page.wait_for_url(f"**{urlsplit(link).path}")
    follow(page, "Join team")
    expect(page.locator("main")).to_contain_text("Welcome to Owls")


def launch_everyone(site, platform):
    def launch(login):
        with requests.Session() as browser:
            fields = platform.login_fields(platform.ids[login], SECTIONS[login])
            started = browser.post(f"{site.url}/lti/login/", fields, allow_redirects=False)
            with platform.lock:
                query = dict(parse_qsl(urlsplit(started.headers["Location"]).query))
                answer = platform.launch_fields(query)
            return urlsplit(browser.post(f"{site.url}/lti/launch/", answer).url).path

    with ThreadPoolExecutor(4) as pool:
        assert set(pool.map(launch, MARKS)) == {"/courses/first/my-team/"}
    query = "SELECT email FROM courses_enrolment JOIN accounts_identity USING (user_id)"
    found = Counter(email.partition("@")[0] for (email,) in site.rows(query))
    assert found == dict.fromkeys([*MARKS, "hartmann"], 1)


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


def kill_the_worker_while_it_sends(site, platform):
    """Kill it at the 120th grade, which the platform stores although nobody gets the answer."""
    worker, killed = site.process("worker"), []

    def kill(request):
        with platform.lock:
            if request.path.endswith("/scores") and len(platform.scores) >= 119 and not killed:
                killed.extend([worker, *direct_children(worker)])
                for pid in killed:
                    os.kill(pid, signal.SIGKILL)
                platform.serve(request)
                return None, "", {}
        return None

    platform.intercept = kill
    return killed


def reuse_the_first_section(page, platform):
    for person in platform.people.values():
        person.ended = FIRST * (person.role == "student")
    page.goto("/instructor/people/sync/")
    expect(page.locator("main")).to_contain_text("is closed")
    page.goto("/instructor/course/")
    page.locator("summary", has_text="Archive").click()
    with page.expect_navigation():
        page.get_by_role("dialog").get_by_role("button", name="Archive course").click()
    page.goto("/new-course/")
    page.get_by_label("Name").first.fill("Next term")
    follow(page, "Create course")
    page.goto(f"{platform.link_url(FIRST)}&user={platform.teacher}")
    page.wait_for_url("**/courses/first/instructor/")
    check(page, "archived")
    follow(page, "connect the link to another course", "link")
    check(page, "move")
    page.get_by_label("Next term").check()
    follow(page, "Connect course")
    expect(page.locator("main")).to_contain_text("Next term is now connected")
    page.goto("/courses/first/instructor/gradebook/")
    page.locator("summary", has_text="Columns and weights").click()
    expect(page.locator("main")).to_contain_text("299 of 300 grades")


def test_a_term_without_files(new_page, site, platform):
    teacher, name = new_page(), platform.name
    register(new_page(), site, platform)
    connect_and_sync(teacher, platform)
    student, link = create_team(new_page(390), platform)
    join_from_another_section(new_page(390), platform, link)
    launch_everyone(site, platform)
    release(teacher)
    follow(teacher, "Each column", "link")
    check(teacher, "preview")

    killed = kill_the_worker_while_it_sends(site, platform)
    follow(teacher, "Send grades")
    expect(teacher.get_by_role("heading", level=1)).to_have_text(f"300 of 300 grades are in {name}")
    assert killed
    for section in TITLES:
        own = {login: mark for login, mark in MARKS.items() if SECTIONS[login] == section}
        assert platform.grades_in(section, "Report") == own
    assert Counter(one["userId"] for one in platform.scores) == dict.fromkeys(
        platform.ids.values(), 1
    )
    assert sum(one.path.endswith("/scores") for one in platform.requests) == STUDENTS
    assert len(platform.columns) == 3

    platform.people[platform.ids["s001"]].is_suspended = True
    [column] = platform.columns_of(SECTIONS["s299"])
    platform.edit(column, platform.ids["s299"], 19, "Good oral exam")
    teacher.goto("/instructor/gradebook/")
    teacher.locator("summary", has_text="Columns and weights").click()
    check(teacher, "gradebook")
    follow(teacher, f"Send to {name}", "link")
    expect(teacher.locator("main")).to_contain_text("Overwrites 19")
    teacher.locator("summary", has_text="course total").click()
    check(teacher, "overwrite")
    follow(teacher, "Send grades")
    expect(teacher.get_by_role("heading", level=1)).to_have_text(f"299 of 300 grades are in {name}")
    expect(teacher.get_by_role("row", name="Müller-s299")).to_contain_text("Not ticked")
    check(teacher, "sent")
    follow(teacher, "Send again", "link")
    follow(teacher, "Only the total", "link")
    expect(teacher.locator("main")).to_contain_text("count twice")
    check(teacher, "total")
    teacher.goto("/instructor/course/")
    check(teacher, "settings")
    student.goto("/my-team/grades/")
    expect(student.locator("main")).to_contain_text("3.5 of 20")
    reuse_the_first_section(teacher, platform)
    log = site.log()
    assert "eyJ" not in log  # the start of every token
    assert (site.var / "lti.key").read_text().splitlines()[1] not in log
