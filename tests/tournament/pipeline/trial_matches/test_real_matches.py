"""Tests for trial matches in real processes and the sandbox."""

from __future__ import annotations

import json
import os
import signal

import pytest

from pacman_engine import errands
from pacman_engine.match.rerun import rerun_match
from pacman_engine.teams.upload.archive import builtin_team, read_archive
from pacman_engine.trials.plan import next_match
from pymw_bridge.plain_json import check_plain
from tests.tournament.pipeline.submissions.upload_factories import ready_agent
from tests.tournament.pipeline.trial_matches.real_trials import play_trials
from tests.tournament.web.library.games import set_game
from tournament.core.files import store
from tournament.domain.agents.models import Trial
from tournament.domain.courses.models import FIRST
from tournament.pipeline.submissions import trials
from tournament.pipeline.trial_matches import computers
from tournament.pipeline.trial_matches.tasks import MatchTask, WrongResult

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("short_trials", "runtime_image")]


@pytest.fixture
def trial(bobs_team, bob):
    set_game(FIRST, length=40)
    agent = ready_agent(bobs_team, bob)
    trials.queue(agent=agent)
    return agent.trial


def test_killed_processes_lose_no_trial_and_its_matches_can_be_verified(
    trial, runtime_image, monkeypatch
):
    masters, killed, start = [], set(), computers.server_master
    monkeypatch.setattr(
        computers, "server_master", lambda n: masters.append(start(n)) or masters[0]
    )

    def kill_twice():
        pids = set(masters[0].status()["interface"]["worker_pids"]) - killed
        if Trial.objects.get().level and pids and len(killed) < 2:
            killed.add(pid := min(pids))
            os.kill(pid, signal.SIGKILL)

    play_trials(kill_twice, workers=2)
    trial.refresh_from_db()
    assert (len(killed), trial.state, trial.level["is_minimum"]) == (2, "done", False)
    assert trial.worker_seconds > 0
    match = trial.report["matches"][0]
    replay = json.loads(store.get(match["replay"]))
    teams = [read_archive(store.path(trial.agent.sha256)), builtin_team(match["opponent"])]
    assert rerun_match(replay, teams, runtime_image) == replay


def test_a_lab_machine_must_return_legal_moves_of_the_right_teams(
    trial, runtime_image, tmp_path, monkeypatch
):
    task = MatchTask.of(trial, next_match(trial.report))
    (tmp_path / "team").write_bytes(store.get(trial.agent.sha256))
    monkeypatch.chdir(tmp_path)

    def played(**changes):
        match = {**task.match, **changes}
        return errands.trial(match, runtime_image.sha256, ["team"], task.game, progress=print)

    right = played()
    check_plain(right)
    task.check_lab_result(right)
    forged = {**right, "replay": {**right["replay"], "score": 9}}
    for wrong in (played(opponent="greedy"), played(seed="other"), forged):
        with pytest.raises(WrongResult):
            task.check_lab_result(wrong)


@pytest.mark.usefixtures("real_priorities")
def test_the_processes_for_trial_matches_have_a_lower_priority_than_the_master():
    with computers.server_master(1) as master:
        assert master.submit_task("os:nice", (0,)).result() == min(os.nice(0) + 1, 19)
