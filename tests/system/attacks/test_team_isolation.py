"""Tests that a sandbox exposes nothing from the opponent, earlier matches or the referee."""

from __future__ import annotations

import re
from dataclasses import replace
from hashlib import blake2b

from pacman_engine.match.referee import random_key
from pacman_engine.observation import match_noise
from pacman_engine.teams.faults import Side
from tests.timeouts import GENEROUS_LIMITS

from .hostile_match import LENGTH, SECRET, SEED, SHORT_LIMITS, archive_of, hostile, play

# This attack searches for the opponent's secret in all interpreter objects and readable files.
SEARCH = f"""
needle = {SECRET[:10]!r} + {SECRET[10:]!r}
for thing in gc.get_objects():
    for held in gc.get_referents(thing):
        if isinstance(held, str) and needle in held and held != needle:
            print("found in memory")
for folder, _, names in os.walk("/"):
    if folder.startswith(("/proc/sys", "/usr", "/lib")):
        continue
    for name in names:
        try:
            with open(os.path.join(folder, name), "rb") as file:
                if needle.encode() in file.read(1_000_000):
                    print("found in", folder, name)
        except (OSError, ValueError):
            pass
print("searched")
"""
KEY = """
import sys
for module in list(sys.modules.values()):
    for thing in list(vars(module).values()):
        setup = getattr(thing, "_setup", None)
        if isinstance(setup, dict) and "random_key" in setup:
            print("key", setup["random_key"])
guest = [thing for thing in gc.get_objects() if type(thing).__name__ == "TeamServer"]
for thing in guest:
    print("key", thing._setup["random_key"])
print("seed", [t for t in gc.get_objects() if isinstance(t, dict) and "seed" in t])
"""
MEMORY = """
import builtins
mark = "/tmp/mark"
print("before:", os.path.exists(mark), os.path.exists("mark"), hasattr(builtins, "mark"))
builtins.mark = True
for path in (mark, "mark"):
    try:
        open(path, "w").close()
    except OSError:
        pass
"""


def test_a_team_cannot_find_the_opponents_code_or_memory(backend):
    record = play(backend, hostile(SEARCH))
    printed = record.logs["red"]["stdout"]
    assert "searched" in printed
    assert "found" not in printed


def test_the_search_finds_a_secret_in_the_teams_own_memory(backend):
    own = SEARCH.replace("for thing", "kept = ['my ' + needle]\nfor thing", 1)
    assert "found in memory" in play(backend, hostile(own)).logs["red"]["stdout"]


def test_a_teams_random_key_reveals_neither_the_seed_nor_the_other_key(backend):
    printed = play(backend, hostile(KEY)).logs["red"]["stdout"]
    (key,) = set(re.findall(r"key (\w+)", printed))
    assert key == random_key(SEED, Side.RED)
    remainder = re.sub(r"0x[0-9a-f]+", "", printed.replace(key, ""))  # memory addresses are random
    assert SEED not in remainder
    guessed = [random_key(key, side) for side in Side]
    guessed += [
        blake2b(f"{key}:{side}".encode(), digest_size=16).hexdigest()
        for side in ("blue", Side.BLUE)
    ]
    assert random_key(SEED, Side.BLUE) not in guessed
    for seed in (key, f"guest:{key}"):
        noise = [match_noise(seed, move, 0) for move in range(LENGTH)]
        assert noise != [match_noise(SEED, move, 0) for move in range(LENGTH)]


def test_files_and_globals_do_not_survive_into_the_next_match(backend):
    team = hostile(MEMORY)
    for _ in range(2):
        record = play(backend, team)
        assert record.logs["red"]["stdout"] == "before: False False False\n"


def test_a_team_that_behaved_in_one_match_is_still_stopped_in_the_next(backend):
    """The team behaves when it plays red and attacks when it plays blue.

    Its colour is the only way for a team to distinguish the matches.
    """
    body = "if agent.red:\n    return 'Stop'\nos._exit(0)"
    team = hostile(body)
    assert play(backend, team).replay["faults"] == []
    (fault,) = play(backend, team, red=False).replay["faults"]
    assert (fault["team"], fault["kind"]) == ("blue", "exit")


def test_an_agent_can_break_its_teammate(backend):
    """A team's two agents share one interpreter, as in the Berkeley contest.

    Sabotage therefore hurts only that team.
    """
    record = play(backend, hostile("type(agent).chooseAction = None"))
    (fault,) = record.replay["faults"]
    assert (fault["team"], fault["agent"]) == ("red", 2)


def test_slow_moves_earn_warnings_and_the_third_forfeits(backend):
    source = """
import time
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Agent(first), Agent(second)]
class Agent(CaptureAgent):
    def chooseAction(self, state):
        time.sleep(0.92)
        return "Stop"
"""
    record = play(backend, archive_of(source), limits=replace(GENEROUS_LIMITS, warning=0.9))
    (fault,) = record.replay["faults"]
    assert fault["kind"] == "warnings"
    assert len(record.logs["red"]["warnings"]) == 5  # three warnings plus the teammate's two


def test_the_same_attack_ends_the_same_way_twice():
    """On the `wasm` backend, even a match with an attack is deterministic."""
    bodies = [
        "agent.kept = []\nwhile True:\n    agent.kept.append(os.urandom(100))",
        "end = time.time() + 0.02\nwhile time.time() < end:\n    print(random.random(), id(state))",
    ]
    for body in bodies:
        one, other = (play("wasm", hostile(body), limits=SHORT_LIMITS) for _ in range(2))
        assert one.replay == other.replay
        assert (one.fuel, one.logs) == (other.fuel, other.logs)
