"""The `play` command, which plays one match between two teams.

Students run it all the time, so modules that most matches do not need are imported lazily.
"""

from __future__ import annotations

import argparse
import os
import secrets
import sys
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from time import monotonic
from typing import TYPE_CHECKING, Any

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.files import check_writable, write_json
from pacman_engine.cli.local.course_defaults import (
    chosen_game,
    course_layout,
    image_for_teams,
    load_course,
)
from pacman_engine.cli.local.debugging import debug_session, debuggable_opener
from pacman_engine.cli.local.keep_files import LocalTeam, require_source_folder
from pacman_engine.cli.local.report import (
    print_fault,
    print_forfeits,
    print_output,
    print_summary,
    print_times,
)
from pacman_engine.cli.local.team_options import display_names, parse_team_options
from pacman_engine.cli.progress import STARTING, Progress
from pacman_engine.client.shell import command
from pacman_engine.layout import DEFAULT_LAYOUT, RANDOM_PREFIX, Layout, LayoutError, load_layout
from pacman_engine.layouts.maze_names import (
    BUILT_IN,
    Maze,
    any_maze_dialect,
    is_maze,
    other_maze_note,
)
from pacman_engine.match.evidence import (
    MAX_OPTIONS_LENGTH,
    Evidence,
    are_valid_options,
)
from pacman_engine.match.game import Game
from pacman_engine.match.referee import MatchRecord, Opener
from pacman_engine.match.replay import MAX_NAME_LENGTH, Replay, Winner, actions_md5
from pacman_engine.teams.faults import Side
from pacman_engine.trials.standalone_match import Player, StandaloneMatch

if TYPE_CHECKING:
    from pacman_engine.cli.local.logs_file import Logs
    from pacman_engine.client.course_settings import CourseSettings
    from pacman_engine.runtime import Image
    from pacman_engine.teams.runners.debugger import DebugSession

LocalTeams = tuple[LocalTeam, LocalTeam]
_SEARCHING = "finding the line that timed out"
RANDOM_MAZE_SEEDS = 1_000_000
_JOINERS = dict.fromkeys(map(ord, "\u200c\u200d"))  # zero-width joiners in text and emoji


def run(options: argparse.Namespace) -> int:
    _check_options(options)
    _note_repeated_options(options)
    keeps = options.keep_files or options.sandbox == "none"
    teams = (
        LocalTeam(options.red, options.red_main, keeps=keeps),
        LocalTeam(options.blue, options.blue_main, keeps=keeps),
    )
    if options.keep_files:
        require_source_folder(*teams)
    course = load_course(options)
    if _is_list(options.layout or "") and not course_layout(options.layout, course):
        raise UsageError("To play on several layouts, add --games N.")
    game = chosen_game(options, course)
    default_layout = course.default_layout if course else DEFAULT_LAYOUT
    layout = find_layout(default_layout if options.layout is None else options.layout, course)
    archives = [one.archive for one in teams]
    image = image_for_teams(options.sandbox, options.image, course, archives, game.library)
    options.seed = options.seed or secrets.token_hex(8)
    if options.rng == "shared":
        _play_shared(options, teams, layout, game)
    else:
        _play_refereed(options, teams, layout, game, image)
    return 0


def _play_shared(
    options: argparse.Namespace, teams: LocalTeams, layout: Layout, game: Game
) -> None:
    from pacman_engine.cli.local import shared_rng  # lazy: imports the whole agent API
    from pacman_engine.cli.local.watch import show_replay

    replay, extra = shared_rng.play(options, teams, layout, game)
    if options.watch:
        show_replay(replay, options.fps)
    if options.json != "-":
        print_summary(replay)
        print_forfeits(replay)
    result = _result(options, replay, _match(options, teams, layout, game).evidence(replay, None))
    _write(options, replay, {**result, **extra, "logs": {}})
    _view(options, replay, {})


