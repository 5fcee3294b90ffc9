"""Tests for the pages about volunteers' computers (hosts), and for the list of hosts on a job's
page.
"""

from __future__ import annotations

import pytest
from django.utils import timezone

from pymw_bridge.boinc.states import ErrorMask
from tests.tournament.volunteers.boinc_factories import (
    make_failed_result,
    make_host,
    make_volunteer,
    make_workunit,
    purge_workunits,
)
from tournament.domain.tournaments.models import Job
from tournament.pipeline.job_controls import requeue
from tournament.volunteers.models import Result, Workunit
from tournament.web.volunteers.status_text import explain_trust

pytestmark = pytest.mark.django_db
HOSTILE = "<script>alert(1)</script>\x1b[31m"
HOSTS_HEADING = '<h2 id="where">'
COMPUTED_BY = f"{HOSTS_HEADING}Computed by"
PLAYING = "Playing three matches"
SECOND_HOST = "until a second computer"


def test_my_hosts_shows_running_jobs_and_their_progress(project_data, client_of, bob, text_of):
    page = text_of(client_of(bob), "/volunteer/hosts/")
    assert 'data-live="/volunteer/hosts/live/?page=1"' in page
    assert 'value="0.370"' in page
    assert "37% · due" in page
    assert project_data.running.get_absolute_url() in page
    assert "lab-07" not in page


def test_the_owner_sees_why_a_result_was_rejected(project_data, client_of, eve, url_for, text_of):
    page = text_of(client_of(eve), url_for("host", project_data.forger.pk))
    assert "Its moves do not lead to the score that it reported." in page
    assert "its results no longer count" in page


def test_the_stderr_of_a_failed_result_is_escaped(client_of, bob, url_for, text_of):
    make_volunteer(bob)
    host = make_host(bob)
    make_failed_result(make_workunit(), host, stderr=HOSTILE, exit_status=1)
    page = text_of(client_of(bob), url_for("host", host.pk))
    assert "<script>alert" not in page
    assert "\x1b" not in page
    assert "&lt;script&gt;alert(1)" in page


def test_each_trust_level_is_explained(ada, bob, settings):
    settings.VOLUNTEER_RELIABLE_AFTER = 10
    host = make_host(bob)
    words = explain_trust(host, admitted=True)
    assert "another volunteer's computer" in words
    host.trusted, host.consecutive_valid = True, 4
    assert "10 valid results in a row (4 so far)" in explain_trust(host, admitted=True)
    host.consecutive_valid = 10
    assert "accepted immediately" in explain_trust(host, admitted=True)
    assert "approved its owner" in explain_trust(host, admitted=False)
    host.distrusted = "It lied."
    assert explain_trust(host, admitted=True).endswith("It lied.")


def test_a_provisional_job_shows_that_it_needs_a_second_host(project_data, anonymous, text_of):
    page = text_of(anonymous, project_data.provisional.get_absolute_url())
    assert SECOND_HOST in page
    assert "A computer owned by bob" in page
    assert "10% · due" in page


def test_a_reported_fault_needs_confirmation_by_the_server_or_a_trusted_host(
    project_data, anonymous, text_of
):
    page = text_of(anonymous, project_data.faulty.get_absolute_url())
    assert "until this server or a trusted computer" in page


def test_a_finished_job_lists_the_hosts_that_computed_it(
    project_data, anonymous, client_of, bob, ada, text_of
):
    path = project_data.done.get_absolute_url()
    public = text_of(anonymous, path)
    assert COMPUTED_BY in public
    assert "A computer owned by a volunteer" in public
    assert ">accepted result<" in public
    assert "eves-box" not in public
    assert "laptop" not in public
    assert "Your computer laptop" in text_of(client_of(bob), path)
    assert "Computer eves-box (owner: eve)" in text_of(client_of(ada), path)


def test_a_result_computed_by_the_server_is_labelled(project_data, anonymous, text_of):
    Result.objects.filter(workunit=project_data.agreed, host=project_data.lab).update(
        host=project_data.server, user=None
    )
    assert "This server" in text_of(anonymous, project_data.done.get_absolute_url())


@pytest.fixture
def long_ago(project_data):
    """The finished job of the `project_data` fixture, after its BOINC workunits and results are
    purged.
    """
    project_data.done.hosts = [project_data.lab.pk, project_data.laptop.pk]
    project_data.done.save()
    purge_workunits()
    return project_data.done


