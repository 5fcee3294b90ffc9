"""Tests for recovering files after the file store is restored from a backup older than the
database.
"""

from __future__ import annotations

import shutil
from io import StringIO

import pytest
from django.core.management import call_command

from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Check
from tournament.domain.tournaments.models import Job, Match

pytestmark = pytest.mark.django_db(transaction=True)


def doctor(*options: str) -> str:
    """Run the `doctor` command and return its output, followed by the exit code if it fails."""
    out = StringIO()
    try:
        call_command("doctor", *options, stdout=out)
    except SystemExit as end:
        out.write(f"exit {end.code}")
    return out.getvalue()


@pytest.fixture
def older_store(settings, runtime_image, finish_work):
    """Play a tournament, then restore the file store to its state before the tournament."""
    teams = make_builtin_teams("baseline", "greedy")
    backup = settings.VAR / "backup"
    shutil.copytree(settings.VAR / "store", backup)
    started_tournament(teams, length=12)
    run_master(workers=1)
    finish_work()
    assert "missing from the store" not in doctor()
    shutil.rmtree(settings.VAR / "store")
    shutil.move(backup, settings.VAR / "store")


def test_doctor_lists_missing_files_and_regenerates_them(older_store, finish_work):
    before = Match.objects.values_list("digest", "replay_sha256").order_by("number")
    was = list(before)
    output = doctor()
    for line in ("replays (3 files)", "logs (2 files)", "stills (2 files)", "--make-again"):
        assert line in output
    assert output.endswith("exit 1")
    assert "Queued 1 job " in doctor("--make-again")
    run_master(workers=1)
    finish_work()
    assert "missing from the store" not in doctor()
    assert list(before.all()) == was
    (event,) = Job.objects.get().tournament.events.filter(action="replayed")
    assert "identical matches" in event.sentence


def test_a_job_whose_agent_is_missing_too_keeps_its_result(older_store):
    store.path(Agent.objects.first().sha256).unlink()
    assert "Skipped 1 job " in doctor("--make-again")
    assert "submissions (1 file)" in doctor()
    assert Job.objects.get().outcome


def test_a_missing_gif_is_rendered_from_its_replay(older_store, finish_work):
    doctor("--make-again")
    run_master(workers=1)
    finish_work()
    gif = Match.objects.get(gif__isnull=False).gif
    store.path(gif.sha256).unlink()
    assert "0 jobs and 1 GIF." in doctor("--make-again")
    finish_work()
    assert store.has(gif.sha256)


def test_the_gif_of_a_check_is_regenerated_and_its_report_is_kept(runtime_image):
    make_builtin_teams("wanderer")
    lost = {"gif_sha256": "0" * 64, "report": {"verdict": "ready"}, "state": "done"}
    check, _ = Check.objects.update_or_create(agent=Agent.objects.get(), defaults=lost)
    assert "check GIFs (1 file)" in doctor()
    assert "check 1 of 1" in doctor("--make-again")
    check.refresh_from_db()
    assert store.path(check.gif_sha256).read_bytes().startswith(b"GIF")
    assert check.report == lost["report"]
