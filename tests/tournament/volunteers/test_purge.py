"""Tests that purging old workunits preserves credit, standings and the activity log."""

from __future__ import annotations

import time

import pytest

from pymw_bridge.boinc.validation.purge import Purger
from tests.tournament.volunteers.boinc_client import BoincClient
from tests.tournament.volunteers.busy_project import make_busy_project
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import FIRST
from tournament.results.standings.selectors import standings
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.events import record
from tournament.volunteers.models import Host, ProjectEvent, Result, Workunit, WorkunitFile
from tournament.volunteers.project import project_settings
from tournament.volunteers.states import AssimilateState, FileDeleteState
from tournament.web.volunteers.queries.job_hosts import job_attempts
from tournament.web.volunteers.queries.own_hosts import contribution_of
from tournament.web.volunteers.queries.public_stats import contributors, rank_of, totals
from tournament.web.volunteers.queries.staff import open_workunits

pytestmark = [pytest.mark.django_db, pytest.mark.database]

DAY = 86_400.0


@pytest.fixture
def scene(ada, bob, eve):
    """Return the test data of `make_busy_project`, with one workunit (`agreed`) finished and its
    files deleted.
    """
    made = make_busy_project()
    made.done.hosts = [made.laptop.pk, made.lab.pk]
    made.done.save()
    done = {"file_delete_state": FileDeleteState.DONE}
    made.agreed.results.update(**done)
    Workunit.objects.filter(pk=made.agreed.pk).update(assimilate_state=AssimilateState.DONE, **done)
    WorkunitFile.objects.create(workunit=made.agreed, name="task_1", nbytes=1)
    record(action="reissue", sentence="Sent it out again.", workunit=made.agreed)
    return made


def purge(days):
    """Run the master's purge as if `days` days had passed."""
    purger = Purger(DjangoStore(), project_settings())
    while purger.step(time.time() + days * DAY):
        pass


def test_only_finished_workunits_are_purged_after_a_month(scene):
    others = set(Workunit.objects.exclude(pk=scene.agreed.pk))
    results = set(Result.objects.exclude(workunit=scene.agreed))
    purge(29)
    assert Workunit.objects.filter(pk=scene.agreed.pk).exists()
    purge(31)
    assert set(Workunit.objects.all()) == others
    assert set(Result.objects.all()) == results
    assert not WorkunitFile.objects.exists()
    assert open_workunits(FIRST).count() == len(others)


def test_purging_keeps_credit_and_standings(scene):
    people = [User.objects.get(username=name) for name in ("ada", "bob", "eve")]

    def earned():
        return (
            totals(),
            [(each.pk, each.credit, each.valid, each.host_count) for each in contributors()],
            [(contribution_of(each), rank_of(each.volunteer)) for each in people],
            list(Host.objects.order_by("pk").values()),
            DjangoStore().established([each.pk for each in people]),
            standings(scene.tournament),
        )

    before = earned()
    purge(31)
    assert not Workunit.objects.filter(pk=scene.agreed.pk).exists()
    assert earned() == before


def test_a_job_keeps_the_hosts_that_computed_it(scene):
    purge(31)
    where = job_attempts(scene.done, None)
    assert len(where.recorded_hosts) == 2
    assert where.lines == []


def test_purging_keeps_the_activity_log(scene):
    purge(31)
    event = ProjectEvent.objects.get(action="reissue")
    assert (event.sentence, event.workunit) == ("Sent it out again.", None)


@pytest.mark.parametrize(("days", "kept"), [(0, True), (400, True), (365, False)])
def test_the_retention_period_is_configurable(scene, settings, days, kept):
    settings.VOLUNTEER_KEEP_DAYS = days
    purge(366)
    assert Workunit.objects.filter(pk=scene.agreed.pk).exists() == kept


def test_a_report_of_a_purged_result_is_acknowledged(scene, bob):
    name = scene.agreed.results.first().name
    client = BoincClient.of(bob)
    purge(31)
    reply = client.report(name)
    assert reply.acks == (name,)
    client.jobs = [name]
    assert client.ask().aborts == (name,)