def test_a_job_still_lists_its_hosts_after_results_are_purged(long_ago, anonymous, text_of):
    public = text_of(anonymous, long_ago.get_absolute_url())
    assert COMPUTED_BY in public
    assert "A computer owned by ada" in public
    assert "A computer owned by bob" in public
    assert "These computers returned" in public
    assert "until the result was accepted" in public
    assert "laptop" not in public
    assert "lab-07" not in public
    assert "/volunteer/hosts/" not in public


def test_owners_and_instructors_get_links_to_a_jobs_hosts(
    project_data, long_ago, client_of, bob, ada, url_for, text_of
):
    lab, laptop = (
        f'href="{url_for("host", host.pk)}"' for host in (project_data.lab, project_data.laptop)
    )
    mine = text_of(client_of(bob), long_ago.get_absolute_url())
    assert f"{laptop}>Your computer laptop<" in mine
    assert lab not in mine
    everything = text_of(client_of(ada), long_ago.get_absolute_url())
    assert f"{laptop}>Computer laptop (owner: bob)<" in everything
    assert f"{lab}>Your computer lab-07.cs.uni.example<" in everything


def test_a_job_still_names_the_server_after_results_are_purged(
    project_data, long_ago, anonymous, text_of
):
    long_ago.hosts = [project_data.server.pk]
    long_ago.save()
    page = text_of(anonymous, long_ago.get_absolute_url())
    assert "This server" in page
    assert "This computer returned" in page


def test_a_host_with_purged_results_is_not_shown_as_new(
    project_data, client_of, bob, url_for, text_of
):
    client = client_of(bob)
    purge_workunits()
    assert "No recent results" in text_of(client, url_for("host", project_data.laptop.pk))
    fresh = make_host(bob, "fresh")
    assert "not finished any jobs yet" in text_of(client, url_for("host", fresh.pk))


def test_only_instructors_see_a_requeued_jobs_previous_result(
    project_data, client_of, ada, bob, text_of
):
    job, path = project_data.done, project_data.done.get_absolute_url()
    job.hosts = [project_data.forger.pk]
    job.save()
    requeue(job=job, actor=ada)
    page = text_of(client_of(ada), path)
    first, second = job.first.team.name, job.second.team.name
    assert f"{first} beat {second} 2\N{EN DASH}1 (total score +4)" in page
    assert 'id="before"' in page
    assert "Computer eves-box (owner: eve)" in page
    assert 'id="before"' not in text_of(client_of(bob), path)
    job.former = {**Job.objects.get(pk=job.pk).former, "hosts": []}
    job.save(update_fields=["former"])
    assert "result was computed by this server" in text_of(client_of(ada), path)


def test_a_revoked_key_is_shown_in_my_hosts(project_data, client_of, bob, text_of):
    device = project_data.tower.device
    device.revoked_at = timezone.now()
    device.save()
    assert "key has been revoked" in text_of(client_of(bob), "/volunteer/hosts/")


def test_my_hosts_shows_the_polling_interval(client_of, bob, text_of, settings):
    settings.VOLUNTEER_POLL = 45
    assert "about every 45 s" in text_of(client_of(bob), "/volunteer/hosts/")


def test_a_job_that_the_server_took_over_is_labelled(project_data, anonymous, text_of):
    Workunit.objects.update(canonical=0, error_mask=ErrorMask.CANCELLED)
    page = text_of(anonymous, project_data.done.get_absolute_url())
    assert COMPUTED_BY in page
    assert "This server played" in page
    page = text_of(anonymous, project_data.provisional.get_absolute_url())
    assert "This server is playing" in page
    assert PLAYING in page
    assert SECOND_HOST not in page


def test_a_job_on_a_host_shows_only_the_hosts_progress(project_data, anonymous, text_of):
    page = text_of(anonymous, project_data.running.get_absolute_url())
    assert PLAYING not in page
    assert 'aria-label="Progress on a computer owned by' in page


def test_attempts_from_before_a_job_was_requeued_are_not_shown(project_data, anonymous, text_of):
    project_data.done.generation += 1
    project_data.done.save()
    assert HOSTS_HEADING not in text_of(anonymous, project_data.done.get_absolute_url())


def test_a_job_without_a_workunit_has_no_hosts_section(project_data, anonymous, text_of):
    purge_workunits()
    page = text_of(anonymous, project_data.waiting.get_absolute_url())
    assert "This pairing is queued" in page
    assert HOSTS_HEADING not in page
