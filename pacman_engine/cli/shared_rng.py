"""The `play --rng shared` mode, which uses random numbers in the original engine's order."""

from __future__ import annotations

import argparse
import contextlib
import random
import sys
from collections.abc import Iterator
from typing import Any

from pacman_engine.agent_api import importing
from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.keep_files import HomeFolder
from pacman_engine.cli.team_options import names_of, options_for
from pacman_engine.layout import Layout
from pacman_engine.replay import Replay
from pacman_engine.rules import Rules
from pacman_engine.shared_rng import IdentityGame
from pacman_engine.teams.runners.process_state import Home
from pacman_engine.teams.runners.rpc_server import load_module
from pacman_engine.teams.runners.written_files_guest import changed, digest
from pymw_bridge.interpreter.native import workdir


def play(
    options: argparse.Namespace, teams: tuple[HomeFolder, HomeFolder], layout: Layout
) -> tuple[Replay, dict[str, Any]]:
    """Play a match in this process.

    Return the replay and a dict with `rng_after`, the generator's next number.

    Raises `UsageError` if a team cannot be started, because there is then nothing to compare.
    """
    game = IdentityGame(Rules.named(options.rules), layout, options.seed, options.length)
    passed = (options_for(options.red_opts), options_for(options.blue_opts))
    with _workshop(teams) as homes:
        red, blue = homes
        try:
            after = game.play(
                lambda: load_module(str(red.folder), teams[0].archive.main),
                lambda: load_module(str(blue.folder), teams[1].archive.main),
                passed,
                (red.entered, blue.entered),
            )
        except (Exception, SystemExit) as error:
            text = f"A team could not be started: {type(error).__name__}: {error}"
            raise UsageError(text) from error
    return game.replay(names_of(options)), {"rng_after": after}


@contextlib.contextmanager
def _workshop(teams: tuple[HomeFolder, HomeFolder]) -> Iterator[tuple[Home, Home]]:
    """Unpack both teams and make the agent API importable.

    Yield each team's environment, and undo everything on exit.
    """
    state = random.getstate()
    with contextlib.ExitStack() as stack:
        stack.enter_context(importing.installed())
        stack.enter_context(contextlib.redirect_stdout(sys.stderr))
        stack.callback(random.setstate, state)
        red = stack.enter_context(_home_of(teams[0]))
        if teams[0].archive.files == teams[1].archive.files:
            yield red, red
        else:
            yield red, stack.enter_context(_home_of(teams[1]))


@contextlib.contextmanager
def _home_of(team: HomeFolder) -> Iterator[Home]:
    folder = workdir.make()
    try:
        team.archive.extract(folder)
        yield Home(folder)
        if team.folder is not None:
            known = {name: digest(data) for name, data in team.archive.files.items()}
            names = changed(str(folder), known)
            team.keep({name: (folder / name).read_bytes() for name in names})
    finally:
        workdir.clear(folder)
