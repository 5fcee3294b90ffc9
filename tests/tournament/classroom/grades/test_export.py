"""Tests for the grade export page: its questions, its warnings and the downloaded file."""

import csv
import io

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from xlsxwriter import Workbook

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import editor_inputs, save_marks
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import make_baselines, play_to_completion
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.platform_export.feedback import FIRST_LINE
from tournament.classroom.grades.platform_export.sheet import NEW
from tournament.classroom.tables.xlsx_reader import MAX_CELL_LENGTH
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import AuditEvent, Entry

CANVAS = "Student,ID,SIS Login ID,Section,{} (7)\n  Points Possible,,,,{}\nBob,1,bob,A,{}\n"
MOODLE = "Email address,Cup (Real),Cup (Feedback)\nbob@uni.example,{},{}\n"
SAKAI = "Student ID,Student Name,Cup [{}],* Cup\nbob,Bob,,{}\n"
WORKSHEET = (
    "Identifier,Email address,Grade,Maximum grade,Last modified (grade),Feedback comments\n"
    "Participant 5,bob@uni.example,,18.00,-,{}\n"
)


@pytest.fixture
@built_once
def grading(rivals):
    """A grading that awards 18 marks for participation, which the student bob earns."""
    Enrolment.objects.filter(user__username="bob").update(login="bob")
    cup = started_tournament([*rivals, *make_baselines(1)])
    play_to_completion()
    return Grading.objects.create(tournament=cup, name="Cup", parts=parts_of(participation=18))


class Page:
    """The grade export page after a gradebook upload. Indexing reads the template context."""

    def __init__(self, client, grading, export):
        self.client, self.url = client, f"/gradings/{grading.pk}/fill/"
        data = export if isinstance(export, bytes) else export.encode()
        self.response = client.post(self.url, {"file": SimpleUploadedFile("export", data)})

    def __getitem__(self, name):
        return self.response.context.get(name)

    def answer(self, **answers):
        self.response = self.client.post(self.url, self["form"].data.dict() | answers)
        return self

    def download(self):
        data = self["form"].data.dict() | {"download": self["seal"]}
        data["confirm"] = [one.key for one in self["obstacles"]]
        content = self.client.post(self.url, data).getvalue().decode("utf-8-sig")
        return list(csv.reader(io.StringIO(content)))

    @property
    def above_the_button(self):
        above, button, _ = self.response.text.partition('name="download"')
        assert button
        return above


@pytest.fixture
def upload(client_of, ada, grading):
    client = client_of(ada)
    return lambda export: Page(client, grading, export)


def test_moodle_gets_no_file_before_the_maximum_is_confirmed(upload):
    page = upload(MOODLE.format("-", ""))
    assert page["seal"] is None
    assert page.answer().download()[1][1] == "100.00"
    assert page.answer(most="12,5").download()[1][1] == "12.50"
    assert page.answer(most="")["seal"] is None
    assert page.answer(most="20", column=NEW)["export"].warnings


def test_a_missing_maximum_is_asked_for(upload):
    page = upload("Username,Cup Points Grade,End-of-Line Indicator\n#bob,,#\n")
    assert (page["seal"], list(page["form"].errors)) == (None, ["most"])
    assert page.answer(most="5").download()[1][1] == "5.00"
    assert page.answer(most="", column=NEW)["seal"] is None


def test_a_sakai_export_needs_a_unit_if_points_and_percent_differ(upload):
    page = upload(SAKAI.format(20, ""))
    assert (page["seal"], list(page["form"].errors)) == (None, ["unit"])
    assert page.answer(unit="points").download()[1][2] == "20.00"
    assert page.answer(unit="percent").download()[1][2] == "100.00"
    header, row = page.answer(column=NEW).download()
    assert (header[2], row[2]) == ("Cup [18]", "100.00")
    assert upload(SAKAI.format(100, "")).download()[1][2] == "100.00"


def test_an_ordinary_export_needs_no_answers(upload):
    page = upload(CANVAS.format("Cup", "50.00", ""))
    assert (page.download()[2][4], page["export"].warnings) == ("50.00", [])


def test_grades_that_will_be_overwritten_are_listed_above_the_button(upload):
    page = upload(CANVAS.format("Homework", "20.00", "11.25"))
    assert page["seal"] is None
    assert "11.25" in page.answer(column=4).above_the_button


def test_extra_credit_is_filled_with_a_warning(upload):
    page = upload(CANVAS.format("Cup", "0.00", ""))
    assert [row[4] for row in page.download()[1:]] == ["0.00", "18.00"]
    assert page.answer(most=3).download()[2][4] == "3.00"
    assert "extra credit" in page.above_the_button
    page = upload(CANVAS.format("Cup", "10.00", "")).answer(most=12)
    assert (page.download()[2][4], "extra credit" in page.above_the_button) == ("12.00", True)
    assert upload(WORKSHEET.format("")).answer(most=20)["export"].filled == []


