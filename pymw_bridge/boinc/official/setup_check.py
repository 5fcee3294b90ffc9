"""The `python -m pymw_bridge.boinc check` command.

It tests whether an official BOINC project accepts PyMW tasks, using the same requests as a master,
and lists the changes that the project's operator must make.
"""

from __future__ import annotations

import argparse
import secrets
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from urllib.parse import urlsplit

from pymw_bridge.boinc.official.access import advice, create_client
from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.job_names import batch_name, job_name
from pymw_bridge.boinc.official.replies import (
    AccessDenied,
    NoServer,
    RequestRejected,
    ServerAway,
    has_php_messages,
)
from pymw_bridge.errors import TaskError
from pymw_bridge.interfaces.official import OfficialInterface
from pymw_bridge.master import Master

__all__ = ["check", "explain_delay", "find_problems"]


_LOCAL_HOSTS = ("127.0.0.1", "::1", "localhost")


def find_problems(client: Client, app: str) -> Iterator[str]:
    if urlsplit(client.url).scheme == "http" and urlsplit(client.url).hostname not in _LOCAL_HOSTS:
        yield "Your account key is being sent unencrypted. Use the project's https:// URL."
    try:
        if has_php_messages(client.ping()):
            yield (
                "The server's replies contain PHP warnings. Ask the project's operator to set"
                " `php_admin_flag display_errors off` in the web server configuration."
            )
        yield from _submission_problems(client, app)
    except NoServer as problem:
        yield f"No BOINC server that accepts jobs was found at {client.url}: {problem}."
    except ServerAway as problem:
        yield f"The project is not accepting requests at the moment: {problem}. Try again later."


def _submission_problems(client: Client, app: str) -> Iterator[str]:
    probes: Sequence[Callable[[], object]] = (
        client.batches,
        lambda: client.discard_batch(client.create_batch(app, batch_name())),
    )
    for probe in probes:
        try:
            probe()
        except AccessDenied as refusal:
            yield f"{_capitalise(advice(refusal, app))}."
            return
        except RequestRejected as refusal:
            yield f"The project rejected a standard request: {refusal}."
            return
    if client.has_template(app):
        yield (
            f"The project has its own templates for the app {app}, which makes some BOINC server"
            f" versions reject every job. Ask the project's operator to remove templates/{app}_in"
            f" and templates/{app}_out."
        )


def explain_delay(copies: Sequence[str], app: str) -> str:
    """Explain why a job has not finished, given the server's status texts for its copies."""
    if any(state.startswith("Completed") for state in copies):
        return (
            "A host has computed the task, but no validator is checking results. Ask the"
            f" project's operator to add `sample_trivial_validator --app {app} --sleep_interval 1`"
            f" to the daemons in config.xml, with <pid_file>validator_{app}.pid</pid_file>."
        )
    if "In progress" in copies:
        return (
            "A host has received the task but has not reported a result yet. To wait longer, run "
            "the check again with a larger --job value."
        )
    return (
        "No host has picked up the task. Check that an attached host is requesting work, that the"
        " app has a version for that host's platform (bin/update_versions), and that the"
        " project's daemons are running (bin/start)."
    )


def _capitalise(text: str) -> str:
    return text[:1].upper() + text[1:]


PROBLEMS_FOUND = 1
_RETENTION_WAIT = 30  # seconds by which a project that deletes outputs early has done so


def check(options: argparse.Namespace) -> int:
    client = create_client(options.project, None)
    try:
        found = list(find_problems(client, options.app))
    finally:
        client.close()
    print(*found, sep="\n", end="\n" * bool(found))
    if not found:
        print(f"{client.url} accepts tasks for the app {options.app}.", flush=True)
        if options.job:
            return _try_job(options.project, options.app, options.job)
        print("To check that tasks are computed and results are kept, add --job SECONDS.")
    return PROBLEMS_FOUND if found else 0


def _try_job(project: str, app: str, seconds: int) -> int:
    interface, key = OfficialInterface(project=project, app=app), f"check {secrets.token_hex(8)}"
    with Master(interface) as master:
        task = master.submit_task(_multiply, (6, 7), key=key)
        print(f"Waiting up to {seconds} seconds for a host to compute a small task.", flush=True)
        started = time.monotonic()
        try:
            task.result(timeout=seconds)
        except TimeoutError:
            print(interface.get_status()["trouble"] or explain_delay(interface.copies(task), app))
            return PROBLEMS_FOUND
        except TaskError as error:
            print(f"The test task failed: {error.message}.")
            return PROBLEMS_FOUND
        finally:
            task.cancel()
    print(f"A host computed the test task in {time.monotonic() - started:.0f} seconds.")
    return _try_output(project, key)


def _try_output(project: str, key: str) -> int:
    print(
        f"Waiting {_RETENTION_WAIT} seconds to check that the project keeps the task's output.",
        flush=True,
    )
    time.sleep(_RETENTION_WAIT)
    with closing(create_client(project, None)) as client:
        try:
            client.output(job_name(client.job_prefix(key), 1))
        except RequestRejected:
            print(
                "The project has already deleted the output, so programs would lose any result"
                " that they do not fetch immediately. Ask the project's operator to set"
                " delete_delay_hours in config.xml, then run bin/stop and bin/start."
            )
            return PROBLEMS_FOUND
        except ServerAway as problem:
            print(f"The project is not responding: {problem}. Try again later.")
            return PROBLEMS_FOUND
    print("Test passed: the task's output is still on the project's server.")
    return 0


def _multiply(one: int, other: int) -> int:
    return one * other
