"""Fetching a match from a site, given its ID or the URL of one of its pages."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING

from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import current_login
from pacman_engine.client.shell import command
from pacman_engine.client.site_urls import is_same_site, parse_url, strip_pasted
from pacman_engine.job.documents import MATCH_SCHEMAS, RESULT_FORMAT
from pacman_engine.match.log import LogDoc
from pacman_engine.match.replay import MAX_BYTES, Replay, ReplayError, parse_replay
from pacman_engine.match.schema import Shape, schema_errors
from pacman_engine.teams.faults import Side

if TYPE_CHECKING:
    from pacman_engine.client.connection import Connection

_LOGS: Shape = MATCH_SCHEMAS[RESULT_FORMAT]["logs"]
_NUMBER = "([0-9]{1,18})"
_ID = re.compile(f"#?{_NUMBER}")
_PREFIX = r"(?:/api/v1)?(?:/courses/[-\w]+)?"
_API_PATHS = {
    f"/matches/{_NUMBER}": "/matches/{}",
    f"/practice/{_NUMBER}(?:/matches)?/{_NUMBER}": "/practice/{}/matches/{}",
    f"/(?:agents|submissions)/{_NUMBER}/matches/{_NUMBER}": "/submissions/{}/matches/{}",
}
_HOST_AND_PATH = re.compile(r"(?:localhost|[-\w]+(?:\.[-\w]+)+)(?::[0-9]+)?(/[^?#]*).*")


@dataclass(frozen=True)
class MatchReference:
    """A match's path in the API. `site_url` is None for an ID, which refers to the login's site."""

    site_url: str | None
    path: str


@dataclass(frozen=True)
class SiteMatch:
    """A match from a site. `own_sides` are the sides on which the user's team played."""

    site_url: str
    url: str
    replay: Replay
    own_sides: list[Side]
    logs: dict[Side, LogDoc]


def parse_reference(text: str) -> MatchReference | None:
    """Return the match that an ID or URL refers to, or None if `text` is neither.

    Raises `ClientError` for the URL of another page.
    """
    text = strip_pasted(text)
    if found := _ID.fullmatch(text):
        return MatchReference(None, f"/matches/{int(found[1])}")
    if not text.lower().startswith(("http://", "https://")):
        bare = _HOST_AND_PATH.fullmatch(text)
        if not (bare and _api_path(bare[1])):
            return None
    url = parse_url(text)
    if path := _api_path(url.path):
        return MatchReference(url.origin, path)
    raise ClientError(
        "This is not the URL of a tournament, practice or trial match. Open the match on the "
        f"site and copy its URL, such as {url.origin}/matches/123/.",
        "not-a-match",
    )


def _api_path(path: str) -> str:
    for pattern, api_path in _API_PATHS.items():
        if found := re.fullmatch(f"{_PREFIX}{pattern}(?:/.*)?", path):
            return api_path.format(*map(int, found.groups()))
    return ""


def fetch_match(reference: MatchReference, *, with_logs: bool = False) -> SiteMatch:
    """Download a match, and optionally the logs that the user may read. Raises `ClientError`."""
    connection = connect_to(reference.site_url)
    try:
        match = connection.get(reference.path)
        replay = parse_replay(connection.download(f"{reference.path}/replay", max_bytes=MAX_BYTES))
        readable = [side for side in Side if with_logs and side in match["readable_logs"]]
        logs = {side: _log(connection, reference, side) for side in readable}
    except ReplayError as error:
        raise ClientError(
            f"Cannot read this match from {connection.site_url}. {error} Install the package from "
            "the site's Get started page.",
            "incompatible-site",
        ) from error
    except ClientError as error:
        raise _explained(error, connection) from error
    own = [side for side in Side if side in match["own_sides"]]
    return SiteMatch(connection.site_url, str(match["url"]), replay, own, logs)


def connect_to(site_url: str | None) -> Connection:
    """Connect to a match's site. The token is used only if the user is logged in to that site."""
    from pacman_engine.client.connection import Connection  # slow, and a file needs none

    login = current_login()
    if login and is_same_site(site_url or login.site_url, login.site_url):
        return login.connect()
    if site_url is None:
        raise ClientError(
            f"There is no file with this name. To open a match by its ID, run `{command()} login "
            "URL` first, or pass the match's URL instead.",
            "not-logged-in",
        )
    return Connection(site_url)


def _log(connection: Connection, reference: MatchReference, side: Side) -> LogDoc:
    log: LogDoc = connection.get(f"{reference.path}/logs/{side}")["logs"][side]
    for error in schema_errors(log, _LOGS[side], "The log"):
        raise ReplayError(error)
    return log


def _explained(error: ClientError, connection: Connection) -> ClientError:
    """Return the error with the site's generic message replaced by one about the match."""
    site = connection.site_url
    messages = {
        "not-found": f"{site} has no such match. Check the ID or URL.",
        "token-required": f"This match is not public. Run `{command('login', site)}` first.",
        "forbidden": "Only the teams involved and the course's staff can see this match.",
    }
    return ClientError(messages.get(error.code, str(error)), error.code)
