"""The `.logs.json` file that stores the teams' logs next to the replay of a local match."""

from __future__ import annotations

import json
import sys
from collections.abc import Mapping
from pathlib import Path

from pacman_engine.cli.files import write_json
from pacman_engine.job.documents import MATCH_SCHEMAS, RESULT_FORMAT
from pacman_engine.match.log import LogDoc, stored_log
from pacman_engine.match.replay import Replay
from pacman_engine.match.schema import Shape, schema_errors
from pacman_engine.teams.faults import Side

LOGS_FORMAT = "pacman-logs/1"
_MAX_BYTES = 8_000_000
_LOGS: Shape = MATCH_SCHEMAS[RESULT_FORMAT]["logs"]
_SCHEMAS = [  # A file from the site's API has only one side.
    {"format": str, "digest": str, "logs": {side: _LOGS[side] for side in sides}}
    for sides in (("red", "blue"), ("red",), ("blue",))
]
Logs = Mapping[Side, LogDoc]


def logs_path(replay: str) -> Path:
    """Return the path of a replay's log file, such as `match.logs.json` for `match.json`."""
    path = Path(replay)
    return path.with_name(f"{path.name.removesuffix('.json')}.logs.json")


def write_logs(name: str, replay: Replay, logs: Logs) -> None:
    """Write the teams' logs from a match to a `.logs.json` file next to the replay file `name`.

    Do nothing if there are no logs, or if `name` is not a regular file (for example, a pipe).
    """
    if not logs or not Path(name).is_file():
        return
    stored = {str(side): stored_log(log, by_call=True) for side, log in logs.items()}
    document = {"format": LOGS_FORMAT, "digest": replay["digest"], "logs": stored}
    write_json(str(logs_path(name)), document)


def read_logs(name: str, replay: Replay) -> Logs:
    """Return the logs stored next to the replay file `name`, or an empty dict if there are none.

    A log file that is invalid or belongs to another match is ignored, with a message on stderr.
    """
    path = logs_path(name)
    try:
        with path.open("rb") as file:
            document = json.loads(file.read(_MAX_BYTES))
    except FileNotFoundError:
        return {}
    except ValueError, RecursionError:
        document = None
    is_valid = any(not any(schema_errors(document, schema)) for schema in _SCHEMAS)
    if not is_valid or document["format"] != LOGS_FORMAT:
        print(
            f"Cannot read the logs in {path}. Showing the match without the agents' output.",
            file=sys.stderr,
        )
    elif document["digest"] != replay["digest"]:
        print(
            f"{path} belongs to a different match. Showing this match without the agents' output.",
            file=sys.stderr,
        )
    else:
        return {side: document["logs"][str(side)] for side in Side if side in document["logs"]}
    return {}
