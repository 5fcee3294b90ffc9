"""Tests that file order, option order, concurrent matches and observers do not affect a match."""

from __future__ import annotations

import textwrap
from concurrent.futures import ThreadPoolExecutor

from pacman_engine.layout import load_layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import Rules
from pacman_engine.runtime import current_image
from pacman_engine.teams.runners.wasm import WasmOpener
from pacman_engine.teams.upload.archive import TeamArchive

# This team's output and moves depend on the order of its options and files.
ORDER_SENSITIVE = textwrap.dedent(
    """
    from captureAgents import CaptureAgent
    import os
    def createTeam(first, second, isRed, **options):
        print(list(options), os.listdir("."), hash(tuple(options)))
        return [Agent(first, list(options)), Agent(second, list(options))]
    class Agent(CaptureAgent):
        def __init__(self, index, names):
            super().__init__(index)
            self.names = names
        def chooseAction(self, state):
            actions = state.getLegalActions(self.index)
            return actions[len(self.names[0]) % len(actions)]
    """
).encode()
FILES = {"main.py": ORDER_SENSITIVE, "a/notes.txt": b"1" * 500, "a-b.txt": b"2", "z.py": b"x = 1"}
OPTIONS = {"first_option": "1", "b": "2", "another": "3"}


def play(files, options, **callbacks):
    team = Contestant("team", WasmOpener(current_image(), TeamArchive(files, "main.py")), options)
    spec = MatchSpec(load_layout("glowworm"), Rules.named("modern"), "5eed", 0, 16)
    record = play_match(spec, team, team, **callbacks)
    return record.replay["moves"], record.fuel, [log["stdout"] for log in record.logs.values()]


def reverse_order(content):
    return dict(reversed(content.items()))


def test_files_and_options_may_be_listed_in_any_order():
    expected = play(FILES, OPTIONS)
    assert expected[1]["moves"]
    assert play(reverse_order(FILES), OPTIONS) == expected
    assert play(FILES, reverse_order(OPTIONS)) == expected


def test_concurrent_matches_in_one_process_equal_a_match_played_alone():
    expected = play(FILES, OPTIONS)
    with ThreadPoolExecutor(4) as threads:
        others = [threads.submit(play, FILES, OPTIONS) for _ in range(8)]
        assert all(other.result() == expected for other in others)


def test_watch_and_progress_callbacks_do_not_change_a_match():
    seen, shares = [], []
    watched = play(FILES, OPTIONS, watch=seen.append, progress=shares.append)
    assert watched == play(FILES, OPTIONS)
    assert len(seen) == 17
    assert shares == [0.0]
