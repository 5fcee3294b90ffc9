"""Helpers that resume the unfinished work in an earlier release's data, with a real master and
worker.
"""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from typing import Any

from tests.subprocesses import WAIT_TIMEOUT, Program
from tests.system.released.comparison import applies_today, difference, stored_rows

WITHOUT_OLD_IMAGE = {
    "agents.Agent",
    "agents.Check",
    "courses.InvitationMail",
    "games.Recheck",
    "lti.SentGrade",
    "lti.Transfer",
    "notices.NoticeMail",
    "notices.StaffMessageMail",
    "similarity.SimilarityCheck",
}
"""Models whose queued work a worker can finish without the release's runtime image."""
MANAGE = [sys.executable, "-u", "manage.py"]


def resume_work(expected: dict[str, Any]) -> Iterator[str]:
    """Run the queued upload checks, emails and transfers of grades, and yield a message for each
    difference from `expected`.
    """
    goals = [goal for goal in expected.get("after", []) if goal["model"] in WITHOUT_OLD_IMAGE]
    yield from _run_worker(goals, expected.get("mails", []))


def resume_everything(expected: dict[str, Any]) -> Iterator[str]:
    """Finish the tournaments and all queued work, and yield a message for each difference from
    `expected`.

    The tournaments need the release's runtime image.
    """
    subprocess.run([*MANAGE, "master", "--until-idle"], stdout=sys.stderr, check=True)
    where = {"job__tournament__name": "Halbzeit"}
    digests = stored_rows("tournaments.Match", ["digest"], where, ["job", "number"])
    yield from difference("the resumed tournament", [one for (one,) in digests], expected["end"])
    yield from _run_worker(expected.get("after", []), expected.get("mails", []))


def _run_worker(goals: list[dict[str, Any]], recipients: list[str]) -> Iterator[str]:
    if not goals:
        return
    with Program([*MANAGE, "worker"]) as worker:
        try:
            worker.await_true(lambda: not any(_unmet(goals)), limit=4 * WAIT_TIMEOUT)
        except AssertionError as log:
            yield f"The worker did not finish:\n{log}"
        worker.process.terminate()
        worker.await_end()
    yield from _unmet(goals)
    output = "\n".join(worker.lines)
    if "Traceback" in output:  # for example, a queued message names a task that no longer exists
        yield f"The worker raised an exception:\n{output}"
    yield from (f"no email was sent to {one}" for one in recipients if f"To: {one}" not in output)


def _unmet(goals: list[dict[str, Any]]) -> Iterator[str]:
    for goal in filter(applies_today, goals):
        found = stored_rows(goal["model"], goal["fields"], goal.get("where"), goal.get("order"))
        yield from difference(goal["what"], found, goal["rows"])
