"""Tests for which trial matches get the cores, and for how many cores they get."""

from __future__ import annotations

from datetime import timedelta

import pytest

from pacman_engine.trials.plan import MAX_MATCHES
from pymw_bridge import InterfaceException
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.pipeline.submissions.upload_factories import complete_check, upload_agent
from tournament.core.background import work
from tournament.domain.agents.models import Check
from tournament.domain.tournaments.models import Job
from tournament.pipeline.trial_matches import capacity, computers

pytestmark = pytest.mark.django_db
LONG = 10_000


@pytest.fixture
def lab(site, settings):
    settings.PYMW_INTERFACE, site.lab_cores = "celery", 12


def results_of(trial):
    return [(one["seed"], one["score"]) for one in trial.report["matches"]], trial.level


def test_one_trial_uses_every_idle_core_and_gets_the_same_level(site):
    alone = site.submit()
    assert site.finish(alone) == MAX_MATCHES
    site.start_master(4)
    parallel = site.submit()
    assert site.finish(parallel) == MAX_MATCHES / 4
    assert results_of(parallel) == results_of(alone)
    assert len(site.tasks) == 2 * MAX_MATCHES
    assert (parallel.worker_seconds, parallel.attempt) == (MAX_MATCHES, 1)


@pytest.mark.parametrize("seconds", [70, LONG])
def test_a_slow_team_delays_nobody_and_loses_no_work(seconds, site):
    slow = site.submit(seconds)
    site.run(130, step=10)
    assert site.finish(site.submit()) == MAX_MATCHES
    site.run(20, step=10)
    assert site.used(slow) == 150
    assert not any(task.cancelled() for task in site.tasks)


def test_a_slow_team_gets_its_first_result_before_quick_teams_finish(site):
    quick, slow = site.submit(3), site.submit(70)
    site.run(10)
    newcomer = site.submit(3)
    assert site.seconds_until(newcomer, level__isnull=False) == 3
    assert site.seconds_until(slow, level__isnull=False) <= 70
    assert max(site.used(quick), site.used(newcomer)) <= 6


def test_quick_trials_finish_one_after_the_other(site):
    trials = [site.submit() for _ in range(3)]
    waits = [site.finish(trial) for trial in trials]
    assert waits == [MAX_MATCHES + 2, MAX_MATCHES - 1, MAX_MATCHES - 1]


@pytest.mark.parametrize(("later", "overtakes"), [(10, True), (100, False)])
def test_a_cheaper_trial_overtakes_only_one_that_has_not_waited_long(later, overtakes, site, clock):
    first = site.submit(3)
    site.run(3)
    clock.shift(timedelta(seconds=later))
    site.finish(site.submit(1))
    assert (site.used(first) < 3 * MAX_MATCHES) == overtakes


def test_slow_teams_get_equal_cpu_time_whatever_their_matches_cost(site):
    trials = [site.submit(seconds) for seconds in (40, 120)]
    site.run(960, step=10)
    assert [site.used(trial) for trial in trials] == pytest.approx([480, 480], abs=120)


def test_only_a_few_matches_wait_in_memory(site):
    site.start_master(8)
    site.submit(LONG)
    site.run(10)
    site.has_practice, site.others = True, 8
    site.run(1)
    assert sum(not task.done() for task in site.tasks) == 1 + computers.MAX_PAUSED


def test_trials_leave_memory_for_every_other_match_and_check(site):
    def live():
        site.run(1)
        return sum(not task.done() for task in site.tasks)

    site.fitting = 4
    site.start_master(2)
    trials = [site.submit(LONG) for _ in range(2)]
    site.run(10)
    assert live() == 2
    site.has_practice, site.others = True, 2
    assert live() == 2, "one of them is paused"
    for trial, left in zip(trials, (1, 0), strict=True):
        Check.objects.filter(agent=trial.agent).update(state="running")
        assert live() == left
    Check.objects.update(state="done")
    assert live() == 1


@pytest.mark.database
def test_a_tournament_keeps_all_cores_but_one_until_they_are_idle(site, rivals):
    site.start_master(4)
    site.submit(LONG)
    site.run(2)
    assert len(site.playing()) == 4
    started_tournament(rivals)
    site.run(1)
    assert len(site.playing()) == 1
    for others in (4, 0, 4, 0, 0):  # the gaps between jobs
        site.others = others
        site.run(1)
        assert len(site.playing()) == 1
    site.others = 1  # the jobs run elsewhere
    site.run(capacity.LOAD_SECONDS + 1)
    assert len(site.playing()) == 3
    Job.objects.update(state="undecided")
    site.run(1)
    assert len(site.playing()) == 4


def test_a_tournament_keeps_its_cores_where_the_load_is_unknown(site, rivals, monkeypatch):
    monkeypatch.setattr(capacity, "runnable_threads", lambda: None)
    site.start_master(4)
    started_tournament(rivals)
    site.submit(LONG)
    site.run(20)
    assert len(site.playing()) == 1


