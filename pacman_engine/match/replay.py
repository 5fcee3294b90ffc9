"""The replay document, a JSON record from which a match can be re-simulated without its agents.

`moves` has one letter per move: `N`, `S`, `E`, `W`, or `-` for Stop. The agents take turns in index
order, beginning with `starter`. `digest` is the SHA-256 of the canonical JSON of the match. It
excludes names, the engine version and times, so any two honest machines compute the same digest.
The optional `evidence` records how the match was computed (see `pacman_engine.match.evidence`).
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from pacman_engine import ENGINE_VERSION
from pacman_engine.layout import Layout, LayoutError
from pacman_engine.match.digests import digest
from pacman_engine.match.evidence import evidence_mismatches, evidence_schema_errors
from pacman_engine.match.schema import is_valid_unicode
from pacman_engine.rules import RULES_VERSION, IllegalAction, Rules, UnknownRules, successor
from pacman_engine.rules.options import MAX_POINTS
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.faults import (
    AT_ANY_TIME,
    BEFORE_THE_GAME,
    Fault,
    FaultKind,
    Side,
    score_after_faults,
)

FORMAT = "pacman-replay/1"
MAX_LENGTH = 20_000
MAX_BYTES = 1_500_000
MAX_NAME_LENGTH = 200
_MAX_SCORE = MAX_LENGTH * (2 * MAX_POINTS + 1)  # two kills and a dot in every move
Replay = dict[str, Any]

LETTERS = {"North": "N", "South": "S", "East": "E", "West": "W", "Stop": "-"}
ACTIONS = {letter: action for action, letter in LETTERS.items()}


class ReplayError(ValueError):
    """Raised when a document is not a valid replay, or describes an impossible match."""


class End(StrEnum):
    """The reason why a match ended. `RETURNED` means that a team collected enough food."""

    RETURNED = "returned"
    LENGTH = "length"
    FAULT = "fault"
    VOID = "void"


class Winner(StrEnum):
    """The side that won a match, or a draw."""

    RED = "red"
    BLUE = "blue"
    DRAW = "draw"

    @classmethod
    def by_score(cls, score: int) -> Winner:
        """Return the winner for a score from red's point of view."""
        if score == 0:
            return cls.DRAW
        return cls.RED if score > 0 else cls.BLUE


@dataclass(frozen=True, slots=True)
class MatchOutcome:
    """The result of a match.

    `score` is red's lead over blue. If one team forfeits, the score is adjusted so that this team
    loses by at least the rules' `forfeit_points`. If both teams forfeit, the score is 0.
    """

    score: int
    end: End
    moves: int
    winner: Winner


def build_replay(
    *,
    rules: str,
    layout: Layout,
    seed: str,
    starter: int,
    length: int,
    names: tuple[str, str],
    actions: Sequence[str],
    end: End,
    score: int,
    faults: Sequence[Fault],
    engine_version: str = ENGINE_VERSION,
) -> Replay:
    """Return the replay of a finished match, including its digest. `names` is (red, blue)."""
    replay: Replay = {
        "format": FORMAT,
        "rules": rules,
        "rules_version": RULES_VERSION,
        "engine_version": engine_version,
        "layout_name": layout.name,
        "layout": layout.text,
        "seed": seed,
        "starter": starter,
        "length": length,
        "red": names[0],
        "blue": names[1],
        "moves": "".join(LETTERS[action] for action in actions),
        "end": str(end),
        "score": score,
        "faults": [fault.document() for fault in faults],
    }
    replay["digest"] = digest(replay)
    return replay


def actions_md5(replay: Mapping[str, Any]) -> str:
    """Return the MD5 hex digest of a replay's moves.

    Each move is written as the agent's index and the action's initial, such as `0N`. The hash
    therefore does not distinguish Stop from South.
    """
    text = "".join(
        f"{(replay['starter'] + n) % AGENTS}{'S' if letter == '-' else letter}"
        for n, letter in enumerate(replay["moves"])
    )
    return hashlib.md5(text.encode(), usedforsecurity=False).hexdigest()


def fingerprint(replay: Mapping[str, Any]) -> str:
    """Return a short hash of the layout, moves and score, which ignores the seed."""
    values = [replay[name] for name in ("layout", "starter", "moves", "score")]
    return hashlib.sha256(repr(values).encode()).hexdigest()[:16]


_FIELDS: dict[str, type] = {
    "format": str,
    "rules": str,
    "rules_version": str,
    "engine_version": str,
    "layout_name": str,
    "layout": str,
    "seed": str,
    "starter": int,
    "length": int,
    "red": str,
    "blue": str,
    "moves": str,
    "end": str,
    "score": int,
    "faults": list,
    "digest": str,
}
_EVIDENCE = "evidence"


