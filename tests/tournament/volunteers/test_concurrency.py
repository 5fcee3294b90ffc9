"""Tests for user actions that race with the master, or with other users, on the same rows.

The transactions interleave only on databases with row locks. On SQLite, one waits for the other.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace

import pytest
from django.db import connection, transaction

from pymw_bridge.boinc.validation.daemon import Daemon
from pymw_bridge.boinc.validation.output_check import Finding
from tests.timeouts import LONG_TIMEOUT
from tests.tournament.factories import (
    enter_teams,
    make_played_tournament,
    make_teams,
    make_tournament,
)
from tests.tournament.threads import BLOCKED_AFTER, run_concurrently
from tests.tournament.volunteers.boinc_client import BoincClient, publish_app, submit_workunits
from tests.tournament.volunteers.boinc_factories import (
    make_host,
    make_result,
    make_returned_result,
    make_sent_result,
    make_workunit,
)
from tournament.classroom.teams import membership
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import Result, Workunit
from tournament.volunteers.project import project_settings
from tournament.volunteers.services import hosts, people
from tournament.volunteers.services.abandoned_results import abandon_results
from tournament.volunteers.services.conflicts_of_interest import exclude_from_team_jobs
from tournament.volunteers.states import Outcome, ServerState

pytestmark = [pytest.mark.usefixtures("database_file"), pytest.mark.database]

LOCKS_ROWS = connection.features.has_select_for_update


class AcceptingValidator:
    """A fake validator that accepts every output."""

    def examine(self, jobs):
        return [Finding(digest="a lie") for _ in jobs]


def test_a_host_distrusted_during_validation_gets_no_canonical_result(
    ada, bob, monkeypatch, tmp_path
):
    host = make_host(bob, trusted=True, consecutive_valid=10**6)
    unit = make_workunit(need_validate=True)
    make_result(unit, host, server_state=ServerState.OVER, outcome=Outcome.SUCCESS)
    distrusted, looked_at = threading.Event(), threading.Event()
    after_distrust, found = hosts.after_distrust, DjangoStore.hosts

    def slowly(**about):
        distrusted.set()
        looked_at.wait(BLOCKED_AFTER)
        return after_distrust(**about)

    def look(*which, **how):
        distrusted.wait(BLOCKED_AFTER)
        answer = found(*which, **how)
        looked_at.set()
        return answer

    monkeypatch.setattr(hosts, "after_distrust", slowly)
    monkeypatch.setattr(DjangoStore, "hosts", look)
    daemon = Daemon(
        DjangoStore(),
        AcceptingValidator(),
        project_settings(),
        outputs=lambda _: tmp_path / "output",
    )
    run_concurrently(
        lambda: hosts.distrust(host=host, reason="It was stolen.", actor=ada),
        lambda: distrusted.wait(LONG_TIMEOUT) and daemon.step(time.time()),
    )
    assert not Workunit.objects.get(pk=unit.pk).canonical


def test_distrusting_two_colluding_hosts_at_once_requeues_their_job(ada, bob, eve, monkeypatch):
    make_played_tournament(teams=2)
    job = Job.objects.get()
    unit = make_workunit(job)
    accomplices = [make_host(bob), make_host(eve)]
    for host in accomplices:
        make_returned_result(unit, host)
    both, distrust = threading.Barrier(2), DjangoStore.distrust_host

    def together(*who, **why):
        distrust(*who, **why)
        with suppress(threading.BrokenBarrierError):
            both.wait(BLOCKED_AFTER)

    monkeypatch.setattr(DjangoStore, "distrust_host", together)
    run_concurrently(
        *(
            lambda host=host: hosts.distrust(host=host, reason="They lied.", actor=ada)
            for host in accomplices
        )
    )
    job.refresh_from_db()
    assert job.state == JobState.WAITING


def test_two_users_joining_opposing_teams_at_once_are_both_excluded(bob, vic):
    tournament = make_tournament(state=TournamentState.RUNNING, computed_by="volunteers")
    (job,) = enter_teams(tournament, make_teams(2))
    unit = make_workunit(job, label=job.key)
    first_wrote, second_wrote = threading.Event(), threading.Event()

    def join_first() -> None:
        with transaction.atomic():
            exclude_from_team_jobs(user=bob, team=job.first.team)
            first_wrote.set()
            second_wrote.wait(BLOCKED_AFTER)

    def join_second() -> None:
        first_wrote.wait(LONG_TIMEOUT)
        exclude_from_team_jobs(user=vic, team=job.second.team)
        second_wrote.set()

    run_concurrently(join_first, join_second)
    unit.refresh_from_db()
    assert sorted(unit.excluded) == sorted([bob.pk, vic.pk])


@pytest.fixture
def while_it_asks(monkeypatch):
    """Return a function that runs `decide` in the middle of a client's request for work.

    `decide` runs after the scheduler has read the unsent results and before it assigns any.
    """
    asked, decided, unsent = threading.Event(), threading.Event(), DjangoStore.unsent

    def slowly(*which, **how):
        found = unsent(*which, **how)
        asked.set()
        decided.wait(BLOCKED_AFTER)
        return found

    def ask(client: BoincClient, decide: Callable[[], object]) -> None:
        def meanwhile() -> None:
            asked.wait(LONG_TIMEOUT)
            decide()
            decided.set()

        client.ask(work=0.0)
        monkeypatch.setattr(DjangoStore, "unsent", slowly)
        run_concurrently(client.ask, meanwhile)

    return ask


def test_a_volunteer_dismissed_during_a_request_gets_no_work(ada, bob, while_it_asks):
    publish_app()
    submit_workunits()
    while_it_asks(
        BoincClient.of(bob), lambda: people.revoke_admission(user=bob, actor=ada, course=FIRST)
    )
    assert not Result.objects.filter(server_state=ServerState.IN_PROGRESS).exists()


def test_a_user_joining_a_team_during_a_request_does_not_get_its_job(bob, while_it_asks):
    tournament = make_tournament(state=TournamentState.RUNNING, computed_by="volunteers")
    (job,) = enter_teams(tournament, make_teams(2))
    publish_app()
    submit_workunits(label=job.key)
    join = transaction.atomic(membership.join)
    while_it_asks(BoincClient.of(bob), lambda: join(team=job.first.team, user=bob))
    assert not Result.objects.filter(server_state=ServerState.IN_PROGRESS).exists()


def test_joining_a_team_does_not_wait_for_unrelated_workunits(bob):
    tournament = make_tournament(state=TournamentState.RUNNING, computed_by="volunteers")
    (job,) = enter_teams(tournament, make_teams(2))
    make_workunit(job, label=job.key)
    other = make_workunit(label="of another tournament")
    held, joined = threading.Event(), threading.Event()
    in_time = []

    def master() -> None:
        with transaction.atomic():
            DjangoStore().lock_workunit(other.pk)
            held.set()
            in_time.append(joined.wait(LONG_TIMEOUT if LOCKS_ROWS else 0))

    def join() -> None:
        held.wait(LONG_TIMEOUT)
        exclude_from_team_jobs(user=bob, team=job.first.team)
        joined.set()

    run_concurrently(master, join)
    assert in_time == [LOCKS_ROWS]


def test_abandoning_results_locks_in_the_same_order_as_the_master(bob, monkeypatch):
    unit = make_workunit()
    make_sent_result(unit, make_host(bob))
    store, wake = DjangoStore(), DjangoStore.wake
    locked, woken = threading.Event(), threading.Event()

    def announced(*which, **when):
        woken.set()
        return wake(*which, **when)

    def master() -> None:
        with transaction.atomic():  # not `atomically`, which would retry a deadlock
            store.lock_workunit(unit.pk)
            locked.set()
            woken.wait(BLOCKED_AFTER)
            (row,) = store.results_of([unit.pk])[unit.pk]
            changed = replace(row, progress=0.9)
            store.save_results([changed], was={row.id: (row.server_state, row.outcome)})

    def page() -> None:
        locked.wait(LONG_TIMEOUT)
        with transaction.atomic():
            abandon_results(workunit=unit.pk)

    monkeypatch.setattr(DjangoStore, "wake", announced)
    run_concurrently(master, page)
    assert unit.results.get().server_state == ServerState.OVER
