"""Tests for calculating, publishing and exporting grades."""

import re

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import editor_inputs, preview, save_marks
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.classroom.rosters.import_helpers import import_roster, roster_entry
from tests.tournament.factories import make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import (
    DAY,
    FORM,
    make_baselines,
    notifications_of,
    play_to_completion,
)
from tournament.classroom.courses.members import claim_roster_entry
from tournament.classroom.grades import calculated
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.models import Grading
from tournament.domain.agents.models import Membership
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.pipeline import controls, entry_controls, job_controls


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
@built_once
def grading(rivals, staff, vic):
    others, (baseline,) = make_teams(1), make_baselines(1)
    cup = started_tournament([*rivals, *others, baseline])
    play_to_completion()
    form = editor_inputs(parts_of(participation=10, baselines_beaten=40, rank=30, points=20))
    form |= {"name": "Agent cup", "source": f"tournament-{cup.pk}", "confidence": 90}
    staff.post("/tournaments/tiny-cup/grades/", form | {"baselines": [baseline.pk]})
    return Grading.objects.get()


def values(grading):
    return {str(one.person): float(one.value) for one in calculate_grades(grading)}


def publish(staff, grading, seen=None):
    current = preview(staff, grading)
    seen = seen or current.digest
    return staff.post(f"/gradings/{grading.pk}/publish/", {"seen": seen}, follow=True).text


def test_grades_are_explained_and_go_to_the_members_who_took_part(grading, eve, vic, rivals):
    Membership.objects.filter(user=eve).update(user=vic)
    assert values(grading) == {"bob": 100, "eve": 78.33}
    assert calculate_grades(grading)[1].reason.splitlines() == [
        "Participation: 10 of 10 marks. The team played with submission v1.",
        "Baselines beaten: 40 of 40 marks. The team beat 1 of 1 baseline with at least 90%"
        " confidence on the layouts played (Baseline 003: 98%).",
        "Rank: 15 of 30 marks. 2nd of 3 lies between 3rd (0 marks) and 1st (30 marks): 15.00.",
        "Tournament points: 13.33 of 20 marks. 6 of 9 points (66.7%) lies between 0% (0 marks) and"
        " 100% (20 marks): 13.33.",
    ]


def test_absent_students_get_no_grade_unless_the_scheme_gives_zero(grading, rivals, staff):
    for team, state in zip(rivals, ("withdrawn", "disqualified"), strict=True):
        entry_controls.remove_entry(entry=team.entries.get(), state=state, reason="", actor=None)
    assert values(grading) == {"eve": 0}
    calculated.refresh(grading)
    assert "2 students did not take part" in staff.get(grading.get_absolute_url()).text
    grading.absent_get_zero = True
    assert values(grading) == {"bob": 0, "eve": 0, "vic": 0}


def test_more_scheduled_tournaments_raise_the_confidence_against_a_baseline(clock, rivals, staff):
    keys = [make_baselines(1)[0].pk]
    staff.post("/tournaments/new/", FORM | {"last_day": "2026-10-28"})
    clock.shift(7 * DAY)
    play_to_completion()
    last = Tournament.objects.latest("night")
    grading = Grading(
        tournament=last, parts=parts_of(baselines_beaten=10, baselines=keys), confidence=97
    )
    assert values(grading)["eve"] == 0
    grading.nights = 5
    assert values(grading)["eve"] == 10


@pytest.mark.database
def test_grade_changes_from_an_annulled_job_are_previewed_before_publication(
    grading, staff, client_of, eve
):
    student = client_of(eve)
    assert "78.33" not in student.get("/my-team/grades/").text
    seen = staff.get(f"/gradings/{grading.pk}/publish/").context["preview"].digest
    assert "2 new or changed" in publish(staff, grading, seen)
    job = grading.tournament.jobs.get(first__number__in=[2, 3], second__number__in=[2, 3])
    job_controls.annul_job(job=job, actor=None, reason="Wrong board")
    calculated.refresh(grading)
    page = staff.get(grading.get_absolute_url()).text
    assert re.search(r"<strong>100.00</strong>((?!</td>).)*released: 78.33", page, re.DOTALL)
    assert "Wrong board" in page
    link = f'href="{grading.get_absolute_url()}publish/"'
    assert link in staff.get("/instructor/").text
    assert "grades have changed" in publish(staff, grading, seen)
    own = student.get("/my-team/grades/").text
    assert ("78.33" in own, "100.00" in own) == (True, False)
    file = f"/gradings/{grading.pk}/grades.csv"
    assert b"Early Birds,100.0,100" in staff.get(file, {"grades": "current"}).getvalue()
    assert b"Early Birds,78.33,100" in staff.get(file, {"grades": "released"}).getvalue()
    assert "1 new or changed" in publish(staff, grading)
    assert notifications_of(eve)[-1] == "Your grade has changed."
    assert link not in staff.get("/instructor/").text


def test_grades_of_a_hidden_or_unfinished_tournament_cannot_be_published(grading, staff):
    controls.set_visibility(tournament=grading.tournament, actor=None, shown_until=HIDDEN)
    assert "not public" in publish(staff, grading)
    assert values(Grading.objects.get())["bob"] == 100
    job_controls.requeue(job=grading.tournament.jobs.first(), actor=None)
    assert "not finished" in publish(staff, grading)
    assert not grading.grades.exists()


def test_a_grade_moves_to_the_roster_entry_that_its_student_claims(grading, staff, bob, client_of):
    import_roster(staff)
    Grading.objects.update(absent_get_zero=True)
    publish(staff, grading)
    claim_roster_entry(entry=roster_entry("zoe"), user=bob)
    assert roster_entry("zoe").grades.get().value == 100


def test_the_downloaded_gradebook_matches_the_preview(grading, staff):
    url = f"/gradings/{grading.pk}/fill/"
    export = b"Email address,Quiz (Real),Cup (Real)\nEVE@uni.example,3,-\nx@uni.example,4,-\n"
    page = staff.post(url, {"file": SimpleUploadedFile("a", export)})
    assert "column" in page.context["form"].errors
    form = page.context["form"].data.dict() | {"column": 2, "most": 10}
    page = staff.post(url, form | {"download": "unseen"})
    for expected in (
        "1 of 2 rows",
        "Nobody in this course",
        "not in your file: <bdi>bob",
        "students have not seen",
    ):
        assert expected in " ".join(page.text.split())
    form |= {"download": page.context["seal"]}
    assert not staff.post(url, form).streaming
    file = staff.post(url, form | {"confirm": page.context["obstacles"][0].key}).getvalue()
    assert file.startswith(b"Email address,Cup (Real),Cup feedback\r\nEVE@uni.example,7.83,")


def test_a_blank_part_of_a_scheme_counts_as_zero(grading, staff):
    form = editor_inputs(parts_of(participation=10, rank=30, points=20))
    form |= {"name": "Agent cup", "source": f"tournament-{grading.tournament_id}"}
    blank = {"part_0_marks": "", "part_1_marks": " ", "part_2_marks": "12,5"}
    save_marks(staff, f"/gradings/{grading.pk}/edit/", form | blank)
    assert Grading.objects.get().most == 12.5
