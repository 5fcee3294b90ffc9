"""Script that plays one match for each determinism test team and prints the digests of each match.

    python -m tests.system.determinism.record [--image FILE] [--user ID] [--clock SECONDS]
                                              [--names JSON] [--few-addresses]

Each team plays the next team in the list. The output is one line of JSON. It maps each team name to
three digests: of the moves, of the evidence, and of everything that the teams printed.
"""

from __future__ import annotations

import argparse
import hashlib
import importlib
import json
import os
import sys
import time
from collections.abc import Iterable
from typing import Any

from pacman_engine.layout import load_layout
from pacman_engine.match.evidence import build_evidence
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import Rules
from pacman_engine.runtime import Image, current_image, find_image
from pacman_engine.runtime.pinned import runtime_of
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.runners.wasm import WasmOpener
from pymw_bridge.interpreter.wasm import unavailable_reason
from tests.small_address_space import use_small_address_space
from tests.system.determinism.agents import AGENTS
from tests.system.determinism.numpy_agents import NUMPY_AGENTS

MOVES = 50
SPEC = MatchSpec(load_layout("glowworm"), Rules.named("modern"), "5eed", 0, MOVES)
Digests = list[str]


def match_digests(name: str, image: Image) -> Digests:
    """Play the named test team against the next team in the list, and return the digests of the
    moves, evidence and output.
    """
    teams = AGENTS if name in AGENTS else NUMPY_AGENTS
    names = list(teams)
    pair = [name, names[(names.index(name) + 1) % len(names)]]
    red, blue = (Contestant(n, WasmOpener(image, teams[n]), {}) for n in pair)
    limits = TimeLimits()
    record = play_match(SPEC, red, blue, limits=limits)
    if record.replay["faults"]:  # not an assert, because this runs with PYTHONOPTIMIZE
        sys.exit(f"{pair}: {record.logs}")
    evidence = build_evidence(
        record.replay,
        backend="wasm",
        pinned=runtime_of("wasm", image.sha256),
        archives=[hashlib.sha256(teams[n].to_zip()).hexdigest() for n in pair],
        options=[{}, {}],
        limits=limits,
        fuel=record.fuel,
    )
    printed = json.dumps([[log["stdout"], log["stderr"]] for log in record.logs.values()])
    output_digest = hashlib.sha256(printed.encode()).hexdigest()
    return [record.replay["digest"], evidence["evidence_digest"], output_digest]


def record(names: Iterable[str], image: Image) -> dict[str, Digests]:
    """Play one match for each named team, and return a dict of team name to digests."""
    return {name: match_digests(name, image) for name in names}


def shift_clocks(seconds: float) -> None:
    """Make every clock in this process run 1.5 times as fast and shift it by `seconds`."""
    for name in ("time", "monotonic", "perf_counter", "process_time"):
        real = getattr(time, name)
        setattr(time, name, lambda real=real: 1.5 * real() + seconds)


def _options() -> Any:
    parser = argparse.ArgumentParser()
    parser.add_argument("--image", type=find_image)
    parser.add_argument("--user", type=int)
    parser.add_argument("--clock", type=float)
    parser.add_argument("--few-addresses", action="store_true")
    parser.add_argument("--names", type=json.loads, default=list(AGENTS))
    return parser.parse_args()


def main() -> None:
    """Apply the command-line options to this process, play the matches and print their digests."""
    options = _options()
    image = options.image or current_image()
    if options.few_addresses:
        use_small_address_space()
    if options.clock is not None:
        shift_clocks(options.clock)
    if options.user is not None:
        # Trigger lazy imports before switching users. The new user may be unable to read Python's
        # files.
        if missing := unavailable_reason():
            sys.exit(missing)
        importlib.import_module("wasmtime.component")
        os.setgid(options.user)
        os.setuid(options.user)
    print(json.dumps(record(options.names, image)))


if __name__ == "__main__":
    main()
