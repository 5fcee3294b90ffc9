"""A master's trial runner with simulated processes, lab machines and time."""

from __future__ import annotations

from concurrent.futures import Future
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import pytest

from pymw_bridge import TaskState
from pymw_bridge.plain_json import check_plain
from pymw_bridge.task import Worker, Workers
from tests.pacman_engine.trials.trial_results import ended
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    SOURCE,
    complete_check,
    upload_agent,
)
from tournament.classroom.teams.membership import create_team
from tournament.core import lab_workers, memory
from tournament.core.failures import self_test
from tournament.domain.agents.models import Trial
from tournament.domain.courses.models import FIRST
from tournament.pipeline.submissions import trials
from tournament.pipeline.trial_matches import capacity, computers, runner, tasks


class Task(Future):
    def __init__(self, function, arguments):
        super().__init__()
        self.match, self.team = arguments[0], arguments[2][0]
        self.pause_file = None if function == lab_workers.TRIAL else Path(arguments[-1])
        self.state = TaskState.RUNNING if self.pause_file else TaskState.SENT
        self.progress = self.seconds = 0.0
        self.workers = Workers()

    @property
    def is_playing(self):
        is_paused = self.pause_file and self.pause_file.exists()
        return not self.done() and self.state is TaskState.RUNNING and not is_paused


class Site:
    """`results` gives the letter for a match, and `others` the load apart from trial matches."""

    def __init__(self, make_user):
        self._make_user, self._numbers = make_user, count()
        self.now, self.others, self.lab_cores, self.has_practice = 0.0, 0, 0, False
        self.tasks, self.costs = [], {}
        self.fitting, self.server_trouble = 100, None
        self.results = lambda match: "LW"[int(match["seed"]) % 2]
        self.start_master(1)

    def start_master(self, workers):
        self.runner = runner.TrialRunner(workers, lambda: None, lambda: self.has_practice)

    def submit_task(self, function, input_data, **options):
        if function == lab_workers.TRIAL:
            check_plain(list(input_data))
        self.tasks.append(Task(function, input_data))
        return self.tasks[-1]

    def leave(self):
        assert all(task.done() for task in self.tasks)

    def submit(self, seconds=1.0, team=None):
        """Queue the trial of a new submission, each of whose matches takes `seconds`."""
        number = next(self._numbers)
        team = team or create_team(
            user=self._make_user(f"s{number}"), name=f"T{number}", course=FIRST
        )
        agent = upload_agent(team, team.members.get(), SOURCE + b"# %d" % number)
        trials.queue(agent=complete_check(agent, READY))
        self.costs[agent.sha256] = seconds
        return agent.trial

    def playing(self, *, in_lab=False):
        return [one for one in self.tasks if one.is_playing and in_lab == (not one.pause_file)]

    def used(self, trial):
        return sum(task.seconds for task in self.tasks if task.team == trial.agent.sha256)

    def run(self, seconds, step=1.0):
        for _ in range(round(seconds / step)):
            self.runner.step()
            offers = [one for one in self.tasks if one.state is TaskState.SENT and not one.done()]
            for task in offers[: max(0, self.lab_cores - len(self.playing(in_lab=True)))]:
                task.state, task.workers.current = TaskState.RUNNING, Worker("worker", "lab-1")
            self.now += step
            for task in (*self.playing(), *self.playing(in_lab=True)):
                task.seconds += step
                task.progress = min(1.0, task.seconds / self.costs[task.team])
                if task.progress == 1:
                    played = ended(task.match, self.results(task.match))
                    task.set_result({**played, "cpu_seconds": task.seconds})
        self.runner.step()

    def seconds_until(self, trial, **fields):
        began = self.now
        while not Trial.objects.filter(pk=trial.pk, **fields).exists():
            assert self.now - began < 300
            self.run(1)
        trial.refresh_from_db()
        return self.now - began

    def finish(self, trial):
        return self.seconds_until(trial, state="done")


@pytest.fixture
def site(make_user, monkeypatch):
    found = Site(make_user)
    for module in (runner, capacity):
        monkeypatch.setattr(module, "time", SimpleNamespace(monotonic=lambda: found.now))
    for name in ("server_master", "lab_master"):
        monkeypatch.setattr(computers, name, lambda *workers: found)
    monkeypatch.setattr(capacity, "runnable_threads", lambda: found.others + len(found.playing()))
    monkeypatch.setattr(tasks.MatchTask, "check_lab_result", lambda *arguments: None)
    monkeypatch.setattr(memory, "live_matches", lambda: found.fitting)
    monkeypatch.setattr(self_test, "failure", lambda seconds: found.server_trouble)
    found.start_master(1)
    yield found
    found.runner.close()
