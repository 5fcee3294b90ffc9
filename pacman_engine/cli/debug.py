"""The `debug` command, which plays a team against its opponent's moves in a recorded match."""

from __future__ import annotations

import argparse
import sys
from typing import TYPE_CHECKING

from pacman_engine.agents import BASELINE
from pacman_engine.cli.debugging import breakpoints
from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.files import check_writable, read_replay, write_json
from pacman_engine.cli.image_option import chosen_image
from pacman_engine.cli.logs_file import write_logs
from pacman_engine.cli.report import print_fault, print_output, print_summary
from pacman_engine.faults import Side
from pacman_engine.fuel import METERED_BACKEND
from pacman_engine.pinned_runtime import RuntimeMissing, image_for
from pacman_engine.playback.escape import escape_controls
from pacman_engine.recorded_opponent import RecordedMatch, describe_repetition
from pacman_engine.referee import play_match
from pacman_engine.replay import Replay, faults_of, resimulate
from pacman_engine.teams.backends import opener
from pacman_engine.teams.upload.archive import TeamArchive, builtin_team, find_team
from pacman_engine.timeout_search import TeamTimeouts
from pacman_engine.versions import version_of

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

_OTHER_IMAGE = (
    "Note: This computer does not have the match's runtime image, so timeouts may differ. To use "
    "that image, download it from the site and pass it with --image."
)
_NO_SANDBOX = (
    "Note: The match was recorded with another --sandbox. Code that depends on the time or on the "
    "order of a set may choose other moves here."
)


def run(options: argparse.Namespace) -> int:
    """Play the match again, and print the team's output, its error and the first difference."""
    check_writable(options.save)
    replay = read_replay(options.replay)
    resimulate(replay)  # raises ReplayError for impossible moves, which would be blamed on a team
    team = find_team(options.team, options.main)
    side = Side(options.side) if options.side else _side_of(team, replay)
    image = _image(options, replay)
    own, substitute = (
        opener(options.sandbox, one, image) for one in (team, builtin_team(BASELINE))
    )
    match = RecordedMatch(replay, side, own, substitute, version_of(image))
    with breakpoints():
        record = play_match(match.spec, match.red, match.blue, limits=match.limits)
    contestant = match.red if side is Side.RED else match.blue
    TeamTimeouts(team, image, contestant.options).update_log(record, side)
    name, log = f"{replay[side]} ({side})", record.logs[side]
    print_summary(record.replay)
    print_output(name, log)
    if log["fault"]:
        print_fault(name, log["fault"])
    print(f"\n{describe_repetition(replay, record.replay, side)}")
    if options.save:
        write_json(options.save, record.replay)
        write_logs(options.save, record.replay, record.logs)
    return 0


def _side_of(team: TeamArchive, replay: Replay) -> Side:
    """Return the only side that ran this code, or else the only side that forfeited."""
    archives = replay.get("evidence", {}).get("archives", ())
    same_code = [
        side for side, sha256 in zip(Side, archives, strict=False) if sha256 == team.sha256
    ]
    for sides in (same_code, [fault.team for fault in faults_of(replay)]):
        if len(sides) == 1:
            return sides[0]
    choices = " or ".join(f"--side {side} for {replay[side]}" for side in Side)
    raise UsageError(escape_controls(f"Choose your team's side: {choices}."))


def _image(options: argparse.Namespace, replay: Replay) -> Image | None:
    """Return the image named by `--image`, or else the match's image, or else the newest one."""
    runtime = replay.get("evidence", {}).get("runtime", {})
    if options.sandbox != runtime.get("backend", options.sandbox):
        print(_NO_SANDBOX, file=sys.stderr)
    elif runtime and options.sandbox == METERED_BACKEND and options.image is None:
        try:
            image_for(METERED_BACKEND, runtime["engine_version"], runtime)
        except RuntimeMissing:
            print(_OTHER_IMAGE, file=sys.stderr)
        else:
            return chosen_image(METERED_BACKEND, runtime["image"])
    return chosen_image(options.sandbox, options.image)
