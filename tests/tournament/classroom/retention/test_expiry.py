"""Tests for which replays, logs and GIFs expire, and for how their references are cleared."""

from collections import Counter
from datetime import timedelta

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.utils import timezone

from tests.tournament.classroom.grades.publishing import release
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.simulated_term import DAY, play_jobs, tick
from tournament.classroom import retention
from tournament.classroom.disputes.services import apply_ruling, open_dispute
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Grading
from tournament.classroom.practice.models import Practice, PracticeMatch
from tournament.classroom.retention import services
from tournament.core import env
from tournament.core.files import store
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN, Extension, Job, Match, Tournament
from tournament.pipeline import controls, job_controls
from tournament.processes.pruning import sweep
from tournament.results.replays.models import Gif


def prune():
    return retention.apply(timezone.now())


def references():
    rows = [
        *Match.objects.values_list("replay_sha256"),
        *Job.objects.values_list("first_logs", "second_logs"),
        *Gif.objects.values_list("sha256", "still_sha256"),
        *PracticeMatch.objects.values_list("replay_sha256", "logs", "partner_logs"),
    ]
    return Counter(name for row in rows for name in row if name)


@pytest.mark.database
def test_the_preview_names_exactly_the_references_that_are_cleared(run, practice):
    before, replays = references(), dict(Match.objects.values_list("pk", "replay_sha256"))
    preview = retention.expired(timezone.now())
    assert references() == before
    done = prune()
    assert (done.runs, done.matches, done.practice_matches) == (1, 9, 1)
    assert str(done) == str(preview)
    assert before - references() == preview.references
    pruned = Match.objects.filter(replay_sha256="")
    assert {match.job.tournament for match in pruned} == {run}, "the latest run is kept"
    assert all(match.pruned_replay_digest == replays[match.pk] for match in pruned)
    assert not prune()
    assert not retention.expired(timezone.now())


def test_pruning_deletes_the_expired_files_but_not_those_that_a_newer_run_shares(run, practice):
    before = references()
    sweep.prune(grace=timedelta(0))
    after = references()
    assert any(0 < after[name] < before[name] for name in before), "some logs are identical"
    assert store.names() & set(before) == set(after) != set(before)


def test_nothing_expires_early_or_without_the_setting(
    run, practice, settings, django_assert_num_queries
):
    for days, queries in ((None, 0), (33, 3)):
        settings.RETENTION_DAYS = days
        with django_assert_num_queries(queries):
            assert not prune()
        assert not retention.expired(timezone.now())


@pytest.mark.parametrize("value", ["0", "-3", "soon", "1.5"])
def test_an_invalid_period_is_refused(value, monkeypatch):
    monkeypatch.setenv("RETENTION_DAYS", value)
    with pytest.raises(ImproperlyConfigured, match="RETENTION_DAYS"):
        env.optional_number("RETENTION_DAYS", minimum=1, maximum=100)


@pytest.mark.parametrize(
    "fields",
    [
        {"series": None, "night": None},
        {"state": "paused"},
        {"state": "cancelled"},
        {"shown_until": HIDDEN},
        {"incremental": True},  # Later tournaments copy its results.
    ],
    ids=str,
)
def test_only_finished_public_runs_of_a_series_expire(run, fields):
    Tournament.objects.filter(pk=run.pk).update(**fields)
    assert not prune()


def test_the_latest_public_run_is_kept_while_newer_runs_are_hidden(run):
    Tournament.objects.exclude(pk=run.pk).update(shown_until=HIDDEN)
    assert not prune()


def test_the_period_starts_when_the_results_are_published(run, clock):
    controls.set_visibility(tournament=run, actor=None, shown_until=HIDDEN)
    controls.set_visibility(tournament=run, actor=None)
    clock.shift(29 * DAY)
    assert not prune()
    clock.shift(2 * DAY)
    assert prune()


def test_a_run_is_kept_while_a_decision_or_an_extension_is_open(run, bobs_team):
    extension = Extension.objects.create(tournament=run, team=bobs_team, until=timezone.now())
    assert not prune()
    extension.delete()
    undecided = {"state": "undecided", "outcome": "", "representative": None}
    Job.objects.filter(pk=run.jobs.first().pk).update(**undecided)
    assert not prune()


@pytest.mark.parametrize("action", ["dispute", "ruling", "annulment", "re-run"])
def test_a_questioned_pairing_keeps_its_files(run, action, clock):
    job = run.jobs.first()
    match = job.matches.first()
    if action == "dispute":
        open_dispute(match=match, team=job.first.team, reason="Odd", actor=None)
    elif action == "ruling":
        apply_ruling(match=match, ruling="", reason="It was fair", actor=None)
    elif action == "annulment":
        job_controls.annul_job(job=job, actor=None)
    else:
        job_controls.requeue(job=job, actor=None)
        play_jobs()
        tick()
    clock.shift(31 * DAY)
    assert prune().matches == 6
    assert run.jobs.get(pruned_after_days=None) == job
    assert not job.matches.filter(replay_sha256="").exists()


def test_a_graded_series_expires_after_its_grades_are_published(run, course, clock, ada):
    grading = Grading.objects.create(
        course=course, series=run.series, name="Best", parts=parts_of(participation=5)
    )
    assert not prune()
    release(grading, ada)
    clock.shift(29 * DAY)
    assert not prune()
    clock.shift(2 * DAY)
    grading.refresh_from_db()
    calculated.refresh(grading)
    assert prune()
    assert calculated.is_current(grading)


def test_unpublished_grades_keep_a_series_until_the_course_is_archived(run, course):
    Grading.objects.create(course=course, series=run.series, name="Best")
    Course.objects.update(archived_at=run.finished_at)
    assert prune()


def test_a_run_with_its_own_grading_scheme_is_kept(run):
    Grading.objects.create(tournament=run, name="Final", published_at=run.finished_at)
    assert not prune()


def test_practice_is_kept_until_it_has_ended(practice):
    Practice.objects.update(state="waiting")
    assert prune().practice_matches == 0


def test_an_interrupted_pruning_leaves_whole_jobs_and_can_be_continued(run, monkeypatch):
    def interrupt(**_):
        raise KeyboardInterrupt

    monkeypatch.setattr(services, "JOBS_PER_BATCH", 2)
    with monkeypatch.context() as patch:
        patch.setattr(services, "record", interrupt)
        with pytest.raises(KeyboardInterrupt):
            prune()
    assert run.jobs.exclude(first_logs="").count() == 1
    assert Match.objects.filter(replay_sha256="").count() == 6
    assert prune().matches == 3
    assert run.events.filter(action="prune").count() == 1


def test_a_run_that_is_hidden_between_two_batches_keeps_its_other_jobs(run, monkeypatch):
    def hide_afterwards(work):
        matches = work()
        Tournament.objects.filter(pk=run.pk).update(shown_until=HIDDEN)
        return matches

    monkeypatch.setattr(services, "JOBS_PER_BATCH", 1)
    monkeypatch.setattr(services, "atomically", hide_afterwards)
    assert prune().matches == 3
