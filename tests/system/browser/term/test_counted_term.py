"""The clicks of a whole term of 16 students, and the grades that come out of it.

Each piece of work starts on the dashboard, and every click from there counts. The grades were
worked out by hand from the docstrings.
"""

from __future__ import annotations

import csv
import io
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.system.browser.conftest import TIMEOUT_MS
from tests.system.browser.term.instructor import FIELDS
from tests.system.browser.term.messy_term import STUDENTS
from tests.system.browser.term.site_process import Step, running_site
from tests.system.browser.term.test_messy_term import Visitor, report_workbook
from tests.system.browser.term.test_season import LEAGUE, cell

pytestmark = [pytest.mark.stack, pytest.mark.browser]

MAX_CLICKS, MAX_FIELDS = 95, 25
MEANT = {
    "Alder": (100, 100),
    "Birch": (96.33, 73.33),  # 95, 97, 97
    "Cedar": (94.89, 46.67),  # 96.67, 94, 94
    "Dogwood": (91.78, 20),  # 93.33, 91, 91
    "Elm": (88.67, 0),  # 90, 88, 88
    "Hazel": (85.56, 0),  # 86.67, 85, 85
    "Larch": (82.44, 0),  # 83.33, 82, 82
    "Maple": (79.33, 0),  # 80, 79, 79
    "Cedar2": (100, 100),
    "Larch2": (88, 73.33),  # 70 with Larch, and 97 twice with Birch
    "Dogwood2": (89, 20),  # 85, 91, 91
}
"""The grades in the league and the final, by team and for the students who differ from theirs."""


@pytest.fixture
def step(tmp_path: Path, port: int, runtime_image: object) -> Iterator[Step]:
    with running_site(tmp_path, port, "messy_term") as step:
        yield step


@pytest.fixture
def page(browser: Browser, step: Step, port: int) -> Iterator[Page]:
    url = f"http://127.0.0.1:{port}"
    with browser.new_context(base_url=url, timezone_id="Atlantic/Reykjavik") as context:
        context.set_default_timeout(TIMEOUT_MS)
        yield context.new_page()


class Teacher(Visitor):
    def __init__(self, page: Page, step: Step) -> None:
        super().__init__(page, step)
        self.tasks: Counter[str] = Counter()
        self.yellow = self.main.locator(".button-main:visible")

    @contextmanager
    def task(self, name: str) -> Iterator[None]:
        self.step("calculate_grades")
        self.page.goto("/instructor/")
        before = self.clicks
        yield
        self.tasks[name] += self.clicks - before

    def expect_yellow(self, *labels: str) -> None:
        """Check the dashboard, the season and the gradebook. "" stands for no yellow button."""
        self.step("calculate_grades")
        urls = ("/instructor/", LEAGUE, "/instructor/gradebook/")
        for url, label in zip(urls, labels, strict=True):
            self.page.goto(url)
            expect(self.yellow).to_contain_text([label] if label else [])
            expect(self.yellow).to_have_count(int(bool(label)))

    def play_and_release(self) -> None:
        self.week()
        self.release_week()

    def release_week(self) -> None:
        self.expect_yellow("Release", "Release", "Release")
        with self.task("six releases"):
            self.open(self.yellow)
            self.submit("Release")

    def paste_roster(self, names: list[str]) -> None:
        self.follow("Import a roster")
        rows = (f"{name} Kim,{name}@uni.example,{name},{name[:-1]}\n" for name in names)
        text = "Name,Email,Login,Team\n" + "".join(rows)
        if len(names) > 1:
            self.attach(text)
        else:
            self.main.get_by_label("Or paste the list").fill(text)
        self.submit("Continue")
        self.submit("Import")
        self.step("students_register")

    def give_marks(self, **marks: str) -> None:
        for name, value in marks.items():
            part = self.main.get_by_role("group", name=name.replace("_", " "), exact=True)
            part.get_by_label("marks").or_(
                self.main.get_by_role("textbox", name=name, exact=True)
            ).fill(value)


