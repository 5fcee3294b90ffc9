"""Tests for the times that a download states, and for the deadlines that follow from them."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
from django.utils import timezone

from tests.tournament.factories import make_tournament
from tests.tournament.queries import playing_agents
from tournament.domain.agents.models import Agent

from .import_helpers import Review, code, gradescope, zipped

pytestmark = pytest.mark.django_db
DEADLINE = datetime(2021, 3, 5, 20, tzinfo=UTC)


def blackboard(**times):
    return zipped({f"Cup_{k}_attempt_{at}_myTeam.py": code(k) for k, at in times.items()})


@pytest.mark.parametrize(
    ("download", "shown", "hour"),
    [
        (blackboard(owls="2021-03-04-09-00-00"), "09:00", 8),
        (zipped({"61-22 - Ada - Mar 4, 2021 900 AM/myTeam.py": code(1)}), "09:00", 8),
        (zipped({"owls_2021-03-04T09_00_00.py": code(1)}), "09:00", 8),
        (zipped({"owls_2021-03-04T09_00_00-0500.py": code(1)}), "15:00", 14),
        (gradescope(("Ada", "", "a@uni.example"), at="2021-03-04 09:00:00"), "10:00", 9),
    ],
    ids=["Blackboard", "Brightspace", "file", "file with offset", "Gradescope"],
)
def test_the_stated_time_is_shown_and_stored(staff, course, download, shown, hour):
    course.time_zone = "Europe/Berlin"
    course.save()
    review = Review(staff, download)
    assert f"4 Mar 2021, {shown}" in review.page.text
    review.confirm()
    assert Agent.objects.get().uploaded_at == datetime(2021, 3, 4, hour, tzinfo=UTC)


def test_a_submission_is_never_dated_in_the_future(staff):
    Review(staff, blackboard(owls="2099-03-04-09-00-00")).confirm()
    assert Agent.objects.get().uploaded_at <= timezone.now()


def test_submissions_from_before_the_deadline_count_without_a_question(staff):
    cup = make_tournament(submissions_close_at=DEADLINE)
    Review(staff, blackboard(owls="2021-03-04-09-00-00", bo="2021-03-05-20-00-59")).confirm()
    Agent.objects.update(state="ready")
    assert len(playing_agents(cup)) == 2


@pytest.mark.parametrize(("answer", "teams"), [("late", {"bo"}), ("count", {"owls", "bo"})])
def test_a_submission_from_after_the_deadline_counts_only_on_request(staff, answer, teams):
    cup = make_tournament(submissions_close_at=DEADLINE)
    review = Review(staff, blackboard(owls="2021-03-11-18-00-00", bo="2021-03-04-09-00-00"))
    assert "11 Mar 2021" in review.plan.unanswered[0].text
    review.answer(answer).confirm()
    Agent.objects.update(state="ready")
    assert {agent.team.known_as for agent in playing_agents(cup)} == teams
    assert Agent.objects.get(team__private_name="bo").uploaded_at.day == 4
    assert cup.events.exists() == (answer == "count")
