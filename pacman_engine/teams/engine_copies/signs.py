"""The signs in `capture.py` and `captureAgents.py` that show which rules an engine plays."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from pacman_engine.rules import CLASSIC, MIN_FOOD, SCARED_TIME, SIGHT_RANGE, Rules
from pacman_engine.rules.options import OPTIONS, Value
from pacman_engine.teams.engine_copies.outline import Outline, folded, outline_of
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.unzip import Member

MAX_FILE_BYTES = 500_000
"""An engine's files have about 50 kB."""
MAX_CANDIDATES = 5
_FULL_SIGHT_FROM = 128
_NOISE_RANGE = 13
_TEAM_SIZE = 2
_BYPASSED = {"sight": "all", "distances": "none"}
_FUNCTIONS = (
    *("makeObservation", "applyAction", "consume", "checkDeath"),
    *("newGame", "agentCrash", "getRedFood"),
)
_FIXED = {"MIN_FOOD": MIN_FOOD, "SCARED_TIME": SCARED_TIME, "COLLISION_TOLERANCE": 0.7}
_POINTS = {"KILL_POINTS": "kill_points", "CRASH_PENALTY": "forfeit_points"}
_PLAIN = {*_FIXED, *_POINTS, "SIGHT_RANGE", "SONAR_NOISE_RANGE", "TOTAL_FOOD", "DUMP_FOOD_ON_DEATH"}
_COMPUTED = {"SONAR_NOISE_VALUES", "DIR_SCRIPT"}
_NUMBER = re.compile(
    r"[-+]?(?:[0-9][0-9_]{0,40}(?:\.[0-9]{0,15})?|\.[0-9]{1,15})(?:[eE]\+?[0-9]{1,2})?"
)
_UNLIMITED = re.compile(
    r"""sys\.max(?:size|int)|\w++\.inf|float\(["']{2}\)|(?:2|10) *+\*\* *+[1-9][0-9](?: *+- *+1)?"""
)
_TRUTH = {"True": 1.0, "False": 0.0}

# These patterns match folded code.
_HIDES = re.compile(r"\.configuration *+= *+none\b")
_ASSIGNS_DISTANCES = re.compile(r"\.agentdistances *+=(?!=)")
_CALLS_NOISY = re.compile(r"noisydistance *+\(")
_CALLS_MANHATTAN = re.compile(r"manhattandistance *+\(")
_SCORES = re.compile(r"\.scorechange *+(?:[-+]=|= *+[\w.]{1,60}\.scorechange *+[-+])")
_CALLS_CONSUME = re.compile(r"\bconsume *+\(")
_ASSIGNS_ROLE = re.compile(r"\.ispacman *+=(?!=)")
_CREATES_TEAM = re.compile(r"\bcreateteam\w{0,20}+ *+\(([^()]{0,300}+)\)")
_INDEX = re.compile(r"\[[0-9]\]")
_COUNTS_INDICES = re.compile(r"\bindices *+=[^\n]{0,100}?\bx?range\( *+([1-9]) *+\)")
_USES_RANDOM = re.compile(r"\brand(?:om|int|range)\b")


@dataclass(frozen=True)
class EngineCopy:
    """The rules of a contest engine in a submission. The fields are stored with a staged import.

    `rules` is a rule set's name. It is always `classic` plus options, because the source reveals
    only the options. If the rules are not supported, `rules` is empty and `problem` says why.
    `is_partial` is true if `captureAgents.py` is missing. That file can give agents full sight
    whatever `capture.py` says.
    """

    rules: str = ""
    problem: str = ""
    is_partial: bool = False

    def may_play(self, rules: Rules) -> bool:
        """Return True if this engine's code is consistent with the options of `rules`."""
        if self.problem:
            return False
        own = Rules.named(self.rules).options
        return rules.options == own or (self.is_partial and rules.options == own | _BYPASSED)


class _Unsupported(Exception):
    """The engine's rules are not supported. The message completes the sentence "capture.py …"."""


def find_engine(files: Iterable[Member]) -> EngineCopy | None:
    """Return the engine copy in a submission, if any. Prefer a copy next to `myTeam.py`."""
    found: dict[str, dict[str, Member]] = {}
    for file in files:
        folder, _, name = file.path.rpartition("/")
        if folded(name) in ("capture.py", "captureagents.py", "myteam.py"):
            found.setdefault(folder, {})[folded(name)] = file
    candidates = sorted(
        (folder for folder, named in found.items() if "capture.py" in named),
        key=lambda one: ("myteam.py" not in found[one], -len(found[one]), one.count("/"), one),
    )
    for folder in candidates[:MAX_CANDIDATES]:
        capture, agents = (found[folder].get(name) for name in ("capture.py", "captureagents.py"))
        if copy := recognise(_read(capture), _read(agents)):
            return copy
    return None


def _read(file: Member | None) -> bytes:
    try:
        return b"" if file is None or file.fault or file.size > MAX_FILE_BYTES else file.read()
    except ArchiveError:
        return b""


