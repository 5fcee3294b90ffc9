"""A whole term in which most things change, with the grades that the instructor meant to give.

Each function states its intention, and `MEANT` was worked out by hand from those intentions.
"""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
import xlsxwriter
from playwright.sync_api import Page, expect

from pacman_engine.cli.local.new import starter
from tests.seed_site import PASSWORD
from tests.system.browser.term.instructor import Instructor
from tests.system.browser.term.messy_term import STUDENTS, TEAMS
from tests.system.browser.term.site_process import Step, running_site
from tests.system.browser.term.test_season import LEAGUE, cell
from tests.system.browser.test_pages import OVERFLOW

pytestmark = [pytest.mark.stack, pytest.mark.browser]

FIRST_WEEKS = ["100", "90", "80", "70", "60", "50", "40", "30"]
MEANT = {
    "Alder": (100, 100),
    "Birch": (93.33, 73.33),
    "Cedar": (91.43, 46.67),
    "Dogwood": (86.19, 20),
    "Elm": (80.95, 0),
    "Hazel": (75.71, 0),
    "Larch": (70.48, 0),
    "Maple": (65.24, 0),
    "Cedar2": (100, 100),
    "Larch2": (76.67, 73.33),
}
"""The grades in the league and the final, by team and for the two students who moved."""


@pytest.fixture
def step(tmp_path: Path, port: int, runtime_image: object) -> Iterator[Step]:
    with running_site(tmp_path, port, "messy_term") as step:
        yield step


class Visitor(Instructor):
    def __init__(self, page: Page, step: Step) -> None:
        super().__init__(page)
        self.step = step

    def become(self, name: str, url: str) -> None:
        self.page.context.clear_cookies()
        self.page.goto(f"/accounts/sign-in/?next={url}")
        self.page.get_by_label("Username").fill(name)
        self.page.get_by_label("Password").fill(PASSWORD)
        self.submit("Sign in")

    def look(self, name: str) -> None:
        super().look(f"messy-{name}")
        size = self.page.viewport_size
        self.page.set_viewport_size({"width": 360, "height": 740})
        assert len(set(self.page.evaluate(OVERFLOW))) == 1
        self.page.set_viewport_size(size)

    def import_roster(self, names: list[str]) -> None:
        self.page.goto("/instructor/people/import/")
        rows = (f"{name} Kim,{name}@uni.example,{name},{name[:-1]}\n" for name in names)
        self.attach("Name,Email,Login,Team\n" + "".join(rows))
        self.submit("Continue")
        self.submit("Import")
        self.step("students_register")

    def open_person(self, name: str) -> None:
        self.page.goto(f"/instructor/people/?q={name}")
        self.follow(f"{name} Kim")

    def add_baseline(self, name: str) -> None:
        self.page.goto("/instructor/course/")
        if not self.main.get_by_label("Sample team").is_visible():
            self.main.get_by_text("Add a baseline").click()
        self.main.get_by_label("Sample team").select_option(label=name)
        self.submit("Add baseline")
        self.step("pass_checks")

    def upload(self, *, late: bool = False) -> None:
        file = {
            "name": "myTeam.py",
            "mimeType": "text/plain",
            "buffer": starter("classic").encode(),
        }
        self.main.locator("[type=file]").first.set_input_files(file)
        self.main.get_by_label("I agree").check()
        self.main.get_by_label("Also use this code").set_checked(late)
        self.look("upload")
        self.submit("Submit")
        self.step("pass_checks")

    def release(self, name: str = "") -> None:
        self.step("calculate_grades")
        self.page.goto("/series/1/release/")
        if name:
            self.look(name)
        self.submit("Release")

    def week(self) -> None:
        self.step("reach_the_next_deadline")
        self.step("end_the_window")

    def expect_week(self, week: int, marks: list[str]) -> None:
        self.page.goto(LEAGUE)
        for team, value in zip(TEAMS, marks, strict=True):
            expect(cell(self.page, team, week)).to_have_text(re.compile(rf"^\s*{value}(.00)?\s*$"))


def create_the_league(ada: Visitor) -> None:
    """A win is worth 10 and the baseline 20. A late day costs 10%. The best three runs count."""
    ada.import_roster(STUDENTS[:-1])
    ada.step("students_submit")
    ada.add_baseline("Wanderer")
    ada.page.goto("/tournaments/new/?preset=graded-league")
    ada.main.get_by_label("Last day", exact=True).fill("2027-04-15")
    ada.main.get_by_label("Late window").fill("48")
    ada.main.get_by_label("Late penalty per day").fill("0.1")
    ada.main.get_by_label("Highest late penalty").fill("30")
    ada.main.get_by_role("button", name="Best baseline beaten").click()
    ada.main.get_by_role("textbox", name="Wanderer").fill("20")
    for title, marks in (("Tournament points", "80"), ("Rank", "0"), ("Participation", "0")):
        ada.main.get_by_role("group", name=title, exact=True).get_by_label("marks").fill(marks)
    with ada.page.expect_navigation():
        ada.main.get_by_role("button", name="Create tournament").click()
    expect(ada.main.get_by_role("alert")).to_contain_text("For 10%, enter 10")
    ada.look("doubt")
    ada.main.get_by_label("Late penalty per day").fill("10")
    ada.submit("Create tournament")


