"""Tests for what a submission during an extension costs, whom it grades and who learns of it."""

import csv
import io
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from django.test import Client

from pacman_engine.cli.site.check import result_lines
from tests.tournament.built_once import built_once
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import SHA, add_agent
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import DAY, HOUR, play_quickly, play_to_completion
from tests.tournament.web.api.clients import token_for
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.models import Grading
from tournament.domain.agents.models import Check, Membership
from tournament.domain.tournaments.deadline_rule import started_days
from tournament.pipeline.planning.extensions import extend

NEW_CODE = "cd" * 32


@pytest.fixture
@built_once
def cup(clock, rivals, ada):
    """A finished tournament in which bob's team has three more days, at 10 marks each."""
    clock.shift(HOUR)
    cup = started_tournament(rivals)
    play_to_completion(play_quickly)
    until = cup.started_at + 3 * DAY
    extend(tournament=cup, team=rivals[0], until=until, reason="-", actor=ada, is_penalised=True)
    Grading.objects.create(
        tournament=cup,
        parts=parts_of(participation=100),
        late_penalty=10,
        is_shown_to_students=True,
    )
    return cup


@pytest.fixture
def submit(clock, rivals):
    def upload(code, after):
        clock.shift(after)
        agent = add_agent(rivals[0], sha256=code)
        Check.objects.create(agent=agent, state="done")
        return agent

    return upload


def end_extension(clock):
    """Return the grades by username."""
    clock.shift(4 * DAY)
    play_to_completion(play_quickly)
    return {str(one.person): one.value for one in calculate_grades(Grading.objects.get())}


def test_the_on_time_code_costs_nothing_and_is_not_played_again(cup, submit, clock):
    jobs = list(cup.jobs.values())
    submit(SHA, after=2 * DAY)
    assert end_extension(clock)["bob"] == 100
    assert list(cup.jobs.values()) == jobs


def test_the_first_upload_of_late_code_counts(cup, submit, clock):
    submit(NEW_CODE, after=HOUR)
    submit(NEW_CODE, after=2 * DAY)
    assert end_extension(clock)["bob"] == 90


@pytest.mark.parametrize(
    ("due", "moment", "days"),
    [
        ("2027-11-06T20:00-04:00", "2027-11-07T19:30-05:00", 1),
        ("2027-11-06T20:00-04:00", "2027-11-07T20:01-05:00", 2),
        ("2027-11-06T01:30-04:00", "2027-11-07T01:15-05:00", 1),  # the repeated hour
        ("2027-03-13T20:00-05:00", "2027-03-14T20:30-04:00", 2),
        ("2027-03-13T02:30-05:00", "2027-03-14T03:15-04:00", 1),  # 02:30 is skipped
        ("2027-06-01T20:00-04:00", "2027-06-01T20:00-04:00", 0),
    ],
)
def test_late_days_follow_the_clock_of_the_course(due, moment, days):
    times = map(datetime.fromisoformat, (due, moment))
    assert started_days(*times, ZoneInfo("America/New_York")) == days


def test_a_student_who_joins_during_the_extension_is_graded(cup, submit, clock, rivals, vic):
    submit(NEW_CODE, after=HOUR)
    Membership.objects.create(team=rivals[0], user=vic)
    assert end_extension(clock) == {"bob": 90, "vic": 90, "eve": 100}


@pytest.mark.parametrize("code", [SHA, NEW_CODE])
def test_the_penalty_is_named_wherever_the_submission_is_shown(cup, submit, bob, client_of, code):
    agent, is_late = submit(code, after=DAY + HOUR), code == NEW_CODE
    api = Client(HTTP_AUTHORIZATION=f"Bearer {token_for(bob)}")
    submission = api.get(f"/api/v1/submissions/{agent.pk}").json()
    assert [one["days"] for one in submission["late_penalties"]] == [2] * is_late
    check = {"steps": [], "warnings": [], "error": None, "trial": None}
    printed = " ".join(result_lines(submission, check, [], {}, ["myteam"]))
    assert ("in time" in printed) != is_late
    pages = [client_of(bob).get(url).text for url in ("/my-team/status/", agent.get_absolute_url())]
    assert [("2 days late" in text and "20 marks" in text) for text in (printed, *pages)] == [
        is_late
    ] * 3


def test_the_team_learns_the_cap_of_the_penalty(cup, submit, bob, client_of):
    Grading.objects.update(late_penalty_cap=15)
    page = client_of(bob).get(submit(NEW_CODE, after=DAY + HOUR).get_absolute_url()).text
    assert "costs 15 marks" in page


def test_the_rate_is_shown_even_if_the_marks_are_not(cup, submit, bob, client_of):
    Grading.objects.update(is_shown_to_students=False)
    page = client_of(bob).get(submit(NEW_CODE, after=timedelta(hours=1)).get_absolute_url()).text
    assert ("1 day late" in page, "10 marks" in page) == (True, True)


def test_only_the_staff_and_the_team_learn_why_a_pairing_was_added(
    cup, submit, clock, ada, bob, eve, client_of
):
    submit(NEW_CODE, after=HOUR)
    end_extension(clock)
    replaced, added = cup.jobs.order_by("pk")
    for user in (ada, bob, eve):
        client = client_of(user)
        assert ("late submission" in client.get(added.get_absolute_url()).text) == (user != eve)
        assert ("replaced" in client.get(replaced.get_absolute_url()).text) == (user != eve)
        text = client.get(f"/tournaments/{cup.slug}/jobs.csv").getvalue().decode("utf-8-sig")
        old, new = csv.DictReader(io.StringIO(text))
        assert old["first_replaced"] + old["second_replaced"] == ("1" if user == ada else "")
        assert (new["one_sided"], new["counts_for_second"]) == ("True", "False")
