"""The `debug` command, which plays a team against its opponent's moves in a recorded match."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Mapping
from functools import partial
from typing import TYPE_CHECKING, Any, cast

from pacman_engine.agents import BASELINE
from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.failure_text import local_advice
from pacman_engine.cli.files import check_writable, write_json
from pacman_engine.cli.local.course_defaults import chosen_library, image_for_teams, load_course
from pacman_engine.cli.local.debugging import debug_session, debuggable_opener
from pacman_engine.cli.local.image_option import chosen_image
from pacman_engine.cli.local.keep_files import LocalTeam
from pacman_engine.cli.local.library_option import match_library
from pacman_engine.cli.local.logs_file import write_logs
from pacman_engine.cli.local.match_source import (
    LoadedMatch,
    load_match,
    result_of,
    with_json_errors,
)
from pacman_engine.cli.local.report import print_fault, print_output, print_summary
from pacman_engine.cli.local.site_images import site_image
from pacman_engine.client.errors import ClientError
from pacman_engine.match.log import log_for_display
from pacman_engine.match.recorded_opponent import (
    ErrorStatus,
    describe_repetition,
    error_status,
    find_divergence,
)
from pacman_engine.match.referee import MatchRecord
from pacman_engine.match.replay import faults_of, resimulate
from pacman_engine.match.text import escape_controls
from pacman_engine.runtime.pinned import RuntimeMissing, image_for, is_sha256, with_own_fuel_table
from pacman_engine.runtime.versions import METERED_BACKEND, is_supported
from pacman_engine.teams.faults import FaultKind, Side
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import TeamArchive, builtin_team
from pacman_engine.trials.standalone_match import Player, StandaloneMatch

if TYPE_CHECKING:
    from pacman_engine.client.course_settings import CourseSettings
    from pacman_engine.runtime import Image

_TIMEOUTS = {FaultKind.MOVE_TIME, FaultKind.WARNINGS, FaultKind.TOTAL_TIME}
_OTHER_IMAGE = (
    "Note: This computer does not have the match's runtime image, so timeouts may differ. To use "
    "that image, download it from the site and pass it with --image."
)
_WITHOUT_IMAGE = "To debug without the match's runtime image, add --image or --sandbox none."
_NO_SANDBOX = (
    "Note: The match was recorded with --sandbox {}. Code that depends on the time or on the "
    "order of a set may choose other moves here."
)


@with_json_errors
def run(options: argparse.Namespace) -> int:
    """Re-run the match, and start the report with whether the team's error is gone."""
    check_writable(options.save)
    recorded = load_match(options.replay, with_logs=True)
    replay = recorded.replay
    resimulate(replay)  # raises ReplayError for impossible moves, which would be blamed on a team
    local = LocalTeam(options.team, options.main, keeps=False)
    team = local.archive
    side = Side(options.side) if options.side else _side_of(team, recorded)
    library = _library(options, recorded)
    image = _image(options, recorded, team, library)
    with debug_session(options.sandbox) as session:
        start = partial(debuggable_opener, session, options.sandbox, image)
        baseline = builtin_team(BASELINE)
        own = Player("", team, open=start(team, local.sources))
        substitute = Player("", baseline, open=start(baseline, {}))
        match = StandaloneMatch.against_recording(
            replay, side, own, substitute, image, library, options.sandbox
        )
        record = match.play()
    match.locate_timeouts(record, [side])
    verdict = _verdict(recorded, record, side, is_timed=not session.active)
    if options.json:
        write_json("-", _document(recorded, record, side, image, verdict))
    else:
        _print_result(recorded, record, side, verdict[1])
    if options.save:
        write_json(options.save, record.replay)
        write_logs(options.save, record.replay, record.logs)
    return 0


def _print_result(recorded: LoadedMatch, record: MatchRecord, side: Side, summary: str) -> None:
    name, log = f"{recorded.replay[side]} ({side})", record.logs[side]
    print(summary)
    if log["fault"]:
        print_fault(name, log["fault"], local_advice(log["fault"]))
    elif find_divergence(recorded.replay, record.replay, side) is None:
        # After a divergence, the result says nothing about the recorded opponent.
        print_summary(record.replay)
    print_output(name, log)


def _verdict(
    recorded: LoadedMatch, record: MatchRecord, side: Side, *, is_timed: bool
) -> tuple[ErrorStatus, str]:
    """Return whether the recorded error recurred in the re-run, as a status and a message.

    The status is `CHANGED` if the re-run raised a different exception.
    """
    status = error_status(recorded.replay, record.replay, side)
    kinds = {fault.kind for fault in faults_of(recorded.replay) if fault.team is side}
    if status is ErrorStatus.GONE and not is_timed and kinds & _TIMEOUTS:
        return (
            ErrorStatus.NOT_REACHED,
            "To see whether the timeout is gone, run without a debugger.",
        )
    before, after = recorded.logs.get(side, {}).get("fault"), record.logs[side]["fault"]
    is_comparable = status is ErrorStatus.REPEATED and after["kind"] == FaultKind.CRASH
    if before and is_comparable and _origin(before) != _origin(after):
        return ErrorStatus.CHANGED, f"Your code now fails differently at move {after['move']}."
    return status, describe_repetition(recorded.replay, record.replay, side)


