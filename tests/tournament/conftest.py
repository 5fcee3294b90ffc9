from __future__ import annotations

import json
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest
from django.db import connection, connections, transaction
from django.test import Client

from tests.tournament.core.database.locking import watched_locks
from tests.tournament.factories import enter, finish, give_agent, make_teams, make_tournament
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
    """No transaction of any test locks rows in another order than `database.locks` says."""
    uses_database = request.node.get_closest_marker("django_db") or DATABASE & set(
        request.fixturenames
    )
    if not uses_database:
        yield
        return
    request.getfixturevalue("db")
    with watched_locks(monkeypatch) as breaches:
        yield
    assert not breaches, "tournament/core/database/locks.py has the order"


@pytest.fixture
def database_file(transactional_db: None, tmp_path: Any) -> Iterator[None]:
    """A database in which threads meet: SQLite's in memory knows no waiting, so it is copied."""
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
def course(db: None) -> Course:
    """The one that every site has."""
    return Course.objects.get(pk=FIRST)


@pytest.fixture
def ida(make_user: Any) -> User:
    """The owner of `robotics`, who has nothing to do with the first course."""
    user = make_user("ida")
    with transaction.atomic():
        lock(FIRST).enrolments.filter(user=user).delete()
    return user


@pytest.fixture
def robotics(ida: User) -> Course:
    """A second course. Whoever gets an account after it is in neither."""
    return create_course(name="Robotics", owner=ida)


@pytest.fixture
def people(
    ada: User, bob: User, eve: User, make_user: Any, client_of: Any
) -> dict[Audience, Client]:
    """Whom the walks over all addresses are made as; the member is bob."""
    tom, oda = make_user("tom"), make_user("oda")
    appoint(course=FIRST, user=tom, role="assistant")
    appoint(course=FIRST, user=oda, role="owner")
    return dict(zip(Audience, (Client(), *map(client_of, (eve, bob, tom, ada, oda))), strict=True))


@pytest.fixture
def clock(time_machine: Any) -> Any:
    """It stands still, two days before Europe's clocks go back."""
    time_machine.move_to(utc("2026-10-23 12:00"), tick=False)
    return time_machine


@pytest.fixture
def rivals(bobs_team: Team, eves_team: Team, runtime_image: Any) -> list[Team]:
    """Both teams, ready to play."""
    for team in (bobs_team, eves_team):
        Check.objects.create(agent=give_agent(team), state="done")
    return [bobs_team, eves_team]


@pytest.fixture
def tournament(bobs_team, eves_team):
    tournament = make_tournament(state=TournamentState.RUNNING)
    for team in (bobs_team, eves_team):
        give_agent(team)
    enter(tournament, [bobs_team, eves_team, *make_teams(2)])
    return tournament


@pytest.fixture
def job(tournament, bobs_team, eves_team):
    """A done job between bob's and eve's team with logs of both."""
    teams = {bobs_team, eves_team}
    job = next(j for j in tournament.jobs.all() if {j.first.team, j.second.team} == teams)
    finish(job, faults=["crash"])
    for side in ("first", "second"):
        words = f"secret of {getattr(job, side).team.name} <script>alert(1)</script>"
        log = {"stdout": words, "stderr": "", "truncated": False, "fault": None, "warnings": []}
        setattr(job, f"{side}_logs", store.put(json.dumps([log] * 3).encode()))
    job.save()
    return job
