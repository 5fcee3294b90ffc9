"""Tests for trusting and distrusting hosts, and for aborting and reissuing workunits."""

from __future__ import annotations

import time

import pytest
from django.utils import timezone

from pymw_bridge.boinc import rows
from pymw_bridge.boinc.states import ErrorMask, Outcome, Reach, ServerState, ValidateState
from pymw_bridge.boinc.validation.daemon import Daemon
from pymw_bridge.boinc.validation.output_check import DocumentJudge
from tests.tournament.factories import make_played_tournament
from tournament.classroom.privacy.deletion import delete_person
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import AuditEvent, Job
from tournament.pipeline.controls import cancel
from tournament.pipeline.job_controls import requeue
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import Device, Host, ProjectEvent, Result, Workunit
from tournament.volunteers.project import project_settings
from tournament.volunteers.services import hosts, people, workunits
from tournament.web.volunteers.result_phases import Phase, phase_of

pytestmark = [pytest.mark.django_db, pytest.mark.database]


@pytest.fixture
def host(bob):
    return make_host(bob)


def make_host(user, name="pc", **fields):
    device = Device.objects.create(user=user, name=name, nonce="0" * 32)
    return Host.objects.create(user=user, device=device, domain_name=name, **fields)


def make_workunit(key="some key", **fields):
    now = time.time()
    unit = rows.Workunit(0, f"wu_{Workunit.objects.count()}", key, "app", now, now + 1e6, **fields)
    (stored,) = DjangoStore().add_workunits([unit])
    return Workunit.objects.get(pk=stored.id)


def compute(workunit, host, *, valid=True, canonical=False):
    """Create a result of the workunit that `host` has computed."""
    result = Result.objects.create(
        name=f"{workunit.name}_{workunit.results.count()}",
        workunit=workunit,
        created=1.0,
        server_state=ServerState.OVER,
        outcome=Outcome.SUCCESS,
        validate_state=ValidateState.VALID if valid else ValidateState.INVALID,
        host=host,
        user=host.user,
    )
    if canonical:
        Workunit.objects.filter(pk=workunit.pk).update(canonical=result.pk)
    return result


def in_progress(workunit, host):
    return Result.objects.create(
        name=f"{workunit.name}_{workunit.results.count()}",
        workunit=workunit,
        created=1.0,
        server_state=ServerState.IN_PROGRESS,
        host=host,
        user=host.user,
        sent=1.0,
        deadline=time.time() + 1e5,
    )


@pytest.fixture
def jobs():
    """Return two finished jobs of a finished tournament."""
    make_played_tournament(teams=3)
    return list(Job.objects.order_by("pk")[:2])


def actions():
    return list(ProjectEvent.objects.order_by("pk").values_list("action", flat=True))


def test_granting_and_revoking_trust_are_each_logged_once(ada, host):
    for _ in range(2):
        hosts.trust(host=host, actor=ada)
    assert Host.objects.get(pk=host.pk).trusted
    for _ in range(2):
        hosts.untrust(host=host, actor=ada)
    assert not Host.objects.get(pk=host.pk).trusted
    assert actions() == ["trust", "untrust"]


def test_a_distrusted_host_is_not_trusted_before_it_is_restored(ada, host):
    hosts.distrust(host=host, reason="It lied.", actor=ada)
    with pytest.raises(hosts.CannotTrust, match="Restore"):
        hosts.trust(host=host, actor=ada)
    hosts.restore(host=host, actor=ada)
    hosts.trust(host=host, actor=ada)
    assert actions() == ["distrust", "restore", "trust"]


def test_the_server_itself_is_always_trusted(ada):
    server = Host.objects.get(pk=DjangoStore().server_host().id)
    with pytest.raises(hosts.CannotTrust):
        hosts.distrust(host=server, reason="x", actor=ada)
    hosts.untrust(host=server, actor=ada)
    assert Host.objects.get(pk=server.pk).trusted


def test_distrust_requeues_jobs_with_too_few_other_confirmations(ada, bob, eve, host, jobs):
    by_two_people, by_a_trusted_host = (make_workunit(job.task_key) for job in jobs)
    for workunit in (by_two_people, by_a_trusted_host):
        compute(workunit, host, canonical=True)
    compute(by_two_people, make_host(eve))
    compute(by_a_trusted_host, make_host(eve, "another pc", trusted=True))
    assert hosts.distrust(host=host, reason="It lied.", actor=ada) == 1
    again, kept = (Job.objects.get(pk=job.pk) for job in jobs)
    assert (again.state, again.generation, again.outcome) == ("waiting", 1, "")
    assert (kept.state, kept.generation) == ("done", 0)
    again.tournament.refresh_from_db()
    assert again.tournament.state == "running"
    event = AuditEvent.objects.get(action="requeue")
    assert (event.actor, event.job) == (ada, again)
    assert "blocked" in event.sentence
    assert ". 1 job " in ProjectEvent.objects.get().sentence


def test_distrust_leaves_a_job_that_has_since_been_rerun(ada, host, jobs):
    compute(make_workunit(jobs[0].task_key), host, canonical=True)
    Job.objects.filter(pk=jobs[0].pk).update(generation=1)
    assert hosts.distrust(host=host, reason="It lied.", actor=ada) == 0
    assert Job.objects.get(pk=jobs[0].pk).state == "done"