@pytest.mark.parametrize(
    "export", [MOODLE.format("3", "{}"), SAKAI.format(100, "{}"), WORKSHEET.format("{}")]
)
def test_a_teachers_comment_is_kept_unless_replacing_is_chosen(upload, export):
    comment = "- Report: 8 of 10.\n- Ask a@uni.example\n- or b@uni.example " + "now " * 100 + "!"
    page = upload(export.format(f'"{comment}"')).answer(feedback="add")
    header, row = page.download()
    assert comment in row[-1]
    assert calculate_grades(Grading.objects.get())[0].reason in row[-1]
    assert not row[-1].startswith("'")
    assert upload(export.format(f'"{row[-1]}"')).answer(feedback="add").download()[1][-1] == row[-1]
    assert page.answer(feedback="none").download()[0] == header[:-1]
    assert "Report" not in page.answer(feedback="replace").download()[1][-1]
    assert "1 existing comment will be replaced" in page.above_the_button


def test_comments_that_cannot_be_read_are_not_overwritten(upload):
    page = upload("Email address,Cup (Real)\nbob@uni.example,3\n").answer()
    assert page.download()[0] == ["Email address", "Cup (Real)"]
    data = io.BytesIO()
    with Workbook(data) as book:
        sheet = book.add_worksheet()
        for at, row in enumerate(
            csv.reader(io.StringIO(MOODLE.format("-", "long " * MAX_CELL_LENGTH)))
        ):
            sheet.write_row(at, 0, row)
    assert upload(data.getvalue()).answer().download()[0] == ["Email address", "Cup (Real)"]


def feedback_of(page, **answers):
    return page.answer(**answers).download()[1][-1]


@pytest.mark.parametrize(
    "export", [MOODLE.format("3", "{}"), SAKAI.format(100, "{}"), WORKSHEET.format("{}")]
)
def test_a_withdrawn_accusation_disappears_with_the_next_export(upload, export):
    entries = Entry.objects.filter(participants__user__username="bob")
    entries.update(state="disqualified", reason="Copied <all> the code")
    first = feedback_of(upload(export.format("")))
    assert "Copied" in first
    entries.update(state="active", reason="")
    assert feedback_of(upload(export.format(f'"{first}"'))) == feedback_of(
        upload(export.format(""))
    )
    page = upload(export.format(f'"{first} See me"'))
    assert feedback_of(page, feedback="add").startswith(f"See me\n{FIRST_LINE}")
    assert any("outdated" in one for one in page.answer(feedback="none")["export"].warnings)


def test_a_logged_accusation_disappears_from_an_unmarked_explanation(upload, grading):
    sentence = "Owls was disqualified: Copied the code."
    AuditEvent.objects.create(
        tournament=grading.tournament, action="disqualified", sentence=sentence
    )
    page = upload(WORKSHEET.format("The team was disqualified. Copied the code. See me."))
    assert feedback_of(page, feedback="add").startswith(f"See me.\n{FIRST_LINE}")


@pytest.mark.parametrize(
    ("export", "comment"),
    [(MOODLE.format("3", "{}"), "a &lt;b &amp; c&gt; d"), (WORKSHEET.format("{}"), "a <b & c> d")],
)
def test_moodle_gets_feedback_as_html_and_by_default_only_without_comments(upload, export, comment):
    page = upload(export.format(comment)).answer()
    assert "feedback" not in page.download()[0][-1].lower()
    assert page["export"].feedback_obstacle
    assert feedback_of(page, feedback="add").startswith("a &lt;b &amp; c&gt; d\n")


def test_other_platforms_get_feedback_as_plain_text(upload):
    assert feedback_of(upload(SAKAI.format(100, "a <b &amp; c"))).startswith("a <b &amp; c\n")


def test_the_instructions_give_each_column_its_own_target_in_moodle(upload):
    page = upload(MOODLE.format("-", "")).answer()
    for target in ("to “Email address”", "“Cup (Real)” to “Cup”", "to “Feedback for Cup”"):
        assert target in page.response.text
    assert "Feedback for" not in page.answer(feedback="none").response.text


def test_a_scheme_takes_a_decimal_comma_and_shows_its_total(grading, client_of, ada):
    client, url = client_of(ada), f"/gradings/{grading.pk}/edit/"
    form = editor_inputs(parts_of(participation=1, rank=1, points=1))
    form |= {"part_0_marks": "25.000", "part_1_marks": "12,5", "part_2_marks": "0,5"}
    save_marks(
        client, url, {"name": "Cup", "source": f"tournament-{grading.tournament_id}", **form}
    )
    assert Grading.objects.get().most == 38
    assert "out of 38<" in client.get(url).text