def recognise(capture: bytes, capture_agents: bytes = b"") -> EngineCopy | None:
    """Infer the rules from the source of a `capture.py` and a `captureAgents.py`.

    Return None if the first is not a copy of the contest's engine.
    """
    engine, agents = outline_of(capture), outline_of(capture_agents)
    has_constants = len(_PLAIN & engine.constants.keys()) > 1
    if not ("capturerules" in engine.classes or ("gamestate" in engine.classes and has_constants)):
        return None
    view = agents.functions.get("observationfunction")
    is_partial = view is None and "captureagent" not in agents.classes
    is_bypassed = not is_partial and "makeobservation" not in (view or "")
    try:
        options = _options(engine, is_bypassed=is_bypassed)
    except _Unsupported as reason:
        return EngineCopy(problem=f"capture.py {reason}")
    return EngineCopy(CLASSIC.changed(options).name, is_partial=is_partial)


def _options(engine: Outline, *, is_bypassed: bool) -> dict[str, Value]:
    values = _values(engine.constants)
    for name, usual in _FIXED.items():
        _require(values, name, usual)
    if missing := [name for name in _FUNCTIONS if folded(name) not in engine.functions]:
        raise _Unsupported(f"has no function {missing[0]}")
    code = engine.functions
    if (size := _team_size(code.get("loadagents", ""))) != _TEAM_SIZE:
        raise _Unsupported(f"creates teams of {size} instead of {_TEAM_SIZE} agents")
    food = _food(code["applyaction"], code["consume"])
    carries = food == "returned"
    if bool(values.get("DUMP_FOOD_ON_DEATH", carries)) != carries:
        scores = "is carried home" if carries else "scores when it is eaten"
        raise _Unsupported(f"sets DUMP_FOOD_ON_DEATH to {not carries}, although food {scores}")
    return {
        **(_BYPASSED if is_bypassed else _view(code["makeobservation"], values)),
        **{option: _points(values, name) for name, option in _POINTS.items() if name in values},
        "food": food,
        "starter": "random" if _USES_RANDOM.search(code["newgame"]) else "red",
    }


def _team_size(load_agents: str) -> int:
    """Return the number of agents per team, judging by the source of `loadAgents`."""
    call = _CREATES_TEAM.search(load_agents)
    if indices := _INDEX.findall(call[1]) if call else ():
        return len(indices)
    counted = _COUNTS_INDICES.search(load_agents)
    return int(counted[1]) if counted else _TEAM_SIZE


def _values(constants: Mapping[str, str]) -> dict[str, float]:
    values = {}
    for name, text in constants.items():
        if name in _COMPUTED:
            continue
        if name not in _PLAIN:
            raise _Unsupported(f"has the unknown constant {name[:40]}")
        if name == "SIGHT_RANGE" and _UNLIMITED.fullmatch(text):
            text = str(_FULL_SIGHT_FROM)
        if text not in _TRUTH and not _NUMBER.fullmatch(text):
            raise _Unsupported(f"does not set {name} to a plain value")
        values[name] = _TRUTH[text] if text in _TRUTH else float(text.replace("_", ""))
    return values


def _require(values: Mapping[str, float], name: str, usual: float) -> None:
    if values.get(name, usual) != usual:
        raise _Unsupported(f"sets {name} to {values[name]:g} instead of {usual:g}")


def _points(values: Mapping[str, float], name: str) -> int:
    value = values[name]
    if not value.is_integer() or int(value) not in OPTIONS[_POINTS[name]].values:
        raise _Unsupported(f"sets {name} to {value:g}")
    return int(value)


def _view(observation: str, values: Mapping[str, float]) -> dict[str, Value]:
    """Infer the options `sight` and `distances` from the source of `makeObservation`.

    The constants for sight and noise ranges are checked only if the engine uses them.
    """
    sees_all = not _HIDES.search(observation) or values.get("SIGHT_RANGE", 0) >= _FULL_SIGHT_FROM
    if not sees_all:
        _require(values, "SIGHT_RANGE", SIGHT_RANGE)
    if not _ASSIGNS_DISTANCES.search(observation):
        distances = "none"
    elif _CALLS_NOISY.search(observation) and values.get("SONAR_NOISE_RANGE") == 1:
        distances = "exact"  # The only possible error is 0.
    elif _CALLS_NOISY.search(observation):
        _require(values, "SONAR_NOISE_RANGE", _NOISE_RANGE)
        distances = "noisy"
    elif sees_all and _CALLS_MANHATTAN.search(observation):
        distances = "exact"
    else:
        raise _Unsupported("has an unknown kind of distance reading in makeObservation")
    return {"sight": "all" if sees_all else str(SIGHT_RANGE), "distances": distances}


def _food(apply_action: str, consume: str) -> str:
    at_home, on_eating = (bool(_SCORES.search(code)) for code in (apply_action, consume))
    if at_home == on_eating:
        both = "both applyAction and consume" if at_home else "neither applyAction nor consume"
        raise _Unsupported(f"scores food in {both}")
    if at_home:
        return "returned"
    eats, changes_role = _CALLS_CONSUME.search(apply_action), _ASSIGNS_ROLE.search(apply_action)
    is_legacy = eats and changes_role and eats.start() < changes_role.start()
    return "eaten-legacy" if is_legacy else "eaten"
