"""Tests of changing a course's game, and of its effects on tournaments and baselines."""

from __future__ import annotations

from datetime import time, timedelta

import pytest
from django.forms.models import model_to_dict
from django.utils import timezone

from pacman_engine.job.documents import library_in
from pacman_engine.teams.earlier_teams import earlier_teams
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import builtin_team
from tests.tournament.factories import make_teams, make_tournament
from tests.tournament.web.layouts.sample_layout import make_layout
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.series.services import create_series, drafts_with_overrides
from tournament.classroom.teams import baselines
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import Course
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.libraries import has_library
from tournament.domain.games.selectors import check_layouts, game_of
from tournament.domain.layouts import services as layouts
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.games import change_game
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start import (
    request_auto_start,
    start_ready_tournaments,
    start_tournament,
)

pytestmark = pytest.mark.django_db
FIRST_LIBRARY, SECOND_LIBRARY = (Library({"plans.py": b"DEPTH = %d\n" % n}) for n in (1, 2))


def draft(course, name, **fields):
    return create_tournament(course=course, name=name, actor=None, **fields)


def game_in(tournament):
    row = Tournament.objects.get(pk=tournament.pk)
    return row.rules, row.length, row.limits["move"], row.layouts


def test_a_new_tournament_gets_the_game(course, ada):
    change_game(
        course,
        ada,
        rules="Classic, sight=all, distances=none",
        length=600,
        limits={"move": 5},
        layouts=["meadow"],
    )
    assert game_in(draft(course, "Usual")) == ("full-sight", 600, 5, ["meadow"])
    assert game_in(draft(course, "Own", length=8, limits={"total": 9}))[1:3] == (8, 5)


@pytest.mark.database
def test_each_setting_follows_unless_it_differed_or_the_tournament_has_started(course, ada):
    usual, own = draft(course, "Usual"), draft(course, "Own", length=300, layouts=["harbour"])
    kept = [make_tournament(state, state=state) for state in ("starting", "running", "finished")]
    before = [model_to_dict(one) for one in kept]
    pattern = vars(GameFields.of(game_of(course)))
    day = timezone.localdate() + timedelta(days=3)
    series = create_series(
        course=course, name="League", at=time(9), also=[str(day)], pattern=pattern
    )

    change = change_game(
        course, ada, rules="legacy", length=3000, limits={"move": 5}, layouts=["meadow"]
    )

    assert game_in(usual) == game_in(series.nights.get()) == ("legacy", 3000, 5, ["meadow"])
    assert game_in(own) == ("legacy", 300, 5, ["harbour"])
    assert [model_to_dict(Tournament.objects.get(pk=one.pk)) for one in kept] == before
    series.refresh_from_db()
    assert (series.pattern["rules"], drafts_with_overrides(series)) == ("legacy", [])
    assert change.followed[:3] == ["League", "Usual", "Own"]
    assert change.differing == {"Own": ["match length", "layouts"]}
    assert change.running == ["starting", "running"]
    assert course.events.filter(sentence__contains="from “Modern” to “Legacy”").exists()
    assert not change_game(
        course, ada, rules="legacy", length=3000, limits={"move": 5}, layouts=["meadow"]
    ).is_changed


def test_a_draft_s_warning_threshold_never_follows_above_its_move_limit(course):
    own = draft(course, "Own", limits={"move": 1.5})
    change_game(course, None, limits={"move": 9, "warning": 4, "startup": 5})
    own.refresh_from_db()
    assert [own.limits[name] for name in ("move", "warning", "startup")] == [1.5, 1, 5]


@pytest.mark.usefixtures("runtime_image")
def test_a_tournament_keeps_the_library_that_the_course_had_when_it_was_started(course):
    make_teams(2)
    Team.objects.update(plays_without_members=True)
    manual = draft(course, "Manual", layouts=["meadow"])
    deadline = timezone.now() - timedelta(hours=1)
    Agent.objects.update(uploaded_at=deadline - timedelta(hours=1))
    waiting = draft(course, "Waiting", submissions_close_at=deadline, starts_itself=True)
    change_game(course, None, library=FIRST_LIBRARY)
    start_tournament(tournament=manual, actor=None)
    request_auto_start(waiting)
    change_game(course, None, library=SECOND_LIBRARY)
    start_ready_tournaments()
    for tournament in (manual, waiting):
        assert library_in(tournament.jobs.get().spec) == FIRST_LIBRARY.sha256
    assert {one["layout_name"] for one in manual.jobs.get().spec["matches"]} == {"meadow"}


def test_an_archived_course_keeps_its_game(course, ada):
    Course.objects.update(archived_at=timezone.now())
    with pytest.raises(Refusal, match="archived"):
        change_game(course, ada, library=FIRST_LIBRARY)


def test_a_layout_of_the_game_is_neither_deleted_nor_retired(course):
    assert check_layouts(game_of(course)) == []
    layout = make_layout("Yard")
    assert check_layouts(game_of(course))[0].name == "Yard"
    change_game(course, None, layouts=["Yard"])
    for action in (layouts.remove, layouts.retire):
        with pytest.raises(layouts.InUse, match="the course's game uses it"):
            action(layout)
    with pytest.raises(Refusal, match="no longer exists"):
        change_game(course, None, layouts=["Gone"])


def test_the_next_course_inherits_the_game(course, ada):
    make_layout("Yard")
    change_game(course, ada, rules="legacy", layouts=["Yard"], library=FIRST_LIBRARY)
    later = create_course(name="Next", owner=ada, follows=course)
    assert game_of(later).document() == game_of(course).document()
    assert game_of(later).layouts == ["Yard"]
    assert has_library(later, FIRST_LIBRARY.sha256)


@pytest.mark.database
def test_old_built_in_baselines_are_updated_once_food_scores_when_eaten(course, ada):
    for name, archive in (("Old", earlier_teams("greedy")[0]), ("New", builtin_team("greedy"))):
        baselines.add(course=course, name=name, archive=archive, filename="greedy")
    assert change_game(course, ada, rules="full-sight").baselines == []
    assert change_game(course, ada, rules="legacy").baselines == ["Old"]
    assert Agent.objects.get(version=2).sha256 == builtin_team("greedy").sha256