def set_up(ada: Teacher) -> None:
    """Taking part gives 20, each of ten opponents 5, and the best baseline 30."""
    ada.sign_in()
    expect(ada.main.get_by_label("Time zone")).to_have_value("Atlantic/Reykjavik")
    ada.main.get_by_label("Course name").fill("AI, spring")
    ada.submit("Save")
    ada.paste_roster(STUDENTS[:-1])
    ada.submit("Add baselines")
    ada.tasks["set-up"] = ada.clicks
    ada.step("students_submit")
    with ada.task("the league"):
        ada.open(ada.yellow)
        ada.choose_preset("Weekly")
        ada.click(ada.main.get_by_label("Graded", exact=True))
        fields = len(ada.main.locator("form").evaluate(FIELDS))
        print(f"{fields} fields")
        assert fields <= MAX_FIELDS
        ada.main.get_by_label("Last day", exact=True).fill("2027-04-15")
        ada.main.get_by_label("Late window").fill("48")
        ada.main.get_by_label("Late penalty per day").fill("10")
        ada.click(ada.main.get_by_role("button", name="Best baseline beaten"))
        ada.give_marks(Wanderer="10", Baseline="20", Tactician="30")
        ada.give_marks(Tournament_points="50", Rank="0", Participation="20")
        ada.submit("Create tournament")
    expect(ada.main.locator(".lead")).to_contain_text("Atlantic/Reykjavik")
    before = ada.clicks
    ada.click(ada.main.get_by_role("button", name="18 Mar"))
    ada.main.get_by_role("textbox", name="New date").fill("2027-03-19")
    ada.submit("Move run")
    ada.click(ada.main.get_by_role("button", name="25 Mar"))
    ada.submit("Skip run")
    ada.tasks["moving and skipping a week"] = ada.clicks - before


def play_three_weeks(ada: Teacher) -> None:
    """Neither the extra time nor the dispute changes any marks: 100, 95 and so on down to 65."""
    ada.expect_yellow("", "", "")
    ada.step("reach_the_next_deadline")
    ada.expect_yellow("", "", "")  # the late window is open
    ada.step("end_the_window")
    ada.release_week()
    for team in ("Elm", "Hazel"):
        with ada.task("extra time twice"):
            ada.follow("Weekly league, 11 Mar")
            ada.open(cell(ada.page, team, 2).get_by_role("link"))
            ada.page.locator("#give").get_by_label("Reason").fill("Ill")
            ada.submit("Give extra time")
    ada.step("reach_the_next_deadline")
    ada.step("elm_submits")
    ada.step("end_the_window")
    ada.release_week()
    ada.step("maple_disputes")
    ada.week()
    ada.expect_yellow("dispute", "dispute", "dispute")
    with ada.task("a dispute"):
        ada.open(ada.yellow)
        ada.follow("Correct result")
        form = ada.page.locator("#correct-1")
        ada.click(form.get_by_label("awarded to Maple"))
        form.get_by_label("Reason").fill("The layout was wrong")
        ada.open(form.get_by_role("button", name="Preview correction"))
        ada.submit("Correct result")
    ada.release_week()


def change_people(ada: Teacher) -> None:
    with ada.task("five changes of people"):
        ada.follow("People")
        for name, team in (("Cedar2", "Alder"), ("Larch2", "Birch")):
            before = ada.clicks
            ada.follow(f"Change the team of {name}")
            ada.click(ada.main.get_by_role("option", name=team))
            ada.submit("Save team")
            assert ada.clicks - before <= 3
        ada.paste_roster(["Maple2"])
        ada.follow("Dogwood2 Kim")
        ada.click(ada.main.locator("#remove summary"))
        ada.submit("Remove")


def change_the_game_and_a_baseline(ada: Teacher) -> None:
    """From now on each opponent is worth 3 and the new baseline 50: 100, 97 and so on."""
    with ada.task("a change of game"):
        ada.follow("Settings")
        ada.follow("Change game")
        ada.main.get_by_label("Moves per match").fill("600")
        ada.submit("Save game")
    with ada.task("replacing a baseline"):
        ada.follow("Settings")
        ada.click(ada.main.get_by_text("Add a baseline"))
        ada.choose("Sample team optional", "Navigator")
        ada.submit("Add baseline")
        ada.step("pass_checks")
        ada.submit("Retire Tactician")
        ada.main.get_by_role("textbox", name="Tactician (retired)").fill("")
        ada.give_marks(Navigator="50", Tournament_points="30")
        ada.submit("Save marks")