def move_and_skip_a_week(ada: Visitor) -> None:
    """Six runs remain: 4, 11 and 19 March, and 1, 8 and 15 April."""
    ada.click(ada.main.get_by_role("button", name="18 Mar"))
    ada.main.get_by_role("textbox", name="New date").fill("2027-03-19")
    ada.submit("Move run")
    ada.click(ada.main.get_by_role("button", name="25 Mar"))
    ada.submit("Skip run")


def upload_for_next_week(ada: Visitor) -> None:
    """Alder was on time. Its experiment is for next week, so it keeps its 100."""
    ada.become("Alder1", "/rules/")
    expect(ada.main).to_contain_text("10 marks (at most 30 marks)")
    ada.look("rules")
    ada.step("reach_the_next_deadline")
    ada.page.goto("/my-team/")
    ada.upload()
    ada.page.goto("/my-team/")
    ada.look("kept")
    ada.step("end_the_window")
    ada.become("ada", LEAGUE)
    ada.release()
    ada.expect_week(1, FIRST_WEEKS)


def give_extra_time_and_restore_an_entry(ada: Visitor) -> None:
    """Elm and Hazel lose nothing. Birch pays for late code that is worse, and I undo that."""
    for team in ("Elm", "Hazel"):
        ada.open(cell(ada.page, team, 2).get_by_role("link"))
        ada.main.get_by_label("Extra hours").fill("24")
        ada.page.locator("#give").get_by_label("Reason").fill("Ill")
        ada.submit("Give extra time")
        ada.page.goto(LEAGUE)
    ada.step("reach_the_next_deadline")
    ada.step("elm_submits")
    ada.become("Birch1", "/my-team/")
    ada.upload(late=True)
    ada.page.goto("/my-team/")
    expect(ada.main.get_by_role("button", name="Keep v1")).to_be_visible()
    ada.look("chosen")
    ada.step("end_the_window")
    ada.become("ada", LEAGUE)
    ada.release("release-late")
    expect(cell(ada.page, "Birch", 2)).to_have_text("0 late")
    ada.open(cell(ada.page, "Birch", 2).get_by_role("link"))
    ada.main.locator("summary", has_text="Restore v1").click()
    ada.look("restore")
    ada.submit("Restore v1")
    ada.release("release-restored")
    ada.expect_week(2, FIRST_WEEKS)


def settle_a_dispute(ada: Visitor) -> None:
    """Maple gets one match of a pairing that it still loses, so no marks change."""
    ada.week()
    ada.page.goto(LEAGUE)
    ada.open(cell(ada.page, "Maple", 3).get_by_role("link"))
    lost = ada.page.locator("#pairings tbody tr", has_text="Larch")
    ada.open(lost.get_by_role("link", name="Match 1"))
    ada.follow("Correct result")
    form = ada.page.locator("#correct-1")
    form.get_by_label("awarded to Maple").click()
    form.get_by_label("Reason").fill("The layout was wrong")
    ada.open(form.get_by_role("button", name="Preview correction"))
    ada.submit("Correct result")
    ada.release()
    ada.expect_week(3, FIRST_WEEKS)


def change_people(ada: Visitor) -> None:
    """Everyone keeps the runs that they played, and plays on with their new team."""
    for name, team in (("Cedar2", "Alder"), ("Larch2", "Birch")):
        ada.open_person(name)
        ada.main.get_by_text("Change team", exact=True).click()
        choice = ada.main.locator("form[action$='team/'], form[action$='move/']").locator("select")
        choice.select_option(choice.locator("option", has_text=team).get_attribute("value"))
        ada.submit("Save team")
    ada.open_person("Dogwood2")
    ada.main.locator("#remove summary").click()
    ada.submit("Remove")
    ada.import_roster(["Dogwood2", "Maple2"])


def change_the_game_and_the_baseline(ada: Visitor) -> None:
    """From now on a win is worth 5 and the new baseline 60. The first three weeks stay."""
    ada.page.goto("/instructor/game/")
    ada.main.get_by_label("Moves per match").fill("600")
    ada.submit("Save game")
    ada.add_baseline("Tactician")
    ada.submit("Retire Wanderer")
    ada.main.get_by_role("textbox", name="Wanderer").fill("")
    ada.main.get_by_role("textbox", name="Tactician").fill("60")
    ada.main.get_by_role("group", name="Tournament points").get_by_label("marks").fill("40")
    ada.main.get_by_label("Apply from").select_option(label="the run of 4 Mar")
    ada.submit("Save marks")
    expect(ada.page.locator("#regrade")).to_contain_text("4 Mar 100 → 40")
    ada.look("regrade")
    ada.main.get_by_label("Apply from").select_option("")
    ada.submit("Save marks")
    for week in (1, 2, 3):
        ada.expect_week(week, FIRST_WEEKS)


