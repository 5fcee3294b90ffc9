"""The `compare` command, which plays until it is clear which of two team versions is stronger."""

from __future__ import annotations

import argparse
import os
import secrets
from collections.abc import Iterator, Sequence
from contextlib import closing
from itertools import count
from pathlib import Path
from typing import Any

from pacman_engine.cli.files import check_writable, write_json
from pacman_engine.cli.local.course_defaults import (
    chosen_game,
    image_for_teams,
    load_course,
)
from pacman_engine.cli.local.match_player import Entrant, MatchPlayer, MatchRequest
from pacman_engine.cli.local.match_pool import play_in_parallel
from pacman_engine.cli.local.play import check_seed, find_layout
from pacman_engine.cli.local.series_arguments import (
    MAX_SEED_LENGTH,
    layout_argument,
    play_command,
    split_values,
)
from pacman_engine.cli.progress import STARTING, Progress
from pacman_engine.client.course_settings import CourseSettings
from pacman_engine.layout import Layout, layout_names
from pacman_engine.match.game import Game
from pacman_engine.match.text import escape_controls
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.trials.comparison import OPPONENTS, TYPICAL_MATCHES, Comparison, Plan

_VERSIONS = 2


def run(options: argparse.Namespace) -> int:
    """Compare two versions of a team and print the verdict. Return 0, whatever the verdict."""
    check_seed(options.seed, MAX_SEED_LENGTH)
    check_writable(options.json)
    against = split_values("--against", options.against or OPPONENTS)
    versions = [options.old, options.new]
    teams = [*(find_team(one, options.main) for one in versions), *map(find_team, against)]
    course = load_course(options)
    game = chosen_game(options, course)
    if course and not options.layout:
        boards = course.game_layouts
        layouts = [course.layouts[name] for name in boards]
    else:
        boards = split_values("--layout", options.layout) if options.layout else layout_names()
        layouts = [find_layout(text, course) for text in boards]
    plan = Plan(len(against), len(layouts), options.seed or secrets.token_hex(4))
    comparison = Comparison(plan, _names(versions), max_pairs=options.matches // 2)
    if options.json != "-":
        print(
            f"{comparison.new} and {comparison.old} will play the same matches against "
            f"{', '.join(against)} (seed {plan.seed}).\nIt takes about {TYPICAL_MATCHES} matches "
            "to detect a relative score of 60%. Larger differences take fewer.",
            flush=True,
        )
    stopped = _play(comparison, teams, layouts, game, options, course)
    found = comparison.document()
    if options.json:
        keys = ("verdict", "matches", "score", "margin", "interval")
        figures = {name: found[name] for name in keys}
        write_json(options.json, {**figures, "counts": comparison.counts, "seed": plan.seed})
    if options.json != "-":
        _print(comparison, found)
        layout_arguments = list(map(layout_argument, boards, layouts))
        for line in _worst_match_lines(comparison, against, layout_arguments, options):
            print(line)
    if stopped:
        raise KeyboardInterrupt
    return 0


def _names(versions: Sequence[str]) -> list[str]:
    """Return the shortest display names that distinguish the two versions."""
    names = [Path(os.path.abspath(text)).name for text in versions]
    for found in (names, versions):
        if len(set(found)) == _VERSIONS:
            return [escape_controls(name) for name in found]
    return [f"{escape_controls(names[0])} ({age})" for age in ("old", "new")]


def _play(
    comparison: Comparison,
    teams: Sequence[TeamArchive],
    layouts: Sequence[Layout],
    game: Game,
    options: argparse.Namespace,
    course: CourseSettings | None,
) -> bool:
    """Play matches until the comparison is finished. Return True if Ctrl-C interrupted it."""
    image = image_for_teams(METERED_BACKEND, options.image, course, teams, game.library)
    player = MatchPlayer([Entrant(team) for team in teams], image, game)

    def requests() -> Iterator[MatchRequest]:
        for number in count():
            setup = comparison.plan[number]
            match = {"board": layouts[setup.board].name, "layout": layouts[setup.board].text}
            match |= {"side": setup.side, "seed": setup.seed}
            for version in range(_VERSIONS):
                yield MatchRequest(match, version, _VERSIONS + setup.opponent)

    progress = Progress("Playing", delay=0.0, bar=True)
    progress(0.0, STARTING)
    try:
        with closing(play_in_parallel(requests(), player, options.cores)) as results:
            while not comparison.is_over:
                comparison.add((next(results).result, next(results).result))
                now = comparison.document()
                score = now["estimate"] and f": {now['estimate']}"
                progress(now["share"], f"{now['matches']} matches{score}")
    except KeyboardInterrupt:
        return True
    finally:
        progress.done()
    return False


def _print(comparison: Comparison, found: dict[str, Any]) -> None:
    print(f"\n{found['headline']}")
    if found["matches"]:
        print(found["summary"], *found["lines"], sep="\n")


def _worst_match_lines(
    comparison: Comparison,
    against: Sequence[str],
    boards: Sequence[str],
    options: argparse.Namespace,
) -> Iterator[str]:
    """Yield the command for watching the newer team's worst match, if there is one.

    A match counts only if the newer team forfeited, or had a worse outcome than the older team in
    the same setup.
    """
    behind = {
        number: (new.forfeited, old.score - new.score)
        for number, (old, new) in enumerate(comparison.pairs)
        if new.forfeited or new.half_points < old.half_points
    }
    if not behind:
        return
    setup = comparison.plan[max(behind, key=behind.__getitem__)]
    given = {
        str(setup.side): options.new,
        str(setup.side.other): against[setup.opponent],
        f"{setup.side}-main": options.main,
        "layout": boards[setup.board],
        "seed": setup.seed,
    }
    yield f"Watch the worst match of {comparison.new}: {play_command(options, given)} --view"
