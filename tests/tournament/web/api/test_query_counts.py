"""Test that no list in the API makes more queries as the course grows."""

from datetime import timedelta

import pytest
from django.db import connection, transaction
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import (
    add_agent,
    enter_teams,
    finish_job,
    make_tournament,
    store_totals,
)
from tests.tournament.simulated_term import make_baselines, update_ratings
from tests.tournament.web.api.clients import api_client
from tests.tournament.web.api.endpoints import readable_urls
from tests.tournament.web.api.operations import find_operation, operations
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.grades import calculated, selectors, services
from tournament.classroom.grades.models import Grading
from tournament.classroom.practice.models import Practice
from tournament.core import cache
from tournament.domain.agents.models import Agent, Check, Team, Trial
from tournament.domain.courses.enrolment import appoint, lock
from tournament.domain.tournaments.models import Extension, Tournament
from tournament.results.ratings import queue

pytestmark = pytest.mark.django_db


@pytest.fixture
def grow(api_samples, course, ada, bobs_team, make_user, make_team):
    """Return a function that adds to every list, and returns samples for the largest lists."""

    def grow(name):
        create_course(name=name, owner=ada, is_private=False)
        make_baselines(1)
        student = make_user(name)
        appoint(course=course, user=student, role="student")
        for team in (make_team(name, student), bobs_team):
            agent = add_agent(team)
            Agent.objects.filter(pk=agent.pk).update(uploaded_by=team.memberships.get().user)
            Check.objects.create(agent=agent, state="done")
            Trial.objects.create(agent=agent, state="done", report=Trial.objects.first().report)
        practice = Practice.objects.first()
        practice.pk, practice.agent = None, agent
        practice.save()
        teams = list(Team.objects.filter(agents__isnull=False).distinct())
        cup = _play_tournament(name, teams)
        enter_teams(make_tournament(f"{name} live", state="running"), teams[:2])
        knockout = make_tournament(f"{name} final", state="running", system="knockout")
        enter_teams(knockout, teams)
        grading = _publish_grades(cup, ada)
        return api_samples | {
            "tournaments/slug": cup.slug,
            "tournaments/slug/bracket": knockout.slug,
            "gradings/pk": grading.pk,
            "series/pk": _add_exceptions(name, teams, grading, student).pk,
            "tournaments/slug/extensions": _plan_tournament(f"{name} next", teams).slug,
        }

    return grow


def _play_tournament(name, teams):
    cup = make_tournament(name, state="running")
    for job in enter_teams(cup, teams):
        finish_job(job, faults=["crash"])
    Tournament.objects.filter(pk=cup.pk).update(state="finished", finished_at=timezone.now())
    store_totals(cup)
    with transaction.atomic():
        queue.enqueue_for_tournament(cup)
    update_ratings()
    return Tournament.objects.get(pk=cup.pk)


def _publish_grades(cup, actor):
    grading = Grading.objects.create(
        tournament=cup, name=cup.name, parts=parts_of(points=10), weight=0
    )
    preview = selectors.preview_of(grading, calculated.refresh(grading))
    services.publish(grading=grading, seen=preview.digest, actor=actor)
    return grading


def _plan_tournament(name, teams):
    """Create a draft with a deadline, and with an extension for each team."""
    deadline = timezone.now() + timedelta(days=1)
    draft = make_tournament(name, submissions_close_at=deadline)
    with transaction.atomic():
        lock(draft.course_id)
        for team in teams:
            until = deadline + timedelta(days=1)
            Extension.objects.create(tournament=draft, team=team, until=until, reason="Illness")
    return draft


@transaction.atomic
def _add_exceptions(name, teams, grading, student):
    """Give extra time and an override to every team, and return a series with that extra time."""
    course, now = lock(grading.course_id), timezone.now()
    series = course.series.create(name=name, at="02:00")
    course.accommodations.create(person=student.enrolments.get(course=course), hours=1)
    for team in teams:
        series.planned_extensions.create(team=team, day=now.date(), until=now, reason="Illness")
        grading.overrides.create(team=team, kind="set", value=1, comment="Oral exam")
    return series


def is_list(operation):
    return "next" in operation.response_schema.get("properties", {})


def measure(clients, samples):
    """Return the numbers of items and of queries in each list, for each client that may read it."""
    found = {}
    for index, url in enumerate(readable_urls(samples)):
        operation, _ = find_operation("get", url)
        for role, client in clients.items() if is_list(operation) else ():
            if client.get(url).status_code == 200:  # this request may store calculated data
                cache.clear_all()
                with CaptureQueriesContext(connection) as queries:
                    items = client.get(url).json()["items"]
                found[operation.name, index, role] = len(items), len(queries)
    return found


def test_every_list_is_paginated():
    arrays = [one.name for one in operations().values() if "items" in one.response_schema]
    assert arrays == []
    for operation in filter(is_list, operations().values()):
        assert {"limit", "offset"} <= {one["name"] for one in operation.details["parameters"]}


def test_no_list_makes_more_queries_as_it_grows(grow, ada, bob):
    clients = {"anonymous": Client(), "student": api_client(bob), "instructor": api_client(ada)}
    small = measure(clients, grow("one"))
    grow("two")
    large = measure(clients, grow("three"))
    grown = {key[0] for key in small if large[key][0] > small[key][0] > 0}
    assert grown == {one.name for one in operations().values() if is_list(one)}
    changed = {key: (small[key], large[key]) for key in small if large[key][1] != small[key][1]}
    assert changed == {}