@pytest.mark.parametrize("state", ["running", "waiting"])
def test_distrust_discards_a_canonical_result_that_is_not_yet_stored(ada, host, jobs, state):
    """The job's workunit has a canonical result that the master has not stored yet."""
    requeue(job=jobs[0], actor=ada)
    job = Job.objects.get(pk=jobs[0].pk)
    compute(make_workunit(job.task_key), host, canonical=True)
    Job.objects.filter(pk=job.pk).update(state=state, lease_until=timezone.now())
    assert hosts.distrust(host=host, reason="It lied.", actor=ada) == 1
    again = Job.objects.get(pk=job.pk)
    assert again.state == "waiting"
    assert again.task_key != job.task_key


def test_revoking_an_admission_expires_the_users_results(ada, bob, host):
    people.admit(user=bob, actor=ada, course=FIRST)
    mine = in_progress(make_workunit(), host)
    people.revoke_admission(user=bob, actor=ada, course=FIRST)
    mine.refresh_from_db()
    assert mine.deadline <= time.time()


def test_a_host_caught_by_the_validator_loses_its_results(bob, host):
    mine = in_progress(make_workunit(), host)
    hosts.after_distrust(host=host, reason="It lied.", unconfirmed=[])
    mine.refresh_from_db()
    assert mine.deadline <= time.time()


def test_distrust_requeues_nothing_in_a_cancelled_tournament(ada, host, jobs):
    compute(make_workunit(jobs[0].task_key), host, canonical=True)
    jobs[0].tournament.state = "running"
    jobs[0].tournament.save()
    cancel(tournament=jobs[0].tournament, actor=ada)
    assert hosts.distrust(host=host, reason="It lied.", actor=ada) == 0


def test_the_results_of_a_distrusted_host_are_reassigned_at_once(ada, eve, host):
    workunit = make_workunit()
    mine, others = in_progress(workunit, host), in_progress(workunit, make_host(eve))
    hosts.distrust(host=host, reason="It lied.", actor=ada)
    mine.refresh_from_db()
    others.refresh_from_db()
    assert mine.deadline <= time.time() < others.deadline
    assert [unit.id for unit in due()] == [workunit.pk]


def due():
    store = DjangoStore()
    return store.atomically(lambda: store.due(now=time.time() + 1, limit=10))


def test_an_aborted_workunit_is_cancelled_at_once(ada):
    workunit = make_workunit()
    workunits.abort(workunit=workunit, actor=ada)
    (row,) = due()
    assert row.error_mask & ErrorMask.CANCELLED
    assert actions() == ["abort"]
    with pytest.raises(workunits.WorkunitEnded):
        workunits.abort(workunit=workunit, actor=ada)


def test_reissuing_a_workunit_expires_its_running_results(ada, host):
    workunit = make_workunit()
    in_progress(workunit, host)
    assert workunits.reissue(workunit=workunit, actor=ada) == 1
    assert workunits.reissue(workunit=workunit, actor=ada) == 0
    assert len(due()) == 1


def test_a_workunit_that_has_ended_is_not_reissued(ada, host):
    workunit = make_workunit()
    compute(workunit, host, canonical=True)
    with pytest.raises(workunits.WorkunitEnded):
        workunits.reissue(workunit=workunit, actor=ada)


def test_a_reissued_result_does_not_count_against_its_host(host, ada, tmp_path):
    Host.objects.filter(pk=host.pk).update(consecutive_valid=40)
    workunit = make_workunit()
    result = in_progress(workunit, host)
    workunits.reissue(workunit=workunit, actor=ada)
    daemon = Daemon(
        DjangoStore(), DocumentJudge(), project_settings(), outputs=lambda _: tmp_path / "none"
    )
    daemon.step(time.time())
    host.refresh_from_db()
    result.refresh_from_db()
    assert (host.missed, host.consecutive_valid) == (0, 40)
    assert phase_of(result.server_state, result.outcome, result.validate_state) is Phase.LEFT


def test_revoking_trust_withdraws_trusted_only_results(host, ada):
    hosts.trust(host=host, actor=ada)
    secret, to_settle, public = (in_progress(make_workunit(str(n)), host) for n in range(3))
    Result.objects.update(reach=Reach.VOLUNTEERS)
    Result.objects.filter(pk=secret.pk).update(reach=Reach.TRUSTED)
    Result.objects.filter(pk=to_settle.pk).update(for_trusted=True)
    hosts.untrust(host=host, actor=ada)
    going_on = Result.objects.filter(server_state=ServerState.IN_PROGRESS)
    assert list(going_on) == [public]


def test_deleting_an_account_removes_its_hosts_name_from_the_activity_log(ada, bob, jobs):
    host = make_host(bob, "bobs-laptop")
    compute(make_workunit(jobs[0].task_key), host, canonical=True)
    hosts.distrust(host=host, reason="It lied.", actor=ada)
    mentions = AuditEvent.objects.filter(sentence__contains="bobs-laptop")
    assert mentions.exists()
    delete_person(user=bob)
    assert not mentions.exists()
