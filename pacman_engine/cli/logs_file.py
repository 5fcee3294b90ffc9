"""What the teams of a local match told, kept in a file beside its replay."""

from __future__ import annotations

import json
import sys
from collections.abc import Mapping
from pathlib import Path

from pacman_engine.cli.files import write_json
from pacman_engine.faults import Side
from pacman_engine.job_documents import MATCH, RESULT_FORMAT
from pacman_engine.match_log import LogDoc, stored_log
from pacman_engine.replay import Replay
from pacman_engine.schema import problems

LOGS_FORMAT = "pacman-logs/1"
_MAX_BYTES = 8_000_000
_SHAPE = {"format": str, "digest": str, "logs": MATCH[RESULT_FORMAT]["logs"]}
Logs = Mapping[Side, LogDoc]


def logs_beside(replay: str) -> Path:
    """Where the logs of a replay lie: ``match.logs.json`` beside ``match.json``."""
    path = Path(replay)
    return path.with_name(f"{path.name.removesuffix('.json')}.logs.json")


def write_logs(name: str, replay: Replay, logs: Logs) -> None:
    """Keep the logs beside a replay that was written, if that is a file."""
    if not logs or not Path(name).is_file():
        return
    told = {str(side): stored_log(log, by_call=True) for side, log in logs.items()}
    document = {"format": LOGS_FORMAT, "digest": replay["digest"], "logs": told}
    write_json(str(logs_beside(name)), document)


def read_logs(name: str, replay: Replay) -> Logs:
    """The logs beside a replay; none, with a word about it, if they are not of that match."""
    path = logs_beside(name)
    try:
        with path.open("rb") as file:
            document = json.loads(file.read(_MAX_BYTES))
    except FileNotFoundError:
        return {}
    except (ValueError, RecursionError):
        document = None
    if any(problems(document, _SHAPE)) or document["format"] != LOGS_FORMAT:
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
        return {side: document["logs"][str(side)] for side in Side}
    return {}
