"""Tests that kill the site's real processes at critical points and check that no work is lost."""

from __future__ import annotations

import os
import signal
from contextlib import suppress
from itertools import chain
from pathlib import Path

import pytest

from tests.live_site import Site, direct_children
from tests.subprocesses import await_gone, descendants, parent_of

pytestmark = pytest.mark.stack

TEAMS = (
    ("bob", "Night Owls", "slow-greedy"),  # A check that takes seconds is easy to interrupt.
    ("eve", "Early Birds", "wanderer"),
    ("kim", "Late Risers", "baseline"),
)
JOBS = 3


def kill(site: Site, pid: int) -> None:
    """Kill a process, and wait until its descendants have exited without help from the supervisor
    (`manage.py up`).
    """
    family = descendants(pid)
    os.kill(site.pid, signal.SIGSTOP)
    try:
        with suppress(ProcessLookupError):  # the process may have just exited
            os.kill(pid, signal.SIGKILL)
        for one in (pid, *family):
            await_gone(one)
    finally:
        os.kill(site.pid, signal.SIGCONT)


def upload(site: Site, *teams: tuple[str, str, str]) -> None:
    site.run("-m", "tests.seed_site", "teams", *chain(*teams))


def one_row(site: Site, table: str, state: str) -> int | None:
    return site.value(f"SELECT id FROM {table} WHERE state = ? LIMIT 1", state)


def children(site: Site, name: str) -> list[int]:
    """Wait until the named process (web, worker or master) has children, and return their PIDs."""
    parent = site.process(name)
    found = site.wait_for(lambda: direct_children(parent), f"{name} has children")
    assert isinstance(found, list)
    return found


def has_image(pid: int) -> bool:
    """Return True if the process has loaded the compiled code of a runtime image."""
    try:
        return "/compiled/" in Path(f"/proc/{pid}/maps").read_text()
    except FileNotFoundError, ProcessLookupError:
        return False


def players(site: Site, name: str) -> list[int]:
    """Return the PIDs of the named process's descendants that have loaded a runtime image."""
    return [pid for pid in descendants(site.process(name)) if has_image(pid)]


def finished(site: Site) -> bool:
    gifs = site.value("SELECT COUNT(*) FROM replays_gif WHERE state = 'done'")
    state = site.value("SELECT state FROM tournaments_tournament")
    return state == "finished" and gifs == JOBS


def assert_everything_once(site: Site) -> None:
    checks = site.rows("SELECT state, COUNT(*) FROM agents_check GROUP BY state")
    assert checks == [("done", len(TEAMS))]
    assert site.rows("SELECT state, COUNT(*) FROM tournaments_job GROUP BY state") == [
        ("done", JOBS)
    ]
    matches = site.rows("SELECT job_id, number FROM tournaments_match")
    assert len(matches) == len(set(matches)) == 3 * JOBS
    gifs = site.rows("SELECT state, COUNT(DISTINCT match_id) FROM replays_gif GROUP BY state")
    assert gifs == [("done", JOBS)]
    assert site.rows("SELECT * FROM tournaments_fault") == []


def test_all_work_finishes_exactly_once_whichever_process_is_killed(tmp_path: Path):
    with Site(tmp_path, WEB_PROCESSES="2") as site:
        site.run("-m", "tests.seed_site", "people")
        assert_several_web_processes_beside_one_master(site)
        kill_while_uploads_are_checked(site)
        site.run("-m", "tests.seed_site", "start", "Spring cup", "300", "server")
        kill_while_matches_are_played(site)
        site.kill()  # kills all processes at once
        site.start(PYMW_INTERFACE="fallback")
        site.wait_for(lambda: finished(site), "the tournament is finished, with its pictures")
        assert_everything_once(site)
        assert children(site, "master")
        kill(site, site.process("master"))


def assert_several_web_processes_beside_one_master(site: Site) -> None:
    site.wait_for(lambda: len(children(site, "web")) == 2, "two processes serve")
    site.wait_for(lambda: site.value("SELECT owner FROM tournaments_masterseat"), "a master sits")
    with pytest.raises(AssertionError, match="Another master is running"):
        site.run("manage.py", "master", "--until-idle")  # exits even if it gets the lease


def kill_while_uploads_are_checked(site: Site) -> None:
    worker = site.process("worker")
    kill(site, children(site, "worker")[0])  # this child may hold the queue's lock
    upload(site, TEAMS[0])
    site.wait_for(lambda: one_row(site, "agents_check", "running"), "a check runs")
    for pid in children(site, "worker"):
        kill(site, pid)
    again = "SELECT id FROM agents_check WHERE state = 'running' AND attempt > 0"
    site.wait_for(lambda: site.value(again), "the check runs again")
    assert site.process("worker") == worker
    assert "Traceback" not in site.log()
    kill(site, worker)
    upload(site, *TEAMS[1:])
    kill(site, site.process("web"))
    ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
    site.wait_for(lambda: site.value(ready) == len(TEAMS), "all agents are ready")


def kill_while_matches_are_played(site: Site) -> None:
    site.wait_for(lambda: players(site, "master"), "a match is played")
    assert_no_fork_of_a_player(site)
    kill(site, site.process("master"))
    site.wait_for(lambda: one_row(site, "tournaments_job", "running"), "a job runs again")
    kill(site, children(site, "master")[-1])
    site.wait_for(lambda: one_row(site, "tournaments_job", "done"), "a job is done")
    kill(site, site.process("worker"))


def assert_no_fork_of_a_player(site: Site) -> None:
    """Assert that no process was forked from one that had loaded a runtime image.

    Such a fork would inherit the thread and lock state of its parent's wasmtime engine.
    """
    loaded = players(site, "master") + players(site, "worker")
    assert players(site, "worker")
    assert not any(has_image(parent_of(pid)) for pid in loaded)
    assert not has_image(site.process("web"))