def play_three_more_weeks(ada: Teacher) -> None:
    """Birch gets 0 in week 4, so the others have nine opponents. Dogwood2 misses that week."""
    ada.week()
    with ada.task("a disqualification"):
        ada.follow("Weekly league, 1 Apr")
        ada.open(cell(ada.page, "Birch", 4).get_by_role("link"))
        ada.click(ada.main.locator("summary", has_text="Remove"))
        ada.click(ada.page.get_by_label("Only the run of"))
        ada.submit("Disqualify team")
        expect(ada.main.get_by_role("listitem").filter(has_text="Cedar")).to_contain_text("→ 96.67")
        ada.look("counted-sanction")
        ada.submit("Disqualify team")
    ada.release_week()
    with ada.task("five changes of people"):
        ada.follow("People")
        ada.follow("Left the course")
        ada.look("counted-left")
        ada.open(ada.main.get_by_role("button", name="back to Dogwood"))
    ada.play_and_release()
    with ada.task("a final"):
        ada.follow("New tournament")
        ada.choose_preset("Final")
        ada.main.locator("[name=submissions_close_at]").fill("2027-04-22T12:00")
        ada.main.get_by_label("Number of teams").fill("4")
        ada.click(ada.main.get_by_label("Graded", exact=True))
        ada.submit("Create tournament")
    ada.play_and_release()


def check_the_season(ada: Teacher) -> None:
    """Each row's grade is the average of its highlighted cells. Runs have no tabs of their own."""
    ada.page.goto(LEAGUE)
    ada.look("counted-season")
    expect(ada.main.locator("#season .student th")).to_have_text(["Larch2 Kim", "Dogwood2 Kim"])
    for row in ada.main.locator("#season tbody tr").all():
        name = row.locator("th").inner_text().split()[0]
        marks = [float(one.split()[0]) for one in row.locator(".counts-in").all_inner_texts()]
        grade = float(row.locator("td").last.inner_text())
        assert (len(marks), round(sum(marks) / 3, 2), grade) == (3, grade, MEANT[name][0])
    tabs = ada.main.locator(".tabs a")
    expect(tabs).to_have_text(["Season", "Statistics", "Settings"])
    for path in ("", "cross-table/", "settings/"):
        assert ada.page.goto(f"/tournaments/weekly-league-4-mar-2027/{path}").ok
        expect(tabs).to_have_count(0)


def finish_the_term(ada: Teacher) -> dict[str, float]:
    """Everyone has 15 of 20 for the report. The league is half of the total."""
    ada.step("reach_the_next_deadline")
    ada.expect_yellow("Release Final", "", "Release Final")
    with ada.task("a final"):
        ada.open(ada.yellow)
        ada.submit("Release")
    with ada.task("a report from a workbook, and weights"):
        ada.follow("Gradebook")
        ada.follow("Add column")
        ada.main.get_by_label("Name", exact=True).fill("Report")
        ada.main.get_by_label("Maximum marks").fill("20")
        ada.clicks += 1
        ada.main.locator("[type=file]").set_input_files(report_workbook())
        ada.submit("Add column")
        ada.submit("Import 16 grades")
        ada.click(ada.main.get_by_text("Columns and weights"))
        ada.main.locator("[name=weight_1]").fill("2")
        ada.submit("Save weights")
        ada.open(ada.yellow)
        ada.submit("Release grades")
    ada.expect_yellow("Export", "Export", "Export")
    with ada.task("the export"):
        ada.open(ada.yellow)
        rows = (f'"Kim, {name}",{at},,{name},AI,\n' for at, name in enumerate(STUDENTS, 1))
        head = (
            "Student,ID,SIS User ID,SIS Login ID,Section,Pacman (47)\n    Points Possible,,,,,100\n"
        )
        ada.attach(head + "".join(rows))
        ada.submit("Upload file")
        with ada.page.expect_download() as download:
            ada.click(ada.main.get_by_role("button", name="Download file"))
    with ada.task("the next course"):
        ada.follow("Settings")
        ada.follow("Create the next course")
        ada.main.get_by_label("Course name").fill("AI, autumn")
        ada.main.get_by_label("First day").fill("2027-10-11")
        ada.submit("Preview plan")
        ada.submit("Create course")
    _, _, *filled = csv.reader(io.StringIO(download.value.path().read_text("utf-8-sig")))
    return {row[3]: float(row[5]) for row in filled}


def test_a_messy_term_takes_at_most_95_clicks(page: Page, step: Step) -> None:
    step("add_instructor")
    ada = Teacher(page, step)
    set_up(ada)
    play_three_weeks(ada)
    change_people(ada)
    change_the_game_and_a_baseline(ada)
    play_three_more_weeks(ada)
    check_the_season(ada)
    totals = finish_the_term(ada)
    print(f"{ada.clicks} clicks: {dict(ada.tasks)}")
    assert ada.tasks.total() == ada.clicks <= MAX_CLICKS
    assert list(totals) == STUDENTS
    for name, total in totals.items():
        league, final = MEANT.get(name, MEANT[name[:-1]])
        assert total == pytest.approx(league / 2 + final / 4 + 18.75, abs=0.011), name
