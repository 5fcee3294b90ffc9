"""Tests that deleting an account removes personal details from the activity log.

The log entries are written by the real services, not by factories.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.db.models import Value
from django.db.models.functions import Replace
from django.utils import timezone

from tests.tournament.factories import enter_teams, finish_job, make_tournament, store_totals
from tests.tournament.pipeline.submissions.upload_factories import ready_agent
from tests.tournament.simulated_term import notifications_of
from tests.tournament.volunteers.boinc_factories import make_host
from tournament.classroom.disputes.models import Contest
from tournament.classroom.disputes.services import open_dispute
from tournament.classroom.privacy.deletion import delete_person
from tournament.classroom.teams.membership import rename
from tournament.domain.agents.models import CourseEvent
from tournament.domain.tournaments.models import AuditEvent, Extension, Job
from tournament.pipeline import entry_controls, job_controls
from tournament.pipeline.planning.extensions import extend, revoke
from tournament.results.notices.models import Notice
from tournament.volunteers.services.hosts import _requeue_job

pytestmark = pytest.mark.database


@pytest.fixture
def job(bob, eve, bobs_team, eves_team) -> Job:
    """A finished pairing between two teams with one member each."""
    ready_agent(bobs_team, bob), ready_agent(eves_team, eve)
    tournament = make_tournament(state="finished", started_at=timezone.now())
    played = finish_job(*enter_teams(tournament, [bobs_team, eves_team]))
    store_totals(tournament)
    return played


def logged(action: str) -> list[str]:
    """Return the text of the activity log entries for `action`, oldest first."""
    events = AuditEvent.objects.filter(action=action).order_by("pk")
    return list(events.values_list("sentence", flat=True))


@pytest.fixture(params=["this release", "an earlier release"])
def delete(request):
    """Deletes an account. An earlier release stored only each sentence, in its own words."""

    def run(user):
        if request.param == "an earlier release":
            for model in (AuditEvent, Notice):
                old = Replace("sentence", Value("has extra time"), Value("has an extension"))
                model.objects.update(parts=None, sentence=old)
        delete_person(user=user)

    return run


def everything_said() -> str:
    models = (AuditEvent, CourseEvent, Notice)
    return str([list(model.objects.values_list("sentence", "parts")) for model in models])


@pytest.mark.parametrize("renamed", [False, True])
def test_the_reason_for_a_dispute_is_erased(job, bob, eve, bobs_team, eves_team, renamed, delete):
    match = job.matches.get(number=1)
    open_dispute(match=match, team=bobs_team, reason="I was ill.\nSee my note.", actor=bob)
    open_dispute(match=match, team=eves_team, reason="It works locally.", actor=eve)
    if renamed:
        rename(team=bobs_team, name="Larks")
    erased, kept = logged("contest")
    assert "I was ill" in erased
    delete(bob)
    erased, unchanged = logged("contest")
    assert erased.endswith(f"match 1 of {job.key}.")
    assert unchanged == kept
    assert set(Contest.objects.values_list("reason", flat=True)) == {"", "It works locally."}


@pytest.mark.parametrize("verb", ["disputed", "contests"])
def test_a_former_members_dispute_is_erased_in_old_wording_too(job, bob, vic, bobs_team, verb):
    open_dispute(match=job.matches.get(number=1), team=bobs_team, reason="Bob was ill.", actor=vic)
    AuditEvent.objects.update(sentence=logged("contest")[0].replace("disputed", verb), parts=None)
    delete_person(user=bob)
    assert logged("contest")[0].endswith(f"{verb} match 1 of {job.key}.")


def test_the_reason_for_an_extension_is_erased(job, ada, bob, bobs_team, eves_team):
    until = timezone.now() + timedelta(days=1)
    for team, reason in ((bobs_team, "in hospital"), (eves_team, "power cut")):
        extend(tournament=job.tournament, team=team, until=until, reason=reason, actor=ada)
    assert "in hospital" in logged("extend")[0]
    delete_person(user=bob)
    erased, kept = logged("extend")
    assert "in hospital" not in erased
    assert "power cut" in kept
    assert set(Extension.objects.values_list("reason", flat=True)) == {"", "power cut"}


def test_the_name_of_a_distrusted_host_is_erased(job, ada, bob, delete):
    host = make_host(bob, "bob-laptop")
    assert _requeue_job(job, host, ada)
    assert "bob-laptop" in logged("requeue")[0]
    delete(bob)
    assert "bob-laptop" not in logged("requeue")[0]
    assert f"host {host.pk}" in logged("requeue")[0]


@pytest.mark.parametrize("revoked", [False, True])
def test_a_reason_is_erased_although_the_team_was_renamed(
    job, ada, bob, bobs_team, delete, revoked
):
    old_name, until = bobs_team.name, timezone.now() + timedelta(days=1)
    extend(tournament=job.tournament, team=bobs_team, until=until, reason="in hospital", actor=ada)
    if revoked:
        revoke(extension=Extension.objects.get(), actor=ada)
    rename(team=bobs_team, name="Larks")
    delete(bob)
    assert "hospital" not in everything_said()
    assert old_name not in logged("extend")[0]


def test_every_earlier_name_and_the_reason_for_a_removal_are_erased(job, ada, bob, bobs_team):
    old_name = bobs_team.name
    job_controls.annul_job(job=job, actor=ada, reason="A broken layout.")
    entry_controls.remove_entry(
        entry=job.first, state="withdrawn", reason="Long illness", actor=ada
    )
    rename(team=bobs_team, name="Larks")
    assert old_name in everything_said()
    assert "Larks" in Notice.objects.exclude(user=bob).filter(key__startswith="job").get().sentence
    delete_person(user=bob)
    assert old_name not in everything_said()
    assert "Larks" not in everything_said()
    assert "illness" not in everything_said() + job.tournament.entries.get(team=bobs_team).reason


def test_entries_about_a_team_with_a_similar_name_stay(
    job, ada, bob, bobs_team, eves_team, delete, make_user
):
    rename(team=bobs_team, name="Night")
    rename(team=eves_team, name="Night Larks")
    job, until = Job.objects.get(), timezone.now() + timedelta(days=1)
    extend(tournament=job.tournament, team=job.second.team, until=until, reason="flu", actor=ada)
    revoke(extension=Extension.objects.get(), actor=ada)
    delete(make_user("ivy"))  # gives the sentences the wording of the release under test
    before = logged("extend"), notifications_of(job.second.team.members.get())
    assert all("Night Larks" in sentence for sentence in (*before[0], *before[1]))
    delete(bob)
    assert (logged("extend"), notifications_of(job.second.team.members.get())) == before