def disqualify_from_one_run(ada: Visitor) -> None:
    """Birch gets 0 for this week only. The others have seven opponents in it."""
    ada.week()
    ada.page.goto(LEAGUE)
    ada.open(cell(ada.page, "Birch", 4).get_by_role("link"))
    ada.main.locator("summary", has_text="Remove").click()
    ada.page.get_by_label("Only the run of").check()
    ada.submit("Disqualify team")
    expect(ada.main.get_by_role("listitem").filter(has_text="Cedar")).to_contain_text("→ 94.29")
    ada.submit("Disqualify team")
    ada.release("release-new-marks")
    ada.become("Cedar1", "/my-team/grades/")
    expect(ada.main).to_contain_text("1 Apr new, 94.29")
    ada.look("own-grade")
    ada.page.goto("/my-team/notices/")
    expect(ada.main).to_contain_text("from 1200 to 600")
    ada.look("notices")
    ada.page.goto(LEAGUE)
    ada.look("season")
    ada.become("ada", "/series/1/settings/")
    ada.look("settings")


def play_the_final(ada: Visitor) -> None:
    """The season's top four play, including Birch, for the marks that the preview shows."""
    ada.page.goto("/tournaments/new/?preset=final")
    ada.main.locator("[name=submissions_close_at]").fill("2027-04-22T12:00")
    ada.main.get_by_label("Number of teams").fill("4")
    ada.main.get_by_label("Graded", exact=True).check()
    previewed = ada.page.locator("#marks-preview .number")
    expect(previewed).to_have_text(["100.00", "73.33", "46.67", "20.00"])
    ada.look("final")
    ada.submit("Create tournament")
    ada.step("reach_the_next_deadline")
    ada.page.goto("/tournaments/final/release/")
    ada.submit("Release")


def report_workbook() -> dict[str, object]:
    data = io.BytesIO()
    with xlsxwriter.Workbook(data) as book:
        sheet = book.add_worksheet()
        for line, row in enumerate([("Login", "Report"), *((name, 15) for name in STUDENTS)]):
            sheet.write_row(line, 0, row)
    return {"name": "report.xlsx", "mimeType": "application/zip", "buffer": data.getvalue()}


def add_the_report_and_export(ada: Visitor) -> list[list[str]]:
    """Everyone has 15 of 20. The league is half of the total, and the other two a quarter each."""
    ada.page.goto("/instructor/gradebook/")
    ada.follow("Add column")
    ada.main.get_by_label("Name", exact=True).fill("Report")
    ada.main.get_by_label("Maximum marks").fill("20")
    ada.main.locator("[type=file]").set_input_files(report_workbook())
    ada.submit("Add column")
    ada.submit("Import 16 grades")
    ada.main.get_by_text("Columns and weights").click()
    ada.main.locator("[name=weight_1]").fill("2")
    ada.submit("Save weights")
    with ada.page.expect_download() as download:
        ada.pick("Export", "All grades as CSV")
    return list(csv.reader(download.value.path().read_text("utf-8-sig").splitlines()))[1:]


def create_the_next_course(ada: Visitor) -> None:
    """It starts with the latest marks, and its final follows its own league."""
    ada.page.goto("/instructor/course/")
    ada.follow("Create the next course")
    ada.main.get_by_label("Course name").fill("Autumn")
    ada.main.get_by_label("First day").fill("2027-10-11")
    ada.submit("Preview plan")
    ada.submit("Create course")
    ada.open(ada.page.get_by_role("banner").get_by_role("link", name="Tournaments"))
    ada.follow("Final")
    ada.follow("Settings")
    expect(ada.main.get_by_label("Seed from")).to_have_value("season:2")
    ada.page.goto("/series/2/settings/")
    expect(ada.main).to_contain_text("60 marks for beating “Tactician”")
    expect(ada.main).not_to_contain_text("Earlier terms")


def test_every_student_gets_the_grade_that_the_instructor_meant(page: Page, step: Step) -> None:
    step("add_instructor")
    ada = Visitor(page, step)
    ada.sign_in()
    create_the_league(ada)
    move_and_skip_a_week(ada)
    upload_for_next_week(ada)
    give_extra_time_and_restore_an_entry(ada)
    settle_a_dispute(ada)
    change_people(ada)
    change_the_game_and_the_baseline(ada)
    disqualify_from_one_run(ada)
    for _ in range(2):
        ada.week()
        ada.release()
    play_the_final(ada)
    rows = add_the_report_and_export(ada)
    assert len(rows) == len(STUDENTS)
    for row in rows:
        name, (league, final, _, total) = row[0].split()[0], map(float, row[5:9])
        assert (league, final) == MEANT.get(name, MEANT[name[:-1]]), name
        assert total == pytest.approx(league / 2 + final / 4 + 18.75, abs=0.011)
    create_the_next_course(ada)
