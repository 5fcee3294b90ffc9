"""Tests for the pages on which instructors manage volunteers, hosts and the job queue."""

from __future__ import annotations

import re

import pytest

from tournament.domain.tournaments.states import JobState
from tournament.volunteers.models import AppVersion, Host, ProjectEvent, Result, Volunteer, Workunit
from tournament.web.volunteers.result_phases import Phase, in_phase

pytestmark = pytest.mark.django_db
STAFF = "/instructor/volunteers/"


@pytest.fixture
def teacher(client_of, ada):
    return client_of(ada)


def test_waiting_volunteers_are_listed_first_and_can_be_approved(
    project_data, teacher, text_of, url_for, ada
):
    page = text_of(teacher, STAFF)
    assert '<span class="unseen"> waiting</span>' in page
    names = re.findall(r'<th scope="row" class="name wide">(\w+)<', page)
    assert sorted(names[:2]) == ["kim", "zoe"]
    assert sorted(names[2:]) == ["ada", "bob", "eve"]
    assert ">bob<" not in text_of(teacher, f"{STAFF}?show=waiting")
    assert ">kim<" not in text_of(teacher, f"{STAFF}?show=admitted")
    teacher.post(url_for("admit", project_data.kim.pk))
    kim = Volunteer.objects.get(pk=project_data.kim.pk)
    assert (kim.admitted, kim.admitted_by) == (True, ada)
    assert "Approved kim." in text_of(teacher, f"{STAFF}log/")
    teacher.post(url_for("dismiss", project_data.kim.pk))
    assert not Volunteer.objects.get(pk=project_data.kim.pk).admitted


def test_all_listed_waiting_volunteers_can_be_approved_at_once(
    project_data, teacher, text_of, url_for
):
    page = text_of(teacher, f"{STAFF}?show=waiting")
    assert "Approve 2 waiting" in page
    shown = re.findall(r'name="people" value="([\d,]+)"', page)
    assert sorted(shown[0].split(",")) == sorted(
        [str(project_data.kim.pk), str(project_data.zoe.pk)]
    )
    project_data.zoe.delete()  # Deleted volunteers and non-numeric IDs must be skipped.
    page = teacher.post(url_for("admit_all"), {"people": f"{shown[0]},x"}, follow=True)
    assert "Approved 1 volunteer." in page.content.decode()
    assert Volunteer.objects.get(pk=project_data.kim.pk).admitted
    assert 'name="people"' not in text_of(teacher, STAFF)


def test_the_queue_explains_what_happens_to_jobs_that_no_host_takes(
    project_data, teacher, text_of, settings
):
    settings.PYMW_INTERFACE, settings.VOLUNTEER_PATIENCE = "fallback", 600
    page = text_of(teacher, f"{STAFF}queue/")
    assert "within 10 min, this server plays it" in page
    assert "has not been published" not in page
    AppVersion.objects.update(deprecated=True)
    settings.PYMW_INTERFACE = "boinc"
    page = text_of(teacher, f"{STAFF}queue/")
    assert ", this server plays it" not in page
    assert "has not been published" in page


def test_trust_can_be_granted_and_revoked_and_is_logged(project_data, teacher, text_of, url_for):
    host = project_data.laptop
    page = teacher.post(url_for("judge", host.pk, "trust"), follow=True).content.decode()
    assert "laptop is now trusted." in page
    assert Host.objects.get(pk=host.pk).trusted
    teacher.post(url_for("judge", host.pk, "untrust"))
    assert not Host.objects.get(pk=host.pk).trusted
    assert "Marked laptop as trusted." in text_of(teacher, f"{STAFF}log/")


def test_distrust_needs_a_reason_and_requeues_jobs(project_data, teacher, url_for):
    Result.objects.filter(workunit=project_data.agreed).exclude(host=project_data.lab).delete()
    path = url_for("distrust", project_data.lab.pk)
    refused = teacher.post(path, {"reason": " "}, follow=True).content.decode()
    assert "Enter a reason" in refused
    assert not Host.objects.get(pk=project_data.lab.pk).distrusted
    page = teacher.post(path, {"reason": "It was stolen."}, follow=True).content.decode()
    assert "1 job will be played again" in page
    assert Host.objects.get(pk=project_data.lab.pk).distrusted == "It was stolen."
    project_data.done.refresh_from_db()
    assert project_data.done.state == JobState.WAITING
    teacher.post(url_for("judge", project_data.lab.pk, "restore"))
    assert not Host.objects.get(pk=project_data.lab.pk).distrusted


