"""Fixtures shared by the tests of the Django site."""

from __future__ import annotations

import json
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest
from django.db import connection, connections, transaction
from django.test import Client

from tests.tournament.core.database.lock_order_checker import lock_order_violations
from tests.tournament.factories import (
    add_agent,
    enter_teams,
    finish_job,
    make_teams,
    make_tournament,
)
from tests.tournament.simulated_term import utc
from tournament.classroom.courses.lifecycle import create_course
from tournament.core.files import store
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Check, Team
from tournament.domain.courses.enrolment import appoint, lock
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.permissions import Audience
from tournament.domain.tournaments.states import TournamentState

DATABASE = {"db", "transactional_db", "database_file"}


@pytest.fixture(autouse=True)
def _locks_in_order(request, monkeypatch):
    """Fail the test if a transaction locks rows out of the order defined in `database.locks`."""
    uses_database = request.node.get_closest_marker("django_db") or DATABASE & set(
        request.fixturenames
    )
    if not uses_database:
        yield
        return
    request.getfixturevalue("db")
    with lock_order_violations(monkeypatch) as violations:
        yield
    assert not violations, "tournament/core/database/locks.py has the order"


@pytest.fixture
def database_file(transactional_db: None, tmp_path: Any) -> Iterator[None]:
    """Provide a database that several threads can share.

    An in-memory SQLite database cannot wait for locks, so it is copied to a file.
    """
    if connection.vendor != "sqlite":
        yield
        return
    path = tmp_path / "threads.sqlite3"
    with closing(sqlite3.connect(path)) as target:
        connection.connection.backup(target)
    memory, name = connections["default"], connections.databases["default"]["NAME"]
    connections.databases["default"]["NAME"] = str(path)
    connections["default"] = connections.create_connection("default")
    yield
    connections["default"].close()
    connections.databases["default"]["NAME"] = name
    connections["default"] = memory


@pytest.fixture
def light_isolation(light_isolation: None, settings: Any) -> None:
    """Also change the site's setting, which was read before the variable was set."""
    settings.ALLOW_LIGHT_ISOLATION = True


@pytest.fixture
def course(db: None) -> Course:
    """Return the default course, which every site has."""
    return Course.objects.get(pk=FIRST)


@pytest.fixture
def ida(make_user: Any) -> User:
    """Return the owner of the `robotics` course, who is not enrolled in the default course."""
    user = make_user("ida")
    with transaction.atomic():
        lock(FIRST).enrolments.filter(user=user).delete()
    return user


@pytest.fixture
def robotics(ida: User) -> Course:
    """Create a second open course. Users created afterwards are enrolled in neither course."""
    return create_course(name="Robotics", owner=ida, anyone_joins=True, is_private=False)


@pytest.fixture
def people(
    ada: User, bob: User, eve: User, make_user: Any, client_of: Any
) -> dict[Audience, Client]:
    """Return a test client for each user role in the URL permission tests. The team
    member is bob.
    """
    tom, oda = make_user("tom"), make_user("oda")
    appoint(course=FIRST, user=tom, role="assistant")
    appoint(course=FIRST, user=oda, role="owner")
    return dict(zip(Audience, (Client(), *map(client_of, (eve, bob, tom, ada, oda))), strict=True))


@pytest.fixture
def clock(time_machine: Any) -> Any:
    """Freeze time two days before daylight saving time ends in Europe."""
    time_machine.move_to(utc("2026-10-23 12:00"), tick=False)
    return time_machine


@pytest.fixture
def rivals(bobs_team: Team, eves_team: Team, runtime_image: Any) -> list[Team]:
    """Return bob's and eve's teams, each with a checked submission that is ready to play."""
    for team in (bobs_team, eves_team):
        Check.objects.create(agent=add_agent(team), state="done")
    return [bobs_team, eves_team]


@pytest.fixture
def tournament(bobs_team, eves_team):
    tournament = make_tournament(state=TournamentState.RUNNING)
    for team in (bobs_team, eves_team):
        add_agent(team)
    enter_teams(tournament, [bobs_team, eves_team, *make_teams(2)])
    return tournament


@pytest.fixture
def job(tournament, bobs_team, eves_team):
    """Return a finished job between bob's and eve's teams, with debug logs for both teams."""
    teams = {bobs_team, eves_team}
    job = next(j for j in tournament.jobs.all() if {j.first.team, j.second.team} == teams)
    finish_job(job, faults=["crash"])
    for side in ("first", "second"):
        output = f"secret of {getattr(job, side).team.name} <script>alert(1)</script>"
        log = {"stdout": output, "stderr": "", "truncated": False, "fault": None, "warnings": []}
        setattr(job, f"{side}_logs", store.put(json.dumps([log] * 3).encode()))
    job.save()
    return job
