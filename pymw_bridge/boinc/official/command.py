"""`python -m pymw_bridge.boinc check`: looks at a project as a master does."""

from __future__ import annotations

import argparse
import secrets
import time
from contextlib import closing

from pymw_bridge.boinc.official.access import client_of
from pymw_bridge.boinc.official.checkup import findings, held_up
from pymw_bridge.boinc.official.names import job_name
from pymw_bridge.boinc.official.replies import Refused, ServerAway
from pymw_bridge.errors import TaskError
from pymw_bridge.interfaces.official import OfficialInterface
from pymw_bridge.master import Master

__all__ = ["check"]

TO_CHANGE = 1
_KEPT = 30  # seconds in which a project that deletes outputs has done so


def check(options: argparse.Namespace) -> int:
    """Say what must be changed; exit code 1 if there is something."""
    client = client_of(options.project, None)
    try:
        found = list(findings(client, options.app))
    finally:
        client.close()
    print(*found, sep="\n", end="\n" * bool(found))
    if not found:
        print(f"{client.url} accepts tasks for the app {options.app}.", flush=True)
        if options.job:
            return _try_job(options.project, options.app, options.job)
        print("To check that tasks are computed and results are kept, add --job SECONDS.")
    return TO_CHANGE if found else 0


def _try_job(project: str, app: str, seconds: int) -> int:
    interface, key = OfficialInterface(project=project, app=app), f"check {secrets.token_hex(8)}"
    with Master(interface) as master:
        task = master.submit_task(_answer, (6, 7), key=key)
        print(f"Waiting up to {seconds} seconds for a host to compute a small task.", flush=True)
        began = time.monotonic()
        try:
            task.result(timeout=seconds)
        except TimeoutError:
            print(interface.get_status()["trouble"] or held_up(interface.copies(task), app))
            return TO_CHANGE
        except TaskError as error:
            print(f"The test task failed: {error.message}.")
            return TO_CHANGE
        finally:
            task.cancel()
    print(f"A host computed the test task in {time.monotonic() - began:.0f} seconds.")
    return _try_output(project, key)


def _try_output(project: str, key: str) -> int:
    print(f"Waiting {_KEPT} seconds to check that the project keeps the task's output.", flush=True)
    time.sleep(_KEPT)
    with closing(client_of(project, None)) as client:
        try:
            client.output(job_name(client.root_of(key), 1))
        except Refused:
            print(
                "The project has already deleted the output, so programs would lose any result"
                " that they do not fetch immediately. Ask the project's operator to set"
                " delete_delay_hours in config.xml, then run bin/stop and bin/start."
            )
            return TO_CHANGE
        except ServerAway as problem:
            print(f"The project is not responding: {problem}. Try again later.")
            return TO_CHANGE
    print("Test passed: the task's output is still on the project's server.")
    return 0


def _answer(one: int, other: int) -> int:
    return one * other
