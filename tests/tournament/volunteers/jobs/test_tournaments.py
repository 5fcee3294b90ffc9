"""Tests for tournaments computed by volunteers: job assignment, trust and final results."""

from __future__ import annotations

import pytest
from django.db import transaction

from tests.tournament.pipeline.dispatch import faulty_workers
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tests.tournament.volunteers.jobs.site_project import DrivenMaster
from tournament.classroom.teams.membership import join
from tournament.domain.accounts.models import Role, User
from tournament.domain.agents.models import Membership
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import AuditEvent, Job, Match
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline import controls, job_controls
from tournament.volunteers.jobs import interface
from tournament.volunteers.models import CoursePolicy, Host, Result, Workunit
from tournament.volunteers.services.hosts import distrust, trust
from tournament.volunteers.services.releases import deprecate
from tournament.volunteers.states import ServerState

pytestmark = pytest.mark.django_db(transaction=True)


def finished(tournament):
    def is_finished():
        tournament.refresh_from_db()
        return tournament.state == TournamentState.FINISHED

    return is_finished


def digests():
    return list(Match.objects.order_by("job", "number").values_list("evidence_digest", flat=True))


def instructor():
    user, _ = User.objects.get_or_create(
        username="ada", defaults={"email": "ada@example.org", "role": Role.INSTRUCTOR}
    )
    return user


def register(host):
    """Make the host contact the scheduler without requesting work, and return its `Host` row."""
    host.wants = False
    host.step()
    host.wants = True
    return Host.objects.get(pk=host.hostid)


def trusted(host):
    """Register the host, have an instructor trust it, and return it."""
    trust(host=register(host), actor=instructor())
    return host


def test_volunteers_produce_the_same_results_as_the_server(project, master):
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="volunteers")
    hosts = [project.host("vera"), trusted(project.host("viktor"))]
    master.until(finished(cup), *hosts)
    theirs = digests()
    assert [job.hosts for job in Job.objects.all()] == [sorted(host.hostid for host in hosts)]
    master.leave()
    for job in Job.objects.all():
        job_controls.requeue(job=job, actor=instructor())
    run_master()
    assert digests() == theirs
    assert [job.hosts for job in Job.objects.all()] == [[]]
    assert AuditEvent.objects.filter(sentence__contains="identical matches").exists()


def test_the_server_confirms_a_result_from_two_new_hosts(project, master):
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="volunteers")
    newcomers = [project.host("vera"), project.host("viktor")]
    master.until(finished(cup), *newcomers)
    server = Host.objects.get(user=None)
    (job,) = Job.objects.all()
    assert job.hosts == sorted([server.pk, *(host.hostid for host in newcomers)])


def test_an_agent_fault_must_be_confirmed_by_the_server(project, master):
    cup = started_tournament(make_builtin_teams("baseline", "crasher"), computed_by="volunteers")
    hosts = [project.host("vera"), project.host("viktor")]
    master.until(finished(cup), *hosts)
    (job,) = Job.objects.all()
    assert Host.objects.get(user=None).pk in job.hosts


def test_a_host_that_forges_a_result_is_distrusted_and_ignored(project, master):
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="volunteers")
    liar = project.host("mallory", entry=f"{faulty_workers.__name__}:swapped_winner")
    hosts = [liar, project.host("vera"), project.host("viktor")]
    master.until(lambda: liar.computed, liar)
    master.until(finished(cup), *hosts)
    row = Host.objects.get(pk=liar.hostid)
    assert row.distrusted
    (job,) = Job.objects.all()
    assert liar.hostid not in job.hosts
    assert {host.hostid for host in hosts[1:]} <= set(job.hosts)


def test_a_job_computed_only_by_a_distrusted_host_is_rerun(project, master):
    """The host's results were accepted without confirmation, so distrusting the host requeues its
    jobs.
    """
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="trusted")
    host = trusted(project.host("vera"))
    Host.objects.filter(pk=host.hostid).update(consecutive_valid=10**6)
    master.until(finished(cup), host)
    assert Job.objects.get().hosts == [host.hostid]
    again = distrust(host=Host.objects.get(pk=host.hostid), reason="", actor=instructor())
    assert again == 1
    assert Job.objects.get().state == JobState.WAITING
    other = trusted(project.host("viktor"))
    Host.objects.filter(pk=other.hostid).update(consecutive_valid=10**6)
    master.until(finished(cup), host, other)
    assert Job.objects.get().hosts == [other.hostid]
    sentences = list(AuditEvent.objects.values_list("sentence", flat=True))
    assert any("is now blocked" in sentence for sentence in sentences)
    assert any("identical matches" in sentence for sentence in sentences)


@pytest.mark.parametrize("computed_by", ["server", "volunteers"])
def test_server_only_and_unsupported_jobs_are_not_sent_to_hosts(project, master, computed_by):
    if computed_by == "volunteers":
        deprecate(number=100)
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by=computed_by)
    host = project.host("vera")
    master.until(finished(cup), host)
    assert not Workunit.objects.exists()
    assert host.computed == []