def _play_refereed(
    options: argparse.Namespace, teams: LocalTeams, layout: Layout, game: Game, image: Image | None
) -> None:
    with debug_session(options.sandbox) as session:
        start = partial(debuggable_opener, session, options.sandbox, image)
        openers = [team.wrap_opener(start(team.archive, team.sources)) for team in teams]
        match = _match(options, teams, layout, game, image, openers)
        record = _play(options, match, session)
    if options.json != "-":
        print_summary(record.replay)
        _print_logs(record, everything=options.logs)
    extra = {"seconds": round(record.seconds, 3), "logs": record.logs}
    replay = match.replay(record)
    _write(options, replay, {**_result(options, replay, replay["evidence"]), **extra})
    _view(options, replay, record.logs)


def _check_options(options: argparse.Namespace) -> None:
    if options.rng == "shared" and options.sandbox != "none":
        raise UsageError("--rng shared can only be used with --sandbox none.")
    if options.watch and options.json == "-":
        raise UsageError("--watch and --json - both write to stdout. Pass a file name to --json.")
    if options.view and options.json == "-":
        raise UsageError("--view and --json - both write to stdout. Pass a file name to --json.")
    if options.fps is not None and not options.watch:
        raise UsageError("--fps can only be used with --watch.")
    if options.cores is not None:
        raise UsageError("--cores can only be used with --games.")
    if _is_list(options.blue):
        raise UsageError("To play against several opponents, add --games N.")
    check_seed(options.seed)
    check_team_options(options)
    check_writable(options.gif, options.replay, options.json)


def _is_list(text: str) -> bool:
    return "," in text and not os.path.exists(text)


def _note_repeated_options(options: argparse.Namespace) -> None:
    for name in ("red", "blue", "layout"):
        if len(set(getattr(options, f"all_{name}", ()))) > 1:
            advice = "" if name == "red" else " To use all of them, add --games N."
            print(f"Note: Only the last --{name} is used.{advice}", file=sys.stderr)


def check_team_options(options: argparse.Namespace) -> None:
    """Raise `UsageError` if a team's name or options do not fit into a replay."""
    for side in ("red", "blue"):
        name = getattr(options, f"{side}_name")
        if name is not None and not _is_valid_name(name):
            raise UsageError(f"A team name must have 1 to {MAX_NAME_LENGTH} printable characters.")
        if not are_valid_options(parse_team_options(getattr(options, f"{side}_opts"))):
            raise UsageError(
                f"A team's options are too long. The limit is {MAX_OPTIONS_LENGTH} characters when "
                "written as JSON."
            )


def check_seed(seed: str | None, max_length: int = MAX_NAME_LENGTH) -> None:
    if seed is not None and not (_is_valid_name(seed) and len(seed) <= max_length):
        raise UsageError(f"The seed must consist of 1 to {max_length} printable characters.")


def _is_valid_name(value: str) -> bool:
    return 0 < len(value) <= MAX_NAME_LENGTH and value.translate(_JOINERS).isprintable()


def random_dialect(text: str, course: CourseSettings | None) -> str | None:
    """Return the maze generator's dialect if a `--layout` value asks for a random maze, else None.

    Plain "RANDOM" selects the course's dialect.
    """
    is_file = text != RANDOM_PREFIX and Path(text).is_file()
    return None if is_file else any_maze_dialect(text, course.maze_dialect if course else BUILT_IN)


def random_maze(number: int, dialect: str) -> Layout:
    """Return maze `number`, which must be below `RANDOM_MAZE_SEEDS`.

    The original generator's seeds start at 1, so its dialects use the seed `number + 1`.
    """
    return Maze(number + (dialect != BUILT_IN), dialect).layout()


def find_layout(text: str, course: CourseSettings | None = None) -> Layout:
    """Return the layout for a `--layout` value: a name, a file or a maze."""
    if dialect := random_dialect(text, course):
        return random_maze(secrets.randbelow(RANDOM_MAZE_SEEDS), dialect)
    path = Path(text)
    if not path.is_file():
        return course_layout(text, course) or _built_in_layout(text, course)
    from pacman_engine.layouts.files import read_layout_file
    from pacman_engine.layouts.flaws import find_flaws

    layout = read_layout_file(path, path.stem[:MAX_NAME_LENGTH])
    for flaw in find_flaws(layout):
        print(f"Note: {flaw}", file=sys.stderr)
    return layout