def _origin(fault: Mapping[str, Any]) -> tuple[str, list[str]]:
    """Identify an exception by its type and function, because edits change its line number."""
    functions = [frame["function"] for frame in fault["traceback"] if frame["own"]]
    return fault["message"].partition(":")[0], functions[-1:]


def _document(
    recorded: LoadedMatch,
    record: MatchRecord,
    side: Side,
    image: Image | None,
    verdict: tuple[ErrorStatus, str],
) -> dict[str, Any]:
    divergence = find_divergence(recorded.replay, record.replay, side)
    status, summary = verdict
    return {
        "side": str(side),
        "image": image and image.sha256,
        "recorded": recorded.document(),
        "played": result_of(record.replay),
        "divergence": divergence and divergence._asdict(),
        "error_status": str(status),
        "summary": summary,
        "log": log_for_display(record.logs[side]),
    }


def _side_of(team: TeamArchive, match: LoadedMatch) -> Side:
    """Return the user's side, or raise `UsageError` if it is unclear.

    Prefer the side that the site reports, then the only side that ran this code, then the only side
    that forfeited.
    """
    replay, own = match.replay, match.on_site.own_sides if match.on_site else []
    archives = replay.get("evidence", {}).get("archives", ())
    same_code = [
        side for side, sha256 in zip(Side, archives, strict=False) if sha256 == team.sha256
    ]
    for sides in (own, same_code, [fault.team for fault in faults_of(replay)]):
        if len(sides) == 1:
            return sides[0]
    choices = " or ".join(f"--side {side} for {replay[side]}" for side in Side)
    raise UsageError(escape_controls(f"Choose your team's side: {choices}."))


def _library(options: argparse.Namespace, match: LoadedMatch) -> Library | None:
    if "evidence" in match.replay:
        return match_library(match, options.library, may_log_in=not options.no_course)
    return chosen_library(options, _course(options))  # The replay does not name its library.


def _course(options: argparse.Namespace) -> CourseSettings | None:
    """Return the course's settings. They are loaded on first use, as loading prints a line."""
    if "course" not in options:
        options.course = load_course(options)
    return cast("CourseSettings | None", options.course)


def _image(
    options: argparse.Namespace, match: LoadedMatch, team: TeamArchive, library: Library | None
) -> Image | None:
    """Return the image named by `--image`, or else the match's image, or else the default one."""
    runtime = match.replay.get("evidence", {}).get("runtime", {})
    if options.sandbox != runtime.get("backend", options.sandbox):
        print(_NO_SANDBOX.format(escape_controls(str(runtime["backend"]))), file=sys.stderr)
    if options.sandbox != METERED_BACKEND or options.image is not None:
        return chosen_image(options.sandbox, options.image)
    is_pinned = runtime.get("backend") == METERED_BACKEND and is_sha256(runtime["image"])
    if is_pinned and match.on_site:
        return _site_match_image(match.on_site.site_url, runtime)
    if is_pinned and _is_available(runtime):
        return chosen_image(METERED_BACKEND, runtime["image"])
    course = _course(options)
    if is_pinned and course:
        try:
            site_image(course.site_url, runtime["image"])
        except ClientError as error:
            print(f"Note: {error}", file=sys.stderr)
        if _is_available(runtime):
            return chosen_image(METERED_BACKEND, runtime["image"])
    if runtime.get("backend") == METERED_BACKEND:
        print(_OTHER_IMAGE, file=sys.stderr)
    return image_for_teams(METERED_BACKEND, None, course, [team], library)


def _site_match_image(site_url: str, runtime: Mapping[str, str]) -> Image | None:
    try:
        site_image(site_url, runtime["image"])
    except ClientError as error:
        raise ClientError(f"{error}\n{_WITHOUT_IMAGE}", error.code) from error
    if not (_is_available(runtime) and is_supported(runtime["engine_version"], METERED_BACKEND)):
        raise UsageError(
            "This installation does not support the match's engine version. "
            f"Install the package from the site's Get started page.\n{_WITHOUT_IMAGE}"
        )
    return chosen_image(METERED_BACKEND, runtime["image"])


def _is_available(runtime: Mapping[str, str]) -> bool:
    try:
        image_for(METERED_BACKEND, runtime["engine_version"], with_own_fuel_table(runtime))
    except RuntimeMissing:
        return False
    return True