def test_the_server_plays_a_job_that_no_host_takes_in_time(project, settings):
    settings.VOLUNTEER_PATIENCE = 0.1
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="volunteers")
    master = DrivenMaster("fallback")
    try:
        master.until(finished(cup))
    finally:
        master.leave()
    assert Job.objects.get().hosts == [Host.objects.get(user=None).pk]


def test_until_submissions_close_only_trusted_hosts_compute(project, master):
    started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="deadline")
    stranger, friend = project.host("vera"), trusted(project.host("viktor"))
    master.until(lambda: Workunit.objects.exists(), stranger)
    master.until(lambda: friend.computed, stranger, friend)
    assert stranger.computed == []


def test_a_volunteer_gets_no_job_of_their_own_team(project, master):
    teams = make_builtin_teams("baseline", "greedy")
    started_tournament(teams, computed_by="volunteers")
    player, other = project.host("vera"), project.host("viktor")
    user = User.objects.get(username="vera")
    Membership.objects.create(team=teams[0], user=user)
    master.until(lambda: other.computed, player, other)
    assert player.computed == []
    assert Result.objects.filter(user=user).count() == 0


def test_joining_a_team_withdraws_its_job_from_the_users_host(project, master):
    teams = make_builtin_teams("baseline", "greedy")
    cup = started_tournament(teams, computed_by="trusted")
    player, other = (trusted(project.host(name)) for name in ("vera", "viktor"))
    Host.objects.filter(pk__in=[player.hostid, other.hostid]).update(consecutive_valid=10**6)
    player.slow = 10**6
    master.until(lambda: player.jobs, player)
    with transaction.atomic():
        join(team=teams[0], user=User.objects.get(username="vera"))
    master.until(finished(cup), player, other)
    assert player.computed == []
    assert Job.objects.get().hosts == [other.hostid]


def test_a_former_member_gets_no_job_of_an_agent_they_uploaded(project, master):
    teams = make_builtin_teams("baseline", "greedy")
    author, other = project.host("vera"), project.host("viktor")
    teams[0].agents.update(uploaded_by=User.objects.get(username="vera"))
    started_tournament(teams, computed_by="volunteers")
    master.until(lambda: other.computed, author, other)
    assert author.computed == []


def test_a_new_master_reattaches_to_running_workunits(project, master):
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="volunteers")
    hosts = [project.host("vera", slow=3), project.host("viktor", slow=3)]
    in_progress = Result.objects.filter(server_state=ServerState.IN_PROGRESS)
    master.until(lambda: in_progress.count() == 2, *hosts)
    master.leave()
    second = DrivenMaster()
    try:
        second.until(finished(cup), *hosts)
    finally:
        second.leave()
    assert Workunit.objects.count() == 1
    assert len(hosts[0].computed) == 1


def test_a_cancelled_tournament_stops_its_hosts(project, master):
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="volunteers")
    host = project.host("vera", slow=10**6)
    master.until(lambda: host.jobs, host)
    controls.cancel(tournament=cup, actor=instructor())
    master.until(lambda: not host.jobs, host)
    assert not Match.objects.exists()


def test_a_job_cancelled_while_no_master_ran_is_not_sent(project, master):
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="volunteers")
    master.until(Result.objects.filter(server_state=ServerState.UNSENT).exists)
    master.leave()
    controls.cancel(tournament=cup, actor=instructor())
    second, host = DrivenMaster(), project.host("vera")
    try:
        second.until(Workunit.objects.filter(error_mask__gt=0).exists)
        host.step()
        assert not host.jobs
    finally:
        second.leave()


def test_a_user_who_joins_a_team_during_job_submission_gets_none_of_its_jobs(project, monkeypatch):
    teams = make_builtin_teams("baseline", "greedy")
    started_tournament(teams, computed_by="volunteers")
    player, other = (project.host(name, slow=10**6) for name in ("vera", "viktor"))
    terms_of, joined = interface.terms_of, []

    def while_files_are_brought(tasks):
        terms = terms_of(tasks)
        if not joined:
            with transaction.atomic():
                joined.append(join(team=teams[0], user=User.objects.get(username="vera")))
        return terms

    monkeypatch.setattr(interface, "terms_of", while_files_are_brought)
    master = DrivenMaster()
    try:
        master.until(lambda: other.jobs, player, other)
        player.step()
        assert joined
        assert not player.jobs
    finally:
        master.leave()


def test_the_server_plays_what_only_students_computers_could(project, master):
    hosts = [project.host("vera"), project.host("viktor")]
    with transaction.atomic():
        CoursePolicy.objects.filter(course=lock(FIRST)).delete()
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="volunteers")
    master.until(finished(cup), *hosts)
    assert not Result.objects.filter(user__isnull=False).exists()
