"""Whether a project is set up for masters, and what its operator must change if not."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from urllib.parse import urlsplit

from pymw_bridge.boinc.official.access import advice
from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.names import batch_name
from pymw_bridge.boinc.official.replies import (
    NoAccess,
    NoServer,
    Refused,
    ServerAway,
    has_messages_of_php,
)

__all__ = ["findings", "held_up"]

_LOCAL = ("127.0.0.1", "::1", "localhost")


def findings(client: Client, app: str) -> Iterator[str]:
    """Sentences that say what is not as it should be; none if tasks can be submitted."""
    if urlsplit(client.url).scheme == "http" and urlsplit(client.url).hostname not in _LOCAL:
        yield "Your account key is being sent unencrypted. Use the project's https:// URL."
    try:
        if has_messages_of_php(client.ping()):
            yield (
                "The server's replies contain PHP warnings. Ask the project's operator to set"
                " `php_admin_flag display_errors off` in the web server configuration."
            )
        yield from _refusals(client, app)
    except NoServer as problem:
        yield f"No BOINC server that accepts jobs was found at {client.url}: {problem}."
    except ServerAway as problem:
        yield f"The project is not accepting requests at the moment: {problem}. Try again later."


def _refusals(client: Client, app: str) -> Iterator[str]:
    questions: Sequence[Callable[[], object]] = (
        client.batches,
        lambda: client.discard_batch(client.create_batch(app, batch_name())),
    )
    for ask in questions:
        try:
            ask()
        except NoAccess as refusal:
            yield f"{_capital(advice(refusal, app))}."
            return
        except Refused as refusal:
            yield f"The project rejected a standard request: {refusal}."
            return
    if client.has_template(app):
        yield (
            f"The project has its own templates for the app {app}, which makes some BOINC server"
            f" versions reject every job. Ask the project's operator to remove templates/{app}_in"
            f" and templates/{app}_out."
        )


def held_up(copies: Sequence[str], app: str) -> str:
    """Why a job is not done, from what the server says of its copies."""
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


def _capital(sentence: str) -> str:
    return sentence[:1].upper() + sentence[1:]
