"""Loading the match named on the command line, from a replay file or from a site."""

from __future__ import annotations

import argparse
import os
from collections.abc import Callable
from dataclasses import dataclass
from functools import wraps
from typing import Any

from pacman_engine.cli.files import read_replay, write_json
from pacman_engine.cli.local.logs_file import Logs, read_logs
from pacman_engine.client.errors import ClientError
from pacman_engine.client.site_match import SiteMatch, fetch_match, parse_reference
from pacman_engine.match.replay import Replay, Winner

_RESULT_KEYS = ("red", "blue", "layout_name", "seed", "score", "end", "faults", "digest")


@dataclass(frozen=True)
class LoadedMatch:
    """A replay with its logs. `on_site` is None if the replay came from a file."""

    replay: Replay
    logs: Logs
    on_site: SiteMatch | None = None

    def document(self) -> dict[str, Any]:
        """Return the match's URL and result for `--json`."""
        return {"url": self.on_site and self.on_site.url, **result_of(self.replay)}


def load_match(text: str, *, with_logs: bool = False) -> LoadedMatch:
    """Load the replay file `text`. If there is no such file, `text` may be a match's ID or URL."""
    is_file = os.path.exists(text) and not os.path.isdir(text)  # a pipe counts as a file
    reference = None if is_file else parse_reference(text)
    if reference is None:
        replay = read_replay(text)
        return LoadedMatch(replay, read_logs(text, replay) if with_logs else {})
    found = fetch_match(reference, with_logs=with_logs)
    return LoadedMatch(found.replay, found.logs, found)


def with_json_errors(
    command: Callable[[argparse.Namespace], int],
) -> Callable[[argparse.Namespace], int]:
    """Decorate a command, so that with `--json` it reports errors as the site's commands do."""

    @wraps(command)
    def run(options: argparse.Namespace) -> int:
        try:
            return command(options)
        except Exception as error:
            if options.json and not isinstance(error, BrokenPipeError):
                code = error.code if isinstance(error, ClientError) else "usage"
                write_json("-", {"error": {"code": code, "message": str(error)}})
            raise

    return run


def result_of(replay: Replay) -> dict[str, Any]:
    """Return a match's result, with the keys that `play --json` uses."""
    return {
        **{name: replay[name] for name in _RESULT_KEYS},
        "winner": str(Winner.by_score(replay["score"])),
        "moves": len(replay["moves"]),
    }