@pytest.mark.parametrize(
    ("text", "threads"),
    [
        ("2.31 1.90 0.84 4/312 25933\n", 3),
        ("0.00 0.01 0.05 1/98 412\n", 0),
        ("0.00 0.00 0.00 0/0 0\n", None),  # Even the reader is not counted.
        ("", None),
        ("1 2 3 many", None),
        (None, None),
    ],
)
def test_the_load_is_the_number_of_other_runnable_threads(text, threads, tmp_path, monkeypatch):
    monkeypatch.setattr(capacity, "LOAD_FILE", tmp_path / "loadavg")
    if text is not None:
        capacity.LOAD_FILE.write_text(text)
    assert capacity.runnable_threads() == threads


def test_each_running_check_takes_a_core(site, bobs_team, bob, eves_team, eve):
    site.start_master(2)
    site.submit(LONG)
    checks = [upload_agent(bobs_team, bob), upload_agent(eves_team, eve)]
    for agent, left in zip(checks, (1, 0), strict=True):
        site.run(1)
        work.claim(Check, agent.check_row.pk)
        site.run(1)
        assert len(site.playing()) == left
    Check.objects.filter(state="running").update(lease_until=None)  # their worker has died
    site.run(1)
    assert (len(site.playing()), len(site.tasks)) == (2, 2)


@pytest.mark.database
def test_a_replaced_submission_gets_its_level_last_and_not_during_a_tournament(site, rivals):
    old = site.submit()
    team = old.agent.team
    complete_check(upload_agent(team, team.members.get()), {"verdict": "rejected"})
    started_tournament(rivals)
    assert site.seconds_until(old, level__isnull=False) == 1, "a rejection replaces nothing"
    new = site.submit(team=team)
    assert site.finish(new) == MAX_MATCHES
    assert not site.runner.step()
    Job.objects.update(state="undecided")
    assert site.finish(site.submit()) == MAX_MATCHES
    assert site.finish(old) == MAX_MATCHES - 1


@pytest.mark.database
def test_a_sample_submission_of_the_demo_gets_its_level_after_the_tournament(site, rivals):
    sample = site.submit()
    sample.agent.team.members.update(is_demo=True)
    started_tournament(rivals)
    assert not site.runner.step()
    Job.objects.update(state="undecided")
    assert site.finish(sample) == MAX_MATCHES
    started_tournament(rivals, name="Second")
    assert site.finish(site.submit(team=sample.agent.team)) == MAX_MATCHES, "a visitor's upload"


@pytest.mark.usefixtures("lab")
class TestLab:
    def test_idle_machines_take_what_the_server_cannot_start(self, site):
        trial = site.submit(10)
        site.run(3)
        assert (len(site.playing()), len(site.playing(in_lab=True))) == (1, 12)
        assert site.finish(trial) <= 5 * 11
        assert sum(not task.cancelled() for task in site.tasks) == MAX_MATCHES

    def test_a_lab_without_machines_delays_nothing(self, site):
        site.lab_cores = 0
        assert site.finish(site.submit()) == MAX_MATCHES

    def test_the_server_plays_the_matches_that_cannot_be_sent(self, site, monkeypatch):
        def refuse():
            raise InterfaceException("The broker cannot be used.")

        monkeypatch.setattr(computers, "lab_master", refuse)
        trial = site.submit()
        assert site.finish(trial) == MAX_MATCHES
        assert (trial.error, trial.level["is_minimum"]) == ("", False)

    def test_a_tournament_gets_the_whole_lab(self, site, rivals):
        site.submit(50)
        site.run(3)
        started_tournament(rivals)
        site.run(1)
        assert [task.pause_file is not None for task in site.tasks if not task.done()] == [True]

    @pytest.mark.parametrize("fault", ["fails", "is lost"])
    def test_the_server_plays_a_match_whose_machine(self, fault, site):
        trial = site.submit(2)
        site.run(1)
        broken = site.playing(in_lab=True)[0]
        if fault == "fails":
            broken.set_exception(RuntimeError("This worker does not provide the task."))
        else:
            broken.team = "no progress"
            site.costs[broken.team] = float("inf")
        site.finish(trial)
        again = [task for task in site.tasks if task.match == broken.match]
        assert [bool(task.pause_file) for task in again] == [False, True]
        assert (trial.error, trial.level["is_minimum"]) == ("", False)

    def test_code_that_runs_outside_the_sandbox_stays_on_the_server(self, site, settings):
        settings.NATIVE_TRUSTED = True
        trial = site.submit()
        Check.objects.update(report={"verdict": "ready", "plays_in": ["native"]})
        site.finish(trial)
        assert all(task.pause_file for task in site.tasks)