def _built_in_layout(name: str, course: CourseSettings | None) -> Layout:
    if course and is_maze(name):
        seed, dialect = Maze.named(name)
        if seed and dialect == BUILT_IN != course.maze_dialect:
            print(f"Note: {other_maze_note(seed, course.maze_dialect)}", file=sys.stderr)
    try:
        return load_layout(name)
    except LayoutError:
        if course is None:
            raise
        raise LayoutError(
            f"There is no layout named {name!r}. Choose one of {', '.join(course.layouts)}, or "
            f"{RANDOM_PREFIX} followed by a number for a generated maze. If the layout is new, run "
            f"`{command()} status` to update the course's settings."
        ) from None


def _match(
    options: argparse.Namespace,
    teams: LocalTeams,
    layout: Layout,
    game: Game,
    image: Image | None = None,
    openers: Sequence[Opener | None] = (None, None),
) -> StandaloneMatch:
    passed = (parse_team_options(options.red_opts), parse_team_options(options.blue_opts))
    archives = (team.archive for team in teams)
    red, blue = map(Player, display_names(options), archives, passed, openers)
    match = {"board": layout.name, "layout": layout.text, "seed": options.seed, "side": Side.RED}
    return StandaloneMatch.new(match, red, blue, game, image, options.sandbox)


def _play(
    options: argparse.Namespace, match: StandaloneMatch, session: DebugSession
) -> MatchRecord:
    spec, screen = match.spec, None
    if options.watch:
        from pacman_engine.cli.local.terminal_viewer import Screen

        screen = Screen(spec.layout, display_names(options), spec.length, options.fps)
    progress = Progress("Playing", delay=0.0)

    def show_progress(share: float, note: str = "") -> None:
        if screen is None and not session.active:  # the line would overwrite the debugger's
            progress(share, note)

    show_progress(0.0, STARTING)
    try:
        record = match.play(watch=screen.show) if screen else match.play(progress=show_progress)
        if match.timed_out(record):
            progress(1.0, _SEARCHING)
            match.locate_timeouts(record)
        return record
    finally:
        progress.done()


def _result(options: argparse.Namespace, replay: Replay, evidence: Evidence) -> dict[str, Any]:
    return {
        **{name: replay[name] for name in ("score", "end", "faults", "digest", "rules", "seed")},
        **{name: replay[name] for name in ("starter", "length", "layout_name", "red", "blue")},
        **{name: evidence["runtime"][name] for name in ("backend", "image", "wasmtime")},
        **{name: evidence[name] for name in ("evidence_digest", "fuel", "archives")},
        **({"library": evidence["library"]} if "library" in evidence else {}),
        "winner": str(Winner.by_score(replay["score"])),
        "moves": len(replay["moves"]),
        "actions_md5": actions_md5(replay),
        "sandbox": options.sandbox,
    }


def _print_logs(record: MatchRecord, *, everything: bool) -> None:
    for side, log in record.logs.items():
        team = f"{record.replay[str(side)]} ({side})"
        if everything:
            print_times(team, log, record.fuel[str(side)] if record.fuel else None)
            print_output(team, log)
        if log["fault"]:
            print_fault(team, log["fault"])


def _view(options: argparse.Namespace, replay: Replay, logs: Logs) -> None:
    if options.view:
        from pacman_engine.cli.local import view  # lazy: few matches need the web server

        view.serve(view.render_page(replay, logs))


def _write(options: argparse.Namespace, replay: Replay, result: dict[str, Any]) -> None:
    if options.replay:
        from pacman_engine.cli.local.logs_file import write_logs

        write_json(options.replay, replay)
        write_logs(options.replay, replay, result["logs"])
    if options.json:
        write_json(options.json, result)
    if options.gif:
        from pacman_engine.render import render_gif  # Pillow is slow to import

        began = monotonic()
        Path(options.gif).write_bytes(render_gif(replay))
        print(f"Saved {options.gif} in {monotonic() - began:.1f} s.", file=sys.stderr)
