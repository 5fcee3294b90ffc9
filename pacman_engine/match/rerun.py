"""Re-running a recorded match with its agents, and finding the first difference from the replay.

Re-simulating the moves shows only that a match was legal. A re-run also shows that these agents
made the moves.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from pacman_engine import ENGINE_VERSION
from pacman_engine.layout import Layout
from pacman_engine.match.evidence import build_evidence, library_of
from pacman_engine.match.game import require_library
from pacman_engine.match.referee import Contestant, MatchRecord, MatchSpec, play_match
from pacman_engine.match.replay import Replay
from pacman_engine.rules import RULES_VERSION, Rules
from pacman_engine.runtime.pinned import with_own_fuel_table
from pacman_engine.runtime.versions import is_supported
from pacman_engine.state import AGENTS
from pacman_engine.teams.backends import opener
from pacman_engine.teams.library import Library
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.archive import TeamArchive

if TYPE_CHECKING:
    from pacman_engine.runtime import Image


def unsupported_version_error(replay: Replay) -> str | None:
    """Return an error message if the replay's rules or engine version is unsupported, or None."""
    rules, runtime = replay["rules_version"], replay["evidence"]["runtime"]
    if rules != RULES_VERSION:
        return f"The match needs rules version {rules!r}, but this engine has {RULES_VERSION!r}."
    version = runtime["engine_version"]
    if not is_supported(version, runtime["backend"]):
        return (
            f"The match needs engine version {version!r}, but this is version {ENGINE_VERSION!r}."
        )
    return None


def rerun_match(
    replay: Replay,
    teams: Sequence[TeamArchive],
    image: Image | None,
    *,
    library: Library | None = None,
    progress: Callable[[float], None] | None = None,
) -> Replay:
    """Re-run a match with `teams` (red, blue), and return the new replay with its evidence.

    `replay` must already be verified and contain evidence. Raises `HostFault` or
    `BackendUnavailable` if this machine cannot play the match, and `WrongLibrary` unless `library`
    is the one that the evidence names.
    """
    evidence = replay["evidence"]
    backend = evidence["runtime"]["backend"]
    limits = TimeLimits.parse(evidence["limits"])
    red, blue = (
        Contestant(replay[side], opener(backend, team, image), options)
        for side, team, options in zip(("red", "blue"), teams, evidence["options"], strict=True)
    )
    record = play_match(
        spec_of_replay(replay, library), red, blue, limits=limits, progress=progress
    )
    return _attach_evidence(record, evidence)


def spec_of_replay(replay: Replay, library: Library | None = None) -> MatchSpec:
    """Return the replay's `MatchSpec`. Raises `WrongLibrary` if it names another library."""
    if "evidence" in replay:
        require_library(library_of(replay), library)
    return MatchSpec(
        layout=Layout.stored(replay["layout"], replay["layout_name"]),
        rules=Rules.named(replay["rules"]),
        seed=replay["seed"],
        starter=replay["starter"],
        length=replay["length"],
        engine_version=replay["engine_version"],
        library=library,
    )


def _attach_evidence(record: MatchRecord, recorded: Mapping[str, Any]) -> Replay:
    runtime = recorded["runtime"]
    evidence = build_evidence(
        record.replay,
        backend=runtime["backend"],
        pinned=with_own_fuel_table(runtime),
        archives=recorded["archives"],
        options=recorded["options"],
        limits=TimeLimits.parse(recorded["limits"]),
        fuel=record.fuel,
        library=record.library,
    )
    return {**record.replay, "evidence": evidence}


def fuel_note(recorded: Mapping[str, str]) -> str:
    """Return why a re-run cannot repeat the `recorded` runtime's fuel counts, or "" if it can."""
    theirs, ours = recorded["wasmtime"], with_own_fuel_table(recorded)["wasmtime"]
    if theirs == ours:
        return ""
    return (
        f"Fuel could not be compared, because the match used fuel table {theirs[:20]!r} and the "
        f"re-run used {ours!r}. An agent that reads the clock or nears a time limit can play "
        "differently with another table."
    )


def first_difference(recorded: Replay, played: Replay) -> str | None:
    """Describe the first difference between a replay and its re-run, or return None.

    Fuel is compared only if both used the same fuel table.
    """
    return next(_differences(recorded, played), None)


def _differences(recorded: Replay, played: Replay) -> Iterator[str]:
    """Yield a message for each difference between a replay and its re-run, earliest first."""
    tables = {replay["evidence"]["runtime"]["wasmtime"] for replay in (recorded, played)}
    one, other = (replay["evidence"]["fuel"] for replay in (recorded, played))
    compares_fuel = one and other and len(tables) == 1
    for agent in range(AGENTS if compares_fuel else 0):
        if one["startup"][agent] != other["startup"][agent]:
            yield (
                f"Agent {agent} used {other['startup'][agent]} units of fuel to start up in the "
                f"re-run, but the replay records {one['startup'][agent]}."
            )
    for number, (was, now) in enumerate(zip(recorded["moves"], played["moves"], strict=False)):
        agent = (recorded["starter"] + number) % AGENTS
        if was != now:
            yield (
                f"Move {number} (agent {agent}) is {now} in the re-run, but the replay records "
                f"{was}."
            )
        if compares_fuel and one["moves"][number] != other["moves"][number]:
            yield (
                f"Move {number} (agent {agent}) used {other['moves'][number]} units of fuel in "
                f"the re-run, but the replay records {one['moves'][number]}."
            )
    yield from _different_ends(recorded, played)
    one, other = (replay["evidence"]["evidence_digest"] for replay in (recorded, played))
    if len(tables) == 1 and one != other:
        yield f"The re-run has the evidence digest {other}, but the replay records {one}."


def _different_ends(recorded: Replay, played: Replay) -> Iterator[str]:
    if len(recorded["moves"]) != len(played["moves"]):
        yield (
            f"The re-run ended after {len(played['moves'])} moves, but the replay has "
            f"{len(recorded['moves'])}."
        )
    for what in ("end", "faults", "score", "digest"):
        if recorded[what] != played[what]:
            yield (
                f"The re-run has {what} {played[what]!r}, but the replay records "
                f"{recorded[what]!r}."
            )