def parse_replay(data: bytes | str | Mapping[str, Any]) -> Replay:
    """Parse an untrusted replay. Raises `ReplayError` unless it matches the schema exactly.

    This checks only structure and size limits. Use `verify` or `resimulate` to check the moves.
    """
    document = _decode(data) if isinstance(data, bytes | str) else dict(data)
    _check_format(document.get("format"))
    if set(document) - {_EVIDENCE} != set(_FIELDS):
        odd = sorted((set(document) - {_EVIDENCE}) ^ set(_FIELDS), key=str)[:5]
        raise ReplayError(
            f"This is not a valid replay. Missing or unknown fields: {', '.join(map(str, odd))}."
        )
    for field, kind in _FIELDS.items():
        if type(document[field]) is not kind:
            raise ReplayError(f"The replay's field {field!r} must be of type {kind.__name__}.")
        if kind is str and not is_valid_unicode(document[field]):
            raise ReplayError(f"The replay's field {field!r} is not valid Unicode text.")
    _check_limits(document)
    for fault in document["faults"]:
        _parse_fault(fault)
    if _EVIDENCE in document:
        for problem in evidence_schema_errors(document[_EVIDENCE]):
            raise ReplayError(problem)
    return document


def _decode(data: bytes | str) -> dict[str, Any]:
    if len(data) > MAX_BYTES:
        raise ReplayError(f"The replay is larger than {MAX_BYTES} bytes.")
    try:
        document = json.loads(data)
    except (ValueError, RecursionError) as error:
        raise ReplayError("This is not a replay: the file is not valid JSON.") from error
    if not isinstance(document, dict):
        raise ReplayError("This is not a replay: the file does not contain a JSON object.")
    return document


def _check_format(found: object) -> None:
    """Raise `ReplayError` for an unsupported format. Call this before reading other fields."""
    if found == FORMAT:
        return
    if str(found).startswith("pacman-replay/"):
        raise ReplayError(
            f"This replay has the format {str(found)[:40]}, but this version reads {FORMAT}. Use "
            "the release that wrote the replay, or a later one."
        )
    raise ReplayError(f"This is not a replay: its format is not {FORMAT}.")


def _check_limits(replay: Replay) -> None:
    if not 1 <= replay["length"] <= MAX_LENGTH:
        raise ReplayError(f"The replay's length must be between 1 and {MAX_LENGTH} moves.")
    if replay["starter"] not in (0, 1):
        raise ReplayError("The replay's starter (the agent that moves first) must be 0 or 1.")
    if len(replay["moves"]) > replay["length"] or set(replay["moves"]) - set(ACTIONS):
        raise ReplayError(
            "The replay's moves must each be N, S, E, W or -, and there must not be more moves "
            "than the match length allows."
        )
    if len(replay["faults"]) > 2 or replay["end"] not in set(End):
        raise ReplayError(
            "The replay gives an unknown reason for the end of the match, or lists too many faults."
        )
    if any(
        len(replay[field]) > MAX_NAME_LENGTH for field in ("red", "blue", "layout_name", "seed")
    ):
        raise ReplayError(f"A name in the replay is longer than {MAX_NAME_LENGTH} characters.")
    if abs(replay["score"]) > _MAX_SCORE:
        raise ReplayError("The replay's score is out of range.")


def _parse_fault(document: object) -> Fault:
    try:
        if not isinstance(document, dict) or set(document) != {"team", "agent", "move", "kind"}:
            raise ValueError
        if type(document["agent"]) is not int or type(document["move"]) is not int:
            raise ValueError
        fault = Fault(
            Side(document["team"]), document["agent"], document["move"], FaultKind(document["kind"])
        )
    except ValueError as error:
        raise ReplayError("A fault in the replay is malformed.") from error
    if not 0 <= fault.agent < AGENTS or Side.of(fault.agent) is not fault.team or fault.move < 0:
        raise ReplayError("A fault in the replay names the wrong agent.")
    return fault


def faults_of(replay: Mapping[str, Any]) -> list[Fault]:
    """Return the replay's faults as `Fault` objects. Raises `ReplayError` if one is malformed."""
    return [_parse_fault(fault) for fault in replay["faults"]]


def unsupported_rules_error(replay: Mapping[str, Any]) -> str | None:
    """Return an error message if the replay uses another rules version, otherwise None."""
    if replay["rules_version"] == RULES_VERSION:
        return None
    return (
        f"The match was played under rules version {replay['rules_version']!r}, but this engine "
        f"has {RULES_VERSION!r}. To verify the match, use engine version "
        f"{replay['engine_version']!r}."
    )


