"""The teams of `levels` and `spectators`. This script runs in the environment of a live site.

python -m benchmarks.load.submitters TEAMS SECONDS MASTER_PID
"""

from __future__ import annotations

import json
import os
import random
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any

import django

from benchmarks.load.process_usage import cpu_seconds
from pacman_engine.layout import layout_names
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from tests.live_site import direct_children

if TYPE_CHECKING:
    from tournament.domain.agents.models import Agent, Team
    from tournament.domain.tournaments.models import Tournament

_STUDENTS = Path(__file__).parents[1] / "students"
SAMPLES = ("baseline", "greedy", "pathfinder", "homebound", "tactician")
_THINKER = b"""\
import time
import homebound

def createTeam(firstIndex, secondIndex, isRed):
    agents = homebound.createTeam(firstIndex, secondIndex, isRed)
    for agent in agents:
        def choose(state, agent=agent, plain=agent.chooseAction):
            end = time.time() + 0.03
            while time.time() < end:
                for action in state.getLegalActions(agent.index):
                    state.generateSuccessor(agent.index, action)
            return plain(state)
        agent.chooseAction = choose
    return agents
"""
_POLL_SECONDS = 1.0
_GRACE_SECONDS = 300.0
_MAX_TRIAL_SECONDS = 1800.0
_REFERENCE_SECONDS = 30.0


def _archive(number: int) -> TeamArchive:
    students = [str(_STUDENTS / name) for name in ("search.py", "tracking.py")]
    name = [*students, *students, *SAMPLES, ""][number % 10]
    if name:
        return find_team(name)
    return TeamArchive({**find_team("homebound").files, "myTeam.py": _THINKER}, "myTeam.py")


def new_version(number: int) -> bytes:
    """Return a zip file with this team's code, which differs from all earlier ones."""
    code = _archive(number)
    return TeamArchive({**code.files, "version.py": b"# %d" % time.time_ns()}, code.main).to_zip()


def _upload(team: Team, number: int) -> Agent:
    from tournament.pipeline.submissions.uploads import upload

    data = new_version(number)
    return upload(team=team, user=team.members.get(), filename="team.zip", data=data)


def _waits(teams: list[Team], seconds: float, grace: float) -> dict[str, list[float]]:
    """Let each team submit once, and return the seconds until each stage could be seen.

    A stage that is not reached within `grace` seconds after the period is left out.
    """
    from tournament.domain.agents.models import Agent
    from tournament.domain.agents.selectors import with_details

    rng, start = random.Random(1), time.monotonic()
    due = {number: start + rng.uniform(0, seconds) for number in range(len(teams))}
    sent: dict[int, float] = {}
    waits: dict[str, dict[int, float]] = {"check": {}, "first level": {}, "final level": {}}
    while (due or sent) and time.monotonic() < start + seconds + grace:
        for number in [number for number, at in due.items() if at <= time.monotonic()]:
            sent[_upload(teams[number], number).pk] = due.pop(number)
        for agent in with_details(Agent.objects.filter(pk__in=list(sent))):
            trial, is_checked = getattr(agent, "trial", None), agent.check_row.is_over
            if is_checked and (trial is None or trial.state == "failed"):
                raise RuntimeError(f"{agent} got no level: {agent.check_row.report}")
            reached = (is_checked, agent.level, trial and trial.is_over)
            for stage, is_reached in zip(waits.values(), reached, strict=True):
                if is_reached:
                    stage.setdefault(agent.pk, time.monotonic() - sent[agent.pk])
            if all(reached):
                del sent[agent.pk]
        time.sleep(_POLL_SECONDS)
    return {name: list(stage.values()) for name, stage in waits.items()}


def make_team(number: int, code: TeamArchive) -> Team:
    """Create a team with an accepted submission for the tournament, which has no trial."""
    from tests import seed_site
    from tournament.classroom.teams.membership import create_team
    from tournament.core.files import store
    from tournament.domain.accounts.models import User
    from tournament.domain.agents.models import Agent, Check
    from tournament.domain.courses.models import FIRST

    seed_site.open_course()
    user = User.objects.create(username=f"s{number}", email=f"s{number}@example.org")
    team = create_team(user=user, name=f"Team {number}", course=FIRST)
    data = code.to_zip()
    agent = Agent.objects.create(
        team=team,
        version=1,
        state="ready",
        sha256=store.put(data),
        size=len(data),
        consent_at=team.created_at,
    )
    Check.objects.create(agent=agent, state="done")
    return team


def start_round_robin() -> Tournament:
    from tournament.domain.accounts.models import User
    from tournament.domain.courses.models import FIRST
    from tournament.pipeline.planning.drafts import create_tournament
    from tournament.pipeline.planning.start import start_tournament

    staff = User.objects.create(username="staff", email="staff@example.org")
    tournament = create_tournament(course=FIRST, name="League", actor=staff, layouts=layout_names())
    return start_tournament(tournament=tournament, actor=staff)


def _tournament_cores(master: int, work: Callable[[], object]) -> float:
    """Return the mean number of cores that the tournament's processes use during `work`."""
    from tournament.processes.master import NICE

    def used() -> float:
        nice = os.getpriority(os.PRIO_PROCESS, master) + NICE
        children = direct_children(master)
        return sum(
            cpu_seconds(pid) for pid in children if os.getpriority(os.PRIO_PROCESS, pid) == nice
        )

    began, before = time.monotonic(), used()
    work()
    return (used() - before) / (time.monotonic() - began)


def _measure(count: int, seconds: float, master: int) -> dict[str, Any]:
    from django.conf import settings

    from tournament.domain.agents.models import Trial

    def stored() -> int:
        return sum(512 * path.stat().st_blocks for path in settings.VAR.glob("store/*/*"))

    teams = [make_team(number, _archive(number)) for number in range(count)]
    before, idle = stored(), _waits(teams[:1], 0, _MAX_TRIAL_SECONDS)
    size = stored() - before
    tournament = start_round_robin()
    time.sleep(_REFERENCE_SECONDS / 3)
    alone, busy = _tournament_cores(master, lambda: time.sleep(_REFERENCE_SECONDS)), {}
    shared = _tournament_cores(master, lambda: busy.update(_waits(teams, seconds, _GRACE_SECONDS)))
    matches = [len(trial.report["matches"]) for trial in Trial.objects.filter(state="done")]
    return {
        "idle": idle,
        "busy": busy,
        "cores": {"alone": alone, "shared": shared},
        "bytes": size,
        "matches": sum(matches) / len(matches),
        "played": tournament.jobs.filter(state="done").count(),
        "left": tournament.jobs.filter(state="waiting").count(),
    }


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    print(json.dumps(_measure(int(sys.argv[1]), float(sys.argv[2]), int(sys.argv[3]))))
