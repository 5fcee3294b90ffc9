"""Tests for correcting who took part for a team."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from tests.tournament.factories import add_agent
from tests.tournament.page_forms import Page
from tests.tournament.simulated_term import DAY, FORM, play_quickly, play_to_completion
from tournament.classroom.people import participants
from tournament.core.errors import Refusal
from tournament.domain.tournaments.models import Participant, Tournament


def url_of(tournament, team):
    entry = tournament.entries.get(team=team)
    return f"/tournaments/{tournament.slug}/entries/{entry.number}/participants/"


def correct_on_page(staff, user, **form):
    answer = staff.post(f"/people/{user.enrolments.get().pk}/participation/", form, follow=True)
    is_asked = 'name="effect"' in answer.text
    return Page(answer).press("^Correct$").response if is_asked else answer


def stored_grades(grading):
    return {str(one.person): one.value for one in grading.calculated.all()}


def teams_of(user):
    rows = user.participations.order_by("entry__tournament__night")
    return [one.team for one in rows]


@pytest.mark.database
def test_calculated_grades_follow_added_moved_and_removed_participants(
    grading, staff, bobs_team, eves_team, ada, bob, eve, vic, finish_work
):
    url = url_of(grading.tournament, bobs_team)
    assert staff.get(url).url.endswith("/tournaments/tiny-cup/teams/")
    staff.post(url, {"add": vic.enrolments.get().pk})
    staff.post(url, {"add": eve.enrolments.get().pk, "remove": [bob.pk]})
    finish_work()
    assert stored_grades(grading) == {"bob": 0, "eve": 100, "vic": 100}
    assert (eve.teams.get(), vic.teams.count()) == (eves_team, 0)
    log = grading.tournament.events.filter(action="participants", actor=ada).order_by("pk")
    for name, event in zip(("vic", "bob", "eve"), log, strict=True):
        assert name in event.sentence


def test_later_runs_are_corrected_on_request_unless_the_student_was_in_a_third_team(
    clock, rivals, staff, make_team, eve, vic
):
    (owls, birds), third = rivals, make_team("Larks", vic)
    add_agent(third)
    staff.post("/tournaments/new/", FORM | {"last_day": "2026-10-27"})
    clock.shift(5 * DAY)
    play_to_completion(play_quickly)
    runs, person = list(Tournament.objects.order_by("night")), eve.enrolments.get()
    staff.post(url_of(runs[2], third), {"add": person.pk})
    assert teams_of(eve) == [birds, birds, third, birds]
    page = staff.post(url_of(runs[1], owls), {"add": person.pk, "in_later_runs": "on"}, follow=True)
    assert teams_of(eve) == [birds, owls, third, owls]
    assert runs[2].name in page.text
    staff.post(url_of(runs[1], owls), {"remove": [eve.pk], "in_later_runs": "on"})
    assert teams_of(eve) == [birds, third]
    page = correct_on_page(staff, eve, tournament=runs[0].pk, team=owls.pk, in_later_runs="on")
    shown = [(one.first.team_name, one.runs) for one in page.context["stretches"]]
    assert shown == [(owls.name, 2), (third.name, 1), (owls.name, 1)]


def test_only_students_of_the_course_can_be_added(grading, staff, bobs_team, ada, robotics, ida):
    entry = grading.tournament.entries.get(team=bobs_team)
    for person in (ada.enrolments.get(), ida.enrolments.get()):
        page = staff.post(url_of(grading.tournament, bobs_team), {"add": person.pk}, follow=True)
        assert "Only a student of this course can be added." in page.text
        with pytest.raises(Refusal):
            participants.correct(entry=entry, add=person, actor=ada)
    assert Participant.objects.count() == 2


def test_a_students_page_moves_removes_and_adds_them(grading, staff, bobs_team, eves_team, eve):
    for team, expected in ((bobs_team.pk, [bobs_team]), ("none", []), (eves_team.pk, [eves_team])):
        page = correct_on_page(staff, eve, tournament=grading.tournament_id, team=team)
        assert teams_of(eve) == expected
        assert [one.first.team_name for one in page.context["stretches"]] == [
            expected[0].name if expected else ""
        ]


def test_a_students_page_explains_why_a_withdrawn_team_has_no_grade(grading, staff, eve, eves_team):
    grading.tournament.entries.filter(team=eves_team).update(state="withdrawn")
    assert "team earns no marks." in staff.get(eve.enrolments.get().get_absolute_url()).text


def test_a_correction_that_cannot_apply_says_why(grading, staff, make_team, eve, eves_team, vic):
    cup, late = grading.tournament_id, make_team("Latecomers")
    for user, form, reason in (
        (eve, {"tournament": cup, "team": late.pk}, "Latecomers did not play"),
        (eve, {"tournament": cup}, "Choose a team, or"),
        (eve, {"tournament": 0, "team": "none"}, "Choose a tournament that has started"),
        (vic, {"tournament": cup, "team": "none"}, "vic did not take part"),
    ):
        assert reason in correct_on_page(staff, user, **form).text
    assert teams_of(eve) == [eves_team]


def test_the_number_of_queries_does_not_grow_with_the_class(grading, staff, bob, make_user):
    url = bob.enrolments.get().get_absolute_url()

    def queries():
        with CaptureQueriesContext(connection) as captured:
            staff.get(url)
        return len(captured)

    before = queries()
    for number in range(3):
        make_user(f"student{number}")
    assert queries() <= before
