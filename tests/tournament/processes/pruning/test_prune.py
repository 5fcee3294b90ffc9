"""Tests for what `manage.py prune` deletes, keeps and reports."""

from __future__ import annotations

import os
import sys
from datetime import timedelta
from pathlib import Path

import pytest
from django.contrib.sessions.models import Session
from django.core.management import CommandError
from django.db import connection
from django.db.migrations.recorder import MigrationRecorder
from django.utils import timezone

from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.processes.pruning.helpers import (
    AFTER_GRACE,
    disk_state,
    refer_to,
    released,
    remove,
    run_prune,
)
from tests.tournament.queries import referenced_files
from tests.tournament.simulated_term import DAY, play_jobs
from tests.tournament.volunteers.boinc_client import submit_workunits
from tests.tournament.volunteers.boinc_factories import purge_workunits
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.domain.files.models import ReleasedFile
from tournament.domain.files.references import files_of, missing_files
from tournament.domain.tournaments.models import Job, Match
from tournament.pipeline import job_controls
from tournament.processes import subprocesses
from tournament.processes.pruning import periodic
from tournament.processes.pruning.sweep import prune
from tournament.volunteers.models import WorkunitFile

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("clock")]


def test_a_released_file_is_deleted_in_all_forms_after_the_grace_period(clock):
    store.put(b"old", compress=True)
    digest = released(b"old")
    assert len(store.paths(digest)) == 2
    assert [file.name for file in prune().waiting] == [digest]
    assert store.has(digest)
    clock.shift(AFTER_GRACE)
    assert [(file.name, file.kind) for file in prune().deleted] == [(digest, "submissions")]
    assert not store.has(digest)
    assert not ReleasedFile.objects.exists()


def test_a_shared_file_stays_until_its_last_row_is_deleted(clock):
    digest = released(b"shared")
    last = refer_to(digest)
    clock.shift(AFTER_GRACE)
    run_prune("--periodic")
    assert store.has(digest)
    remove(last)
    clock.shift(AFTER_GRACE)
    run_prune("--periodic")
    assert not store.has(digest)


@pytest.mark.parametrize("options", [(), ("--periodic",)])
def test_a_wrong_or_older_database_deletes_no_files_that_it_does_not_know(clock, options):
    unknown = {store.put(bytes([number])) for number in range(3)}
    released(b"known")
    clock.shift(400 * DAY)
    run_prune(*options)
    assert store.names() == unknown


def test_orphans_are_deleted_on_request_unless_they_are_new(clock):
    orphan, needed = store.put(b"orphan"), store.put(b"needed")
    refer_to(needed)
    clock.shift(2 * DAY)
    new = store.put(b"an upload in progress")
    assert orphan in run_prune("-v2")
    assert store.has(orphan)
    run_prune("--orphans")
    assert store.names() == {needed, new}


def test_an_old_copy_of_the_database_cannot_delete_later_files(clock):
    for content in (b"one", b"two"):
        refer_to(store.put(content))
    clock.shift(2 * DAY)
    later = store.put(b"submitted after the copy was made")
    clock.shift(2 * DAY)
    with pytest.raises(CommandError, match="--force"):
        run_prune("--orphans")
    assert store.has(later)


def test_deleting_most_of_the_store_as_orphans_must_be_forced(clock):
    digest = store.put(b"from another database")
    clock.shift(2 * DAY)
    with pytest.raises(CommandError, match="--force"):
        run_prune("--orphans")
    assert store.has(digest)
    run_prune("--orphans", "--force")
    assert not store.has(digest)


def test_only_stored_and_abandoned_files_are_ever_deleted(clock, settings, tmp_path):
    settings.IMAGES = tmp_path
    folder = store.path(store.put(b"x")).parent
    foreign = [folder / "notes.txt", folder / ("z" * 62), folder / "new-notes.txt"]
    foreign += [store.root() / "README", store.root() / "zz"]
    abandoned = [folder / "new-abcd_123", settings.IMAGES / "new-abcd_123"]
    for path in (*foreign, *abandoned):
        path.touch()
        os.utime(path, (1e9, 1e9))
    clock.shift(2 * DAY)
    in_progress = folder / "new-12345678"
    in_progress.touch()
    os.utime(in_progress, (timezone.now().timestamp(),) * 2)
    run_prune("--orphans", "--force")
    assert set(disk_state()) == {*foreign, in_progress, store.root() / "deletion.lock"}
    assert not any(path.exists() for path in abandoned)


