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
        yield "The account key travels readable: use the project's https:// address."
    try:
        if has_messages_of_php(client.ping()):
            yield (
                "PHP writes its messages into replies: the operator sets `php_admin_flag"
                " display_errors off` in the web server's configuration."
            )
        yield from _refusals(client, app)
    except NoServer as problem:
        yield f"There is no BOINC server at {client.url} that takes jobs: {problem}."
    except ServerAway as problem:
        yield f"The project does not take requests now: {problem}. Try again later."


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
            yield f"The project refuses a request that others take: {refusal}."
            return
    if client.has_template(app):
        yield (
            f"The project has templates of its own for the app {app}, with which some releases"
            f" refuse every job: the operator removes templates/{app}_in and templates/{app}_out."
        )


def held_up(copies: Sequence[str], app: str) -> str:
    """Why a job is not done, from what the server says of its copies."""
    if any(state.startswith("Completed") for state in copies):
        return (
            "A host has computed the task, but no validator looks at results: the operator adds"
            f" `sample_trivial_validator --app {app} --sleep_interval 1` to the daemons in"
            f" config.xml, with <pid_file>validator_{app}.pid</pid_file>."
        )
    if "In progress" in copies:
        return "A host has the task and has not reported it yet: give it more time with --job."
    return (
        "No host has taken the task: none is attached that wants work, the app has no version for"
        " their systems (bin/update_versions), or the project's daemons do not run (bin/start)."
    )


def _capital(sentence: str) -> str:
    return sentence[:1].upper() + sentence[1:]
