"""Tests of the conditions of a check, and of the failures that bar a submission."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from pacman_engine.teams.limits import TimeLimits
from tests.tournament.factories import make_teams, make_tournament
from tests.tournament.pipeline.submissions.test_rechecks import FAULT, LIBRARY
from tournament.core import native_packages
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import Course
from tournament.domain.games.models import Recheck
from tournament.domain.tournaments.conditions import (
    Conditions,
    is_barred,
    name_for_students,
    open_tournaments,
)
from tournament.domain.tournaments.models import Entry
from tournament.pipeline.games import change_game

pytestmark = [pytest.mark.django_db, pytest.mark.database, pytest.mark.usefixtures("runtime_image")]


def test_conditions_are_read_from_a_game_with_its_defaults():
    usual = Conditions.of("wasm", {})
    assert usual == ("wasm", "modern", TimeLimits().document(), "")
    own = Conditions.of("wasm", {"rules": "classic", "limits": {"move": 2}, "library": "ab"})
    assert (own.rules, own.limits["move"], own.library) == ("classic", 2, "ab")


def test_only_native_conditions_change_with_the_installed_packages(monkeypatch):
    conditions = [Conditions.of(backend, {}) for backend in ("wasm", "native")]
    before = [one.setup for one in conditions]
    monkeypatch.setattr(native_packages, "folder_digest", lambda: "other")
    assert [one.setup == old for one, old in zip(conditions, before, strict=True)] == [True, False]


def test_uploads_are_checked_for_each_tournament_that_they_can_enter(course):
    late = timezone.now() + timedelta(days=1)
    expected = [
        make_tournament("Late", state="finished", late_until=late),
        make_tournament("Draft"),
        make_tournament("Starting", state="starting"),
    ]
    make_tournament("Running", state="running")
    make_tournament("From run", incremental=True)
    make_tournament("Elsewhere", course=Course.objects.create(name="Other", slug="other"))
    assert list(open_tournaments(course.pk)) == expected
    assert [name_for_students(one) == one.name for one in expected[:2]] == [True, False]


@pytest.mark.parametrize(
    ("state", "failure", "expected"),
    [
        ("draft", {}, True),
        ("draft", {"is_from_upload": False}, False),
        ("draft", {"library": "ab"}, False),
        ("draft", {"setup": "other"}, False),
        ("draft", {"fault": None}, False),
        ("starting", {"library": "ab"}, True),
        ("starting", {"library": "ab", "is_from_upload": False}, False),
        ("starting", {}, False),
        ("running", {"library": "ab", "is_from_upload": False}, True),
        ("running", {}, False),
    ],
)
def test_which_failures_bar_a_submission(course, state, failure, expected):
    """The course has no library, unlike the tournament once its start was requested."""
    run, _ = make_tournament(state=state, library="ab"), make_teams(2)
    agent, setup = Agent.objects.first(), Conditions.of("wasm", {}).setup
    fields = {"setup": setup, "fault": FAULT, "is_from_upload": True} | failure
    Recheck.objects.create(agent=agent, **fields)
    other = make_tournament("Other", state="running")
    Entry.objects.create(tournament=other, team=agent.team, agent=agent, number=1)
    assert list(Agent.objects.filter(is_barred(run))) == [agent] * expected
    if state == "running":
        Entry.objects.update(tournament=run)
        assert not Agent.objects.filter(is_barred(run)).exists()


def test_a_draft_bars_what_failed_with_the_library_of_its_own_course(course, ada):
    change_game(course, ada, library=LIBRARY)
    agent, setup = make_teams(1)[0].agents.get(), Conditions.of("wasm", {}).setup
    fields = {"setup": setup, "fault": FAULT, "is_from_upload": True}
    Recheck.objects.create(agent=agent, library=LIBRARY.sha256, **fields)
    other = Course.objects.create(name="Other", slug="other")
    drafts = make_tournament(), make_tournament("Elsewhere", course=other)
    assert [Agent.objects.filter(is_barred(one)).exists() for one in drafts] == [True, False]
