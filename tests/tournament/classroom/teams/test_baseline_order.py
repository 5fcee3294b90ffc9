"""Tests of the baselines' order of strength, from which marks are suggested."""

from importlib import import_module

import pytest
from django.apps import apps
from django.db import transaction

from pacman_engine.teams.earlier_teams import earlier_teams
from pacman_engine.teams.upload.archive import builtin_team
from tests.tournament.factories import add_agent
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.grades.models import Grading
from tournament.classroom.teams import baselines
from tournament.domain.agents.models import Agent, Team
from tournament.web.grades.marks_form import MarksForm

pytestmark = pytest.mark.database


def by_suggested_marks(course):
    form = MarksForm(None, grading=Grading(course=course))
    names = form.baseline_names
    marks = {key: int(form.initial[f"threshold_{key}"]) for key in names}
    return [names[key] for key in sorted(names, key=marks.get)]


def test_the_order_can_be_changed_and_is_copied(course, ada, client_of):
    baselines.add(course=course, name="Boss", archive=builtin_team("homebound"), filename="a")
    baselines.add_ladder(course=course)
    assert by_suggested_marks(course) == ["Wanderer", "Baseline", "Boss", "Tactician"]
    staff = client_of(ada)
    for slug, stronger in (("boss", "1"), ("boss", "1"), ("wanderer", "")):
        staff.post(f"/teams/{slug}/strength/", {"stronger": stronger})
    expected = ["Wanderer", "Baseline", "Tactician", "Boss"]
    lines = staff.get("/instructor/course/").context["lines"]
    assert [line.team.name for line in lines] == by_suggested_marks(course) == expected
    Agent.objects.update(state="ready")
    assert by_suggested_marks(create_course(name="Next", owner=ada, follows=course)) == expected


def test_the_upgrade_repairs_an_alphabetical_copy(course, ada):
    later = create_course(name="Next", owner=ada)
    codes = {
        "Tactician": earlier_teams("tactician")[-1].sha256,
        "Wanderer": builtin_team("wanderer").sha256,
    }
    codes |= {"Rookie": "1" * 64, "Boss": "2" * 64}
    for own, names in ((course, list(codes)), (later, sorted(codes))):
        for name in names:
            team = Team.objects.create(
                course=own, name=name, slug=f"{own.pk}-{name}", is_baseline=True
            )
            Agent.objects.filter(pk=add_agent(team).pk).update(
                sha256=codes[name], filename="agent.zip"
            )
    migration = import_module("tournament.domain.agents.migrations.0018_order_baselines")
    with transaction.atomic():
        migration.order_baselines(apps, None)
    for own in (course, later):
        assert by_suggested_marks(own) == ["Wanderer", "Tactician", "Rookie", "Boss"]