def initial_state(replay: Mapping[str, Any]) -> State:
    """Return the first state. Raises `ReplayError` if the layout or rule set is invalid."""
    try:
        layout = Layout.stored(replay["layout"], replay["layout_name"])
        return State.initial(layout, Rules.named(replay["rules"]), replay["length"])
    except (LayoutError, UnknownRules) as error:
        raise ReplayError(str(error)) from error


def play_through(replay: Mapping[str, Any]) -> Iterator[State]:
    """Yield the initial state and then the state after each move.

    Raises `ReplayError` at an illegal move.

    If the replay uses another rules version, moves that the current rules forbid leave the state
    unchanged instead.
    """
    state = initial_state(replay)
    ours = unsupported_rules_error(replay) is None
    yield state
    for number, letter in enumerate(replay["moves"]):
        if state.over and ours:
            raise ReplayError(
                f"The replay contains move {number}, but the match had already been won by then."
            )
        agent = (replay["starter"] + number) % AGENTS
        try:
            state = state if state.over else successor(state, agent, ACTIONS[letter])
        except IllegalAction as error:
            if ours:
                raise ReplayError(f"Move {number} (agent {agent}) is illegal: {letter}.") from error
        yield state


def resimulate(replay: Mapping[str, Any], states: list[State] | None = None) -> MatchOutcome:
    """Simulate the replay's moves and return the outcome, ignoring the recorded score.

    Every state is appended to `states`, if it is given. Raises `ReplayError` if a move is illegal,
    the recorded ending is impossible, or the replay uses another rules version.
    """
    if message := unsupported_rules_error(replay):
        raise ReplayError(message)
    state = initial_state(replay)
    if replay["starter"] != state.rules.first_agent(replay["starter"]):
        raise ReplayError("The replay's rules let red move first, but blue did.")
    for state in play_through(replay):
        if states is not None:
            states.append(state)
    faults = faults_of(replay)
    end = End(replay["end"])
    moves = len(replay["moves"])
    _check_end(end, state, moves, replay)
    for fault in faults:
        _check_fault(fault, state, moves, replay)
    score = score_after_faults(state.score, faults, state.rules.forfeit_points)
    return MatchOutcome(score, end, moves, Winner.by_score(score))


def _check_end(end: End, state: State, moves: int, replay: Mapping[str, Any]) -> None:
    faults = len(replay["faults"])
    forfeiting = {fault["team"] for fault in replay["faults"]}
    fits = {
        End.RETURNED: state.over and faults == 0,
        End.LENGTH: not state.over and moves == replay["length"] and faults == 0,
        End.FAULT: faults == 1,
        End.VOID: forfeiting == set(Side) and moves == 0,
    }
    if not fits[end]:
        raise ReplayError(
            f"The replay says that the match ended as {str(end)!r}, which is not possible after "
            f"these {moves} moves."
        )


def _check_fault(fault: Fault, state: State, moves: int, replay: Mapping[str, Any]) -> None:
    """Raise `ReplayError` if a recorded fault (a forfeit) could not have happened.

    `moves` is the number of moves played, and `state` is the state after them. A fault ends the
    match, so it must be recorded after the last move.
    """
    ended = state.over or moves == replay["length"]
    if fault.kind is FaultKind.FINAL:
        fits = ended
    elif fault.kind in BEFORE_THE_GAME or (moves == 0 and fault.kind in AT_ANY_TIME):
        fits = moves == 0
    else:
        fits = not ended and fault.agent == (replay["starter"] + moves) % AGENTS
    if fault.move != moves or not fits:
        raise ReplayError(
            f"The replay records a {str(fault.kind)!r} fault, which cannot occur after move "
            f"{moves}."
        )


def verify(replay: Mapping[str, Any]) -> list[str]:
    """Re-simulate a replay and return a message for each problem."""
    try:
        document = parse_replay(replay)
        outcome = resimulate(document)
    except ReplayError as error:
        return [str(error)]
    return replay_mismatches(document, outcome)


def replay_mismatches(document: Mapping[str, Any], outcome: MatchOutcome) -> list[str]:
    """Return a message for each error in a parsed replay's score, digest or evidence."""
    problems = []
    if outcome.score != document["score"]:
        problems.append(
            f"The computed score is {outcome.score}, but the replay records {document['score']}."
        )
    if digest(document) != document["digest"]:
        problems.append(
            f"The computed digest is {digest(document)}, but the replay records a different one."
        )
    if _EVIDENCE in document:
        problems += evidence_mismatches(document[_EVIDENCE], document)
    return problems