def test_only_expired_sessions_are_deleted():
    for key, days in (("old", -1), ("new", 1)):
        Session.objects.create(session_key=key, expire_date=timezone.now() + days * DAY)
    assert prune(dry_run=True).sessions == prune().sessions == 1
    assert Session.objects.get().session_key == "new"


@pytest.mark.parametrize("grace", [timedelta(0), timedelta(hours=1)])
@pytest.mark.usefixtures("practice")
def test_a_dry_run_changes_nothing_and_agrees_with_the_real_run(clock, grace):
    released(b"from a deleted course")
    store.put(b"orphan")
    clock.shift(2 * DAY)
    before = (disk_state(), referenced_files(), ReleasedFile.objects.count())
    expected = prune(dry_run=True, grace=grace)
    assert "replays" in run_prune("--dry-run")
    assert (disk_state(), referenced_files(), ReleasedFile.objects.count()) == before

    report = prune(grace=grace)
    assert str(report.expired) == str(expected.expired)
    for group in ("deleted", "waiting", "orphans"):
        assert sorted(getattr(report, group)) == sorted(getattr(expected, group))
    clock.shift(AFTER_GRACE)
    prune()
    assert store.names() == referenced_files() | {file.name for file in report.orphans}
    assert len(report.orphans) == 1
    assert len(referenced_files()) < len(before[1])


def test_a_requeued_job_frees_its_replays_but_not_its_submissions(rivals):
    Agent.objects.update(sha256=store.put(b"agent"))
    started_tournament(rivals)
    play_jobs()
    assert len(dict(files_of(Match.objects.all()))) == 3
    job_controls.requeue(job=Job.objects.get(), actor=None, new_seeds=True)
    prune(grace=timedelta(0))
    assert store.names() == {Agent.objects.first().sha256}
    assert not missing_files(store.names())


def test_purged_workunits_free_their_input_files():
    submit_workunits()
    inputs = set(WorkunitFile.objects.values_list("sha256", flat=True))
    assert inputs & store.names()
    purge_workunits()
    prune(grace=timedelta(0))
    assert not inputs & store.names()


def test_a_file_that_cannot_be_deleted_is_reported_and_retried(clock, monkeypatch):
    stuck, other = released(b"stuck"), released(b"other")
    clock.shift(AFTER_GRACE)
    unlink = Path.unlink

    def refuse(path):
        if path.name == stuck[2:]:
            raise PermissionError(13, "Permission denied", str(path))
        unlink(path)

    with monkeypatch.context() as patch, pytest.raises(CommandError, match=stuck[2:]):  # noqa: PT012
        patch.setattr(Path, "unlink", refuse)
        run_prune()
    assert not store.has(other)
    run_prune()
    assert not store.has(stuck)


@pytest.mark.parametrize("is_newer", [True, False])
def test_the_database_of_another_version_is_not_pruned(clock, is_newer):
    digest = released(b"old")
    clock.shift(AFTER_GRACE)
    if is_newer:
        MigrationRecorder(connection).record_applied("files", "9999_future")
    else:
        MigrationRecorder(connection).migration_qs.filter(app="files").delete()
    with pytest.raises(CommandError, match="migration"):
        run_prune()
    assert store.has(digest)


def test_the_master_runs_one_prune_at_a_time_without_waiting_for_it(monkeypatch):
    commands = []

    def endless(*arguments):
        commands.append(arguments)
        return [sys.executable, "-c", "import signal; signal.pause()"]

    monkeypatch.setattr(subprocesses, "manage_command", endless)
    monkeypatch.setattr(periodic, "FIRST_DELAY", 0)
    monkeypatch.setattr(periodic, "INTERVAL", 0)
    task = periodic.PeriodicPruning()
    try:
        assert [task.step() for _ in range(3)] == [False] * 3
        assert commands == [("prune", "--periodic")]
        task.close()  # as if the run had been killed
        task.step()
        task.step()
        assert len(commands) == 2
    finally:
        task.close()
