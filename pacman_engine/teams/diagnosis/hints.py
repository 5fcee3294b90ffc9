"""Selection of a hint that tells a student how to fix the fault that their agent caused."""

from __future__ import annotations

import re
import sys

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.teams.diagnosis.error_hints import BREAKPOINT, DAMAGED_PICKLE, error_hint
from pacman_engine.teams.diagnosis.game_hints import readings_hint, sight_hint
from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode, format_hint
from pacman_engine.teams.diagnosis.illegal_action import action_hint
from pacman_engine.teams.diagnosis.limit_hints import LESS_DATA, limit_hint, with_limit
from pacman_engine.teams.diagnosis.missing_modules import missing_hint
from pacman_engine.teams.diagnosis.newer_python import newer_python_hint
from pacman_engine.teams.diagnosis.other_frameworks import other_framework_hint
from pacman_engine.teams.diagnosis.pasted_text import pasted_hint
from pacman_engine.teams.diagnosis.python2 import python2_hint
from pacman_engine.teams.diagnosis.removed_apis import removed_hint
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.upload.strip_literals import source_text, without_literals

_SLOW_START = Hint(
    HintCode.SLOW_START,
    "Do less work in createTeam and registerInitialState, and check them for an infinite loop. "
    "Loading your code and running these two functions all count towards the same time limit.",
)
_BY_KIND = {
    FaultKind.CREATE_TEAM: Hint(
        HintCode.CREATE_TEAM_RESULT,
        "createTeam(firstIndex, secondIndex, isRed) must return a list of two agents.",
    ),
    FaultKind.MOVE_TIME: Hint(
        HintCode.MOVE_TIMEOUT,
        "Look for an infinite loop, or a search that takes too long. Check time.time() inside the "
        "search, and return the best action so far well within the time limit. Threads do not "
        "help, because they do not run in parallel.",
    ),
    FaultKind.WARNINGS: Hint(
        HintCode.SLOW_MOVES,
        "Stop your search earlier. Check time.time() inside the search loop, not after it, and "
        "leave enough time for the last iteration to finish.",
    ),
    FaultKind.TOTAL_TIME: Hint(
        HintCode.TOTAL_TIMEOUT,
        "Spend less time on each move. Besides the limit for a single move, there is a limit on "
        "the total time that an agent can use in a match.",
    ),
    FaultKind.MEMORY: LESS_DATA,
    FaultKind.EXIT: Hint(
        HintCode.PROCESS_EXITED,
        "An agent must not end its own process. Look for a call to os._exit, or for infinite "
        "recursion.",
    ),
    FaultKind.REPLY: Hint(
        HintCode.INVALID_REPLY,
        "Return one of the legal actions from chooseAction. Do not change the game's modules, and "
        "do not close or write to file descriptors that your code did not open.",
    ),
    FaultKind.START: _SLOW_START,
    FaultKind.FINAL: Hint(
        HintCode.ERROR_IN_FINAL,
        "final() is called after the last move. An error or a timeout in final() still forfeits "
        "the match.",
    ),
}
_WRONG_PARAMETERS = Hint(
    HintCode.CREATE_TEAM_PARAMETERS,
    "Check the parameters of createTeam and of the agents that it creates. The usual definition is "
    "createTeam(firstIndex, secondIndex, isRed, **options).",
)
_SLOW_LOAD = Hint(
    HintCode.SLOW_LOAD,
    "Code outside functions runs when your file is loaded. Check that code for an infinite loop "
    "or a long wait. Move any slow work into registerInitialState and speed it up.",
)
_SOURCE_TOO_LARGE = Hint(
    HintCode.SOURCE_TOO_LARGE,
    "This Python file is too large to load within the memory limit. Move its data into a JSON or "
    "pickle file, and read that file in registerInitialState.",
)
_TOO_DEEP = Hint(
    HintCode.RECURSION_TOO_DEEP,
    "The recursion went so deep that your agent ran out of memory. Limit its depth, or rewrite it "
    "as a loop.",
)
_MIXED_INDENTATION = Hint(
    HintCode.MIXED_INDENTATION,
    "The indentation mixes tabs and spaces, which often happens when code is pasted. Use your "
    "editor to convert the tabs to spaces.",
)
_COMPILING = ("source_to_code", "exec_module", "_call_with_frames_removed", "_table")
_MANY_FRAMES = 30
_LOADS = re.compile(r"\bloads?\(|Unpickler")
_MISSING_PICKLED_CLASS = re.compile(
    r"Can't get attribute '(\w+)' on <module|module '__main__' has no attribute '(\w+)'"
)
_MISSING_MODULE_ATTRIBUTE = re.compile(
    r"module '(\w+)' has no attribute '\w+'|cannot import name '\w+' from '(\w+)'"
)


def hint_for(fault: TeamFault) -> str:
    """Return the advice for a fault, ending with its hint code, or "" if there is none."""
    for rule in _RULES:
        if hint := rule(fault):
            return format_hint(with_limit(hint, fault))
    return ""