def test_a_distrusted_host_must_be_restored_before_it_can_be_trusted(
    project_data, teacher, url_for
):
    path = url_for("judge", project_data.forger.pk, "trust")
    page = teacher.post(path, follow=True).content.decode()
    assert "Restore it first" in page
    assert not Host.objects.get(pk=project_data.forger.pk).trusted


def test_the_trust_of_the_server_itself_cannot_be_changed(project_data, teacher, url_for):
    assert teacher.post(url_for("judge", project_data.server.pk, "untrust")).status_code == 404
    data = {"reason": "no"}
    assert teacher.post(url_for("distrust", project_data.server.pk), data).status_code == 404


def test_the_host_list_can_be_filtered(project_data, teacher, text_of):
    trusted = text_of(teacher, f"{STAFF}hosts/?show=trusted")
    assert "lab-07" in trusted
    assert "laptop" not in trusted
    assert "eves-box" in text_of(teacher, f"{STAFF}hosts/?show=distrusted")
    assert "tower" not in text_of(teacher, f"{STAFF}hosts/?show=here")
    everything = text_of(teacher, f"{STAFF}hosts/?show=nonsense")
    assert "tower" in everything
    assert "this server" not in everything


def test_the_queue_shows_why_a_job_is_waiting(project_data, teacher, text_of):
    page = text_of(teacher, f"{STAFF}queue/")
    assert "Another host is confirming" in page
    assert "confirmation by a trusted host, because the site&#x27;s master process is not" in page
    assert "laptop, 37%, due" in page
    assert "master process is not running" in page
    assert "2 h 30 min" in page
    Host.objects.update(last_rpc=0.0)
    assert "No trusted host is online" in text_of(teacher, f"{STAFF}queue/")


def test_validated_workunits_leave_the_queue(project_data, teacher, text_of):
    page = text_of(teacher, f"{STAFF}queue/")
    assert project_data.strict.name in page
    assert project_data.agreed.name not in page


def test_results_are_counted_and_listed_by_state(project_data, teacher, text_of):
    page = text_of(teacher, f"{STAFF}results/?show=provisional")
    count = Result.objects.filter(in_phase(Phase.PROVISIONAL)).count()
    assert f'Provisional <span class="soft number">{count}</span>' in page
    assert page.count("pill tone-warn") == count
    everything = text_of(teacher, f"{STAFF}results/?show=nonsense")
    assert everything.count('<th scope="row"') == Result.objects.count()


@pytest.mark.parametrize("part", ["queue", "results"])
def test_lists_show_the_retention_period(part, project_data, teacher, text_of, settings):
    settings.VOLUNTEER_KEEP_DAYS = 30
    expected = "jobs that ended more than 30 days ago"
    assert expected in text_of(teacher, f"{STAFF}{part}/")
    settings.VOLUNTEER_KEEP_DAYS = 0
    assert "jobs that ended more than" not in text_of(teacher, f"{STAFF}{part}/")


def test_a_job_can_be_aborted_or_reissued_only_while_in_progress(project_data, teacher, url_for):
    workunit = Workunit.objects.get(key=project_data.provisional.task_key)
    again = teacher.post(url_for("workunit", workunit.pk, "reissue"), follow=True)
    assert "Job reissued" in again.content.decode()
    stopped = teacher.post(url_for("workunit", workunit.pk, "abort"), follow=True)
    assert "Job aborted" in stopped.content.decode()
    for action in ("abort", "reissue"):
        response = teacher.post(url_for("workunit", workunit.pk, action), follow=True)
        assert "has already ended" in response.content.decode()
    assert ProjectEvent.objects.filter(workunit=workunit).count() == 2


def test_instructors_see_a_hosts_owner_and_controls(project_data, teacher, text_of, url_for):
    page = text_of(teacher, url_for("host", project_data.laptop.pk))
    assert "<dt>Owner</dt>\n<dd>bob</dd>" in page
    assert "Trust this host?" in page
    assert "Trust this host?" not in text_of(teacher, url_for("host", project_data.server.pk))


def test_the_overview_shows_volunteers_waiting_for_approval(
    project_data, teacher, text_of, settings
):
    assert "volunteers are waiting for approval" in text_of(teacher, "/instructor/")
    settings.PYMW_INTERFACE = "multicore"
    assert "waiting for approval" not in text_of(teacher, "/instructor/")
