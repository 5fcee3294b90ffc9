"""The `play --rng shared` mode, in which both teams share one random number generator.

Random numbers are consumed in the same order as in Berkeley's original Pacman engine, so that a
match can be compared between the two engines.
"""

from __future__ import annotations

import argparse
import contextlib
import random
import sys
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from pacman_engine.agent_api import importing
from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.local.debugging import debug_session
from pacman_engine.cli.local.keep_files import LocalTeam
from pacman_engine.cli.local.team_options import display_names, parse_team_options
from pacman_engine.layout import Layout
from pacman_engine.match.game import Game
from pacman_engine.match.replay import Replay
from pacman_engine.match.shared_rng_game import SharedRngGame
from pacman_engine.teams.library import Library
from pacman_engine.teams.runners.process_state import ProcessState
from pacman_engine.teams.runners.rpc_server import load_module
from pacman_engine.teams.runners.written_files_guest import changed_files, digest
from pymw_bridge.interpreter.native import workdir


def play(
    options: argparse.Namespace, teams: tuple[LocalTeam, LocalTeam], layout: Layout, game: Game
) -> tuple[Replay, dict[str, Any]]:
    """Play a match in this process, with both teams sharing the global random number generator.

    Return the replay and a dict whose `rng_after` is the generator's next number after the match.

    Raises `UsageError` if a team cannot be started, because there is then no match to compare.
    """
    match = SharedRngGame(game.rules, layout, options.seed, game.length)
    passed = (parse_team_options(options.red_opts), parse_team_options(options.blue_opts))
    with debug_session("none") as session, _team_environments(teams, game.library) as homes:
        red, blue = homes
        for home, team in ((blue, teams[1]), (red, teams[0])):  # red's files, if they share a copy
            session.add_copy(home.folder, team.sources)
        try:
            after = match.play(
                lambda: load_module(str(red.folder), teams[0].archive.main),
                lambda: load_module(str(blue.folder), teams[1].archive.main),
                passed,
                (red.entered, blue.entered),
            )
        except (Exception, SystemExit) as error:
            text = f"A team could not be started: {type(error).__name__}: {error}"
            raise UsageError(text) from error
    return match.replay(display_names(options)), {"rng_after": after}


@contextlib.contextmanager
def _team_environments(
    teams: tuple[LocalTeam, LocalTeam], library: Library | None
) -> Iterator[tuple[ProcessState, ProcessState]]:
    """Unpack both teams and make the agent API importable, and undo both on exit.

    Yield a `ProcessState` for each team, which contains the team's own working directory, import
    path and modules.
    """
    state = random.getstate()
    with contextlib.ExitStack() as stack:
        stack.enter_context(importing.installed())
        stack.enter_context(contextlib.redirect_stdout(sys.stderr))
        stack.callback(random.setstate, state)
        red = stack.enter_context(_team_environment(teams[0], library))
        if teams[0].archive.files == teams[1].archive.files:
            yield red, red
        else:
            yield red, stack.enter_context(_team_environment(teams[1], library))


@contextlib.contextmanager
def _team_environment(team: LocalTeam, library: Library | None) -> Iterator[ProcessState]:
    archive = team.archive
    if library:
        archive = replace(archive, files=library.beside(archive.files, archive.main))
    folder = workdir.make()
    try:
        archive.extract(folder)
        yield ProcessState(folder)
        if team.folder is not None:
            known = {name: digest(data) for name, data in archive.files.items()}
            names = changed_files(str(folder), known)
            team.keep({name: (folder / name).read_bytes() for name in names})
    finally:
        workdir.clear(folder)