def _debugger(fault: TeamFault) -> Hint | None:
    # The debugger gets no input in a match, so it terminates the agent.
    last = next((frame["code"] for frame in reversed(fault.traceback) if frame["own"]), "")
    return BREAKPOINT if re.search(r"\b(breakpoint|set_trace)\(", last) else None


def _mixed_indentation(fault: TeamFault) -> Hint | None:
    """Recognise mixed tabs and spaces, which Python often reports as a plain IndentationError."""
    if fault.error != "IndentationError" or not fault.traceback:
        return _MIXED_INDENTATION if fault.error == "TabError" else None
    frame = fault.traceback[-1]
    code = without_literals(source_text(fault.files.get(frame["file"], b"")))
    lines = [line for line in code.split("\n")[: frame["line"]] if line.strip()]
    indents = "".join(line[: -len(line.lstrip())] for line in lines[-2:])
    return _MIXED_INDENTATION if {" ", "\t"} <= set(indents) else None


def _memory(fault: TeamFault) -> Hint | None:
    if fault.error != "MemoryError" or not fault.traceback:
        return None
    if fault.traceback[-1]["function"] in _COMPILING:
        return _SOURCE_TOO_LARGE
    return _TOO_DEEP if len(fault.traceback) >= _MANY_FRAMES else None


def _pickle_hint(fault: TeamFault) -> Hint | None:
    last = next((frame["code"] for frame in reversed(fault.traceback) if frame["own"]), "")
    if "\r" in fault.module or (fault.error == "ValueError" and "pickle.load" in last):
        return DAMAGED_PICKLE
    found = _MISSING_PICKLED_CLASS.search(fault.message)
    if found:
        return _pickle_needs(found[1] or found[2])
    if fault.error == "ModuleNotFoundError" and not fault.missing and _LOADS.search(last):
        return _pickle_needs(f"the module {fault.module}")
    return None


def _pickle_needs(name: str) -> Hint:
    return Hint(
        HintCode.PICKLE_NEEDS_CODE,
        f"The data file refers to {name} and cannot be loaded without it. Add that code to your "
        "zip under the same name, or save the file again using only plain lists and dictionaries.",
    )


def _stdlib_name_clash(fault: TeamFault) -> Hint | None:
    """Return a hint if a standard library module lacks a name.

    The student may have meant to import their own file with the same name as that module.
    """
    found = _MISSING_MODULE_ATTRIBUTE.search(fault.message)
    module = (found[1] or found[2]) if found else ""
    if module not in sys.stdlib_module_names:
        return None
    return Hint(
        HintCode.STANDARD_LIBRARY_NAME,
        f"Python's standard module {module} does not define this name, so check the spelling. If "
        f"you meant to import your own file {module}.py, rename that file, because its name "
        "clashes with the standard module.",
    )


def _missing_name(fault: TeamFault) -> Hint | None:
    if fault.error != "ImportError" or not fault.module:
        return None
    if fault.module.removeprefix("contest.") in FLAT_NAMES:
        advice = "Check the spelling in the API reference."
    elif _is_from_library(fault):
        advice = "Check the spelling in the course library."
    else:
        advice = (
            "Check the spelling. If the module is one of your own files, look for a circular "
            "import, where two files import each other."
        )
    text = f"The module {fault.module} does not define this name. {advice}"
    return Hint(HintCode.MISSING_NAME, text)


def _is_from_library(fault: TeamFault) -> bool:
    package = fault.module.partition(".")[0]
    own = {part.removesuffix(".py") for path in fault.files for part in path.split("/")}
    return package in fault.library_modules and package not in own


def _parameters(fault: TeamFault) -> Hint | None:
    wrong = r"unexpected keyword argument|missing \d+ required positional|positional arguments? but"
    if fault.kind is FaultKind.CREATE_TEAM and re.search(wrong, fault.message):
        return _WRONG_PARAMETERS
    return None


def _by_time(fault: TeamFault) -> Hint | None:
    if fault.kind is FaultKind.LOAD and not fault.error:
        return _SLOW_LOAD
    if fault.kind is FaultKind.CREATE_TEAM and not fault.error:
        return _SLOW_START
    return None


def _by_kind(fault: TeamFault) -> Hint | None:
    own = any(frame["own"] for frame in fault.traceback)
    if fault.kind in (FaultKind.CREATE_TEAM, FaultKind.START, FaultKind.FINAL) and own:
        return None
    return _BY_KIND.get(fault.kind)


_RULES = (
    *(action_hint, _debugger, other_framework_hint, newer_python_hint, pasted_hint),
    *(_mixed_indentation, removed_hint, python2_hint, _memory, _pickle_hint, missing_hint),
    *(limit_hint, _parameters, readings_hint, sight_hint, error_hint, _stdlib_name_clash),
    *(_missing_name, _by_time, _by_kind),
)
