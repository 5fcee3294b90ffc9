"""The `verify` command, which checks that replays are valid and can also re-run their agents."""

from __future__ import annotations

import argparse
from typing import TYPE_CHECKING

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.local.archives import ArchiveMismatch, find_archive
from pacman_engine.cli.local.image_option import ensure_compiled, given_image
from pacman_engine.cli.local.library_option import match_library
from pacman_engine.cli.local.match_source import LoadedMatch, load_match
from pacman_engine.cli.local.site_images import site_image
from pacman_engine.cli.progress import STARTING, Progress
from pacman_engine.match.replay import Replay, Winner, unsupported_rules_error
from pacman_engine.match.replay import verify as verify_replay
from pacman_engine.match.rerun import (
    first_difference,
    fuel_note,
    rerun_match,
    unsupported_version_error,
)
from pacman_engine.match.text import format_count
from pacman_engine.rules import Rules
from pacman_engine.runtime.pinned import RuntimeMissing, image_for, is_sha256, with_own_fuel_table
from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import TeamArchive

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

_NO_SANDBOX = "none"


def run(options: argparse.Namespace) -> int:
    """Verify replays. Return 1 if any fails, else 2 if any uses unsupported rules, else 0."""
    _check_options(options)
    progress, bad, unknown = Progress("Verifying"), 0, 0
    for number, name in enumerate(options.replays):
        match = load_match(name)
        replay = match.replay
        if foreign := unsupported_rules_error(replay):
            print(f"{name}: cannot be verified here\n  {foreign}")
            unknown += 1
            continue
        problems = verify_replay(replay)
        progress(number / len(options.replays))
        progress.done()
        verdict = "verification failed"
        if not problems and options.replay_agents:
            try:
                problems = _differences(options, name, match)
            except _CannotRerun as lacking:
                verdict, problems = "the agents cannot be re-run here", [str(lacking)]
        _print(name, replay, verdict, problems, replayed=options.replay_agents)
        bad += bool(problems)
    return 1 if bad else 2 if unknown else 0


class _CannotRerun(Exception):
    """Raised when this machine lacks the engine version or runtime needed to re-run a match."""


def _check_options(options: argparse.Namespace) -> None:
    if options.replay_agents:
        return
    for name in ("red", "blue", "archives", "library", "image", "sandbox"):
        if getattr(options, name) is not None:
            raise UsageError(f"--{name} can only be used with --replay-agents.")


def _print(name: str, replay: Replay, verdict: str, problems: list[str], *, replayed: bool) -> None:
    if problems:
        print(f"{name}: {verdict}")
        for problem in problems:
            print(f"  {problem}")
        return
    winner = Winner.by_score(replay["score"])
    again = " by re-running the agents" if replayed else ""
    moves = format_count(len(replay["moves"]), "move")
    result = "draw" if winner is Winner.DRAW else f"{winner} wins"
    rules = f" {replay['rules']} rules," if Rules.named(replay["rules"]).changes else ""
    print(f"{name}: verified{again},{rules} {moves}, {result}, digest {replay['digest']}")
    if replayed and (note := fuel_note(replay["evidence"]["runtime"])):
        print(f"  {note}")
    elif "evidence" in replay:
        print(f"  evidence digest {replay['evidence']['evidence_digest']}")


def _differences(options: argparse.Namespace, name: str, match: LoadedMatch) -> list[str]:
    """Re-run the agents and return a list with the first difference from the replay, if any.

    Raises `_CannotRerun` if the required engine version or runtime is missing.
    """
    replay = match.replay
    if "evidence" not in replay:
        raise UsageError(
            f"{name} has no evidence (the record of its teams and runtime), so the agents cannot "
            "be re-run."
        )
    _check_sandbox(options, replay["evidence"]["runtime"]["backend"])
    lacking = unsupported_version_error(replay)
    if lacking is not None:
        raise _CannotRerun(lacking)
    try:
        teams = _teams(options, replay)
        library = match_library(match, options.library, options.archives)
        image = _image(options, match)
    except ArchiveMismatch as error:
        return [str(error)]
    except RuntimeMissing as error:
        raise _CannotRerun(str(error)) from error
    return _rerun(replay, teams, image, library)


def _check_sandbox(options: argparse.Namespace, backend: str) -> None:
    """Raise an error unless the replay's `backend` is available and agrees with `--sandbox`.

    An untrusted replay must not be able to run agents without a sandbox. The backend `none` is
    therefore accepted only if the user passes `--sandbox none`.
    """
    if options.sandbox not in (None, backend):
        raise UsageError(
            f"This match was played with --sandbox {backend}, so it must be verified with the "
            "same sandbox. Remove your --sandbox option."
        )
    if backend == _NO_SANDBOX and options.sandbox != backend:
        raise UsageError(
            "This match was played without a sandbox, so it must be verified without one. If you "
            "trust both teams' code, add --sandbox none."
        )
    require_backend(backend)


def _teams(options: argparse.Namespace, replay: Replay) -> list[TeamArchive]:
    return [
        find_archive(
            side,
            sha256,
            given=getattr(options, side),
            main=getattr(options, f"{side}_main"),
            folder=options.archives,
        )
        for side, sha256 in zip(("red", "blue"), replay["evidence"]["archives"], strict=True)
    ]


def _image(options: argparse.Namespace, match: LoadedMatch) -> Image | None:
    runtime = match.replay["evidence"]["runtime"]
    pinned = with_own_fuel_table(runtime)
    given = None if options.image is None else given_image(options.image)
    if given is None and match.on_site and is_sha256(runtime["image"]):
        given = site_image(match.on_site.site_url, runtime["image"])
    image = image_for(runtime["backend"], runtime["engine_version"], pinned, given)
    if image is not None:
        ensure_compiled(image)
    return image


def _rerun(
    replay: Replay, teams: list[TeamArchive], image: Image | None, library: Library | None
) -> list[str]:
    progress = Progress("Re-running the agents", delay=0.0)
    progress(0.0, STARTING)
    try:
        played = rerun_match(replay, teams, image, library=library, progress=progress)
    finally:
        progress.done()
    difference, note = first_difference(replay, played), fuel_note(replay["evidence"]["runtime"])
    return [difference, *filter(None, [note])] if difference else []
