"""Test data for a busy BOINC project, with every kind of volunteer, host trust and
result outcome.
"""

from __future__ import annotations

from types import SimpleNamespace

from django.utils import timezone

from tests.tournament.factories import enter_teams, finish_job, make_teams, make_tournament
from tests.tournament.volunteers.boinc_factories import (
    make_app_version,
    make_device,
    make_failed_result,
    make_host,
    make_result,
    make_returned_result,
    make_sent_result,
    make_server,
    make_volunteer,
    make_workunit,
)
from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import Failure
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.volunteers.events import record
from tournament.volunteers.states import Outcome, Reach, ValidateState

FORGED = "Its moves do not lead to the score that it reported."
MAC = {"os_name": "Darwin", "platform": "arm64-apple-darwin", "cpu_model": "Apple M2"}


def get_or_create_user(name, **fields):
    values = {"email": f"{name}@uni.example", **fields}
    return User.objects.get_or_create(username=name, defaults=values)[0]


def make_busy_project():
    """Create a row for every case that the volunteer pages can show, and return them in a
    namespace.

    ada is the instructor, and bob is the student who contributes most.
    """
    make_app_version()
    ada, bob, eve, kim, zoe = (
        get_or_create_user(name, **({"role": "instructor"} if name == "ada" else {}))
        for name in ("ada", "bob", "eve", "kim", "zoe")
    )
    people = {
        "ada": make_volunteer(ada, admitted=False, credit=5120.0, shows_name=True),
        "bob": make_volunteer(bob, credit=1730.5, shows_name=True, admitted_by=ada),
        "eve": make_volunteer(eve, credit=212.25),
        "kim": make_volunteer(kim, admitted=False),
        "zoe": make_volunteer(zoe, admitted=False),
    }
    server = make_server()
    lab = make_host(
        ada, "lab-07.cs.uni.example", trusted=True, consecutive_valid=41, valid=410, credit=5120.0
    )
    laptop = make_host(
        bob, "laptop", valid=131, invalid=1, errors=2, missed=3, consecutive_valid=6, credit=1652.0
    )
    tower = make_host(
        bob, "tower", ago=3 * 86400.0, ncpus=16, valid=9, consecutive_valid=9, credit=78.5
    )
    forger = make_host(eve, "eves-box", distrusted=FORGED, invalid=4, credit=212.25, ago=900.0)
    make_host(kim, "kims-macbook-pro", **MAC)
    make_device(bob, "old desktop", revoked_at=timezone.now())
    make_device(zoe, "zoes thinkpad")
    tournament = make_tournament(
        state=TournamentState.RUNNING, computed_by="volunteers", engine_version="1"
    )
    jobs = enter_teams(tournament, make_teams(5, prefix="Nightshift"))
    running, waiting, provisional, faulty, done, lost, *rest = jobs
    for job in (running, provisional, faulty):
        job.state, job.progress, job.lease_until = JobState.RUNNING, 0.4, timezone.now()
        job.save()
    make_sent_result(make_workunit(running), laptop, progress=0.37)
    for job in rest[:2]:
        make_sent_result(make_workunit(job), laptop, progress=0.8, ago=700.0)
    make_result(make_workunit(waiting, reach=Reach.TRUSTED, ago=9000.0))
    half = make_workunit(provisional)
    make_returned_result(half, laptop, ValidateState.INCONCLUSIVE)
    make_sent_result(half, lab, progress=0.1, ago=60.0)
    strict = make_workunit(faulty, needs_trusted=True)
    make_returned_result(strict, laptop, ValidateState.INCONCLUSIVE, faults=True)
    make_result(strict, for_trusted=True)
    agreed = make_workunit(done)
    make_returned_result(agreed, lab, digest="cd" * 32)
    make_returned_result(agreed, laptop, digest="cd" * 32)
    make_returned_result(agreed, forger, ValidateState.INVALID, problem=FORGED)
    finish_job(done)
    sad = make_workunit(lost)
    make_failed_result(
        sad, laptop, exit_status=195, stderr="worker: the runtime image is damaged\n"
    )
    make_failed_result(sad, tower, Outcome.NO_REPLY)
    make_failed_result(sad, forger, Outcome.CLIENT_DETACHED)
    make_result(sad)
    Failure.objects.create(job=lost, attempt=1, host="laptop", message="The image was damaged.")
    record(action="admit", sentence="Admitted bob.", actor=ada, user=bob)
    record(action="trust", sentence=f"Trusted {lab}.", actor=ada, host=lab)
    record(action="distrust", sentence=f"Distrusted {forger}: {FORGED}", host=forger)
    return SimpleNamespace(
        **people, server=server, lab=lab, laptop=laptop, tower=tower, forger=forger,
        tournament=tournament, running=running, waiting=waiting, provisional=provisional,
        faulty=faulty, done=done, lost=lost, agreed=agreed, strict=strict, sad=sad,
    )  # fmt: skip
