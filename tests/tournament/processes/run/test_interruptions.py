"""Tests that a run resumes after a signal or a full disk, and that two runs cannot overlap."""

from __future__ import annotations

import os
import shlex
import signal
import subprocess

import pytest

from tests.subprocesses import Program, await_gone, descendants

OPTIONS = ("--rounds", "4", "--length", "200", "--workers", "1")
PAIRINGS = 12
GROW_UNTIL_IT_FITS = """
mount -t tmpfs -o size=4k none disk || exit
for size in 4 300 1200 1600 2000 2400 2800 3200 3600 4000 5000 6000 8000 12000 40000; do
    mount -o remount,size=${{size}}k disk
    {run} >/dev/null && break
    echo "exit code $?" >&2
done
cp -r disk/results disk/results-private .
"""


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL], ids=str)
def test_an_interrupted_run_leaves_no_process_and_resumes(three_teams, number):
    workspace = three_teams
    with Program(workspace.argv(*OPTIONS), workspace.environment) as run:
        run.await_line("^Pairings")
        run.await_true(workspace.played)
        children = descendants(run.process.pid)
        (os.killpg if number == signal.SIGINT else os.kill)(run.process.pid, number)
        assert run.await_end() == (-number if number == signal.SIGKILL else 130)
        for pid in children:
            await_gone(pid)
    assert "Traceback" not in "".join(run.lines)
    finished = "SELECT id, attempt, finished_at FROM tournaments_job WHERE state = 'done'"
    before = set(workspace.query(finished))
    assert 0 < len(before) < PAIRINGS

    workspace.run(*OPTIONS)
    assert before < set(workspace.query(finished))
    assert (workspace.played(), len(workspace.digests())) == (PAIRINGS, 3 * PAIRINGS)


def test_a_second_run_is_rejected_and_interrupted_checks_are_repeated(three_teams):
    workspace = three_teams
    workspace.add("Snails", extra="\nfor _ in range(3_000_000): pass\n")
    with Program(workspace.argv(), workspace.environment) as first:
        first.await_line("^Checks")
        first.await_true(lambda: workspace.query("SELECT 1 FROM agents_check WHERE attempt"))
        os.kill(first.process.pid, signal.SIGSTOP)
        assert str(workspace.private) in workspace.run(code=2).stderr
        children = descendants(first.process.pid)
        os.kill(first.process.pid, signal.SIGKILL)
        for pid in children:
            await_gone(pid)
    workspace.run()
    assert len(workspace.teams()) == 4


@pytest.mark.system
def test_a_full_disk_gives_one_message_and_the_run_continues_when_there_is_space(three_teams):
    workspace = three_teams
    (workspace.path / "disk").mkdir()
    run = shlex.join(workspace.argv("--out", "disk/results", "--gifs"))
    done = subprocess.run(
        ["unshare", "--map-root-user", "--mount", "sh", "-c", GROW_UNTIL_IT_FITS.format(run=run)],
        cwd=workspace.path,
        env=os.environ | workspace.environment,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stderr
    lines = done.stderr.splitlines()
    assert len(lines) >= 6
    assert all("disk is full" in line for line in lines[::2]), done.stderr
    assert set(lines[1::2]) == {"exit code 2"}
    assert (workspace.played(), len(list(workspace.out.rglob("*.gif")))) == (3, 3)
