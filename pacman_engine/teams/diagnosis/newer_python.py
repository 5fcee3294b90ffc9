"""Hints for code that works on a student's own Python but not on the sandbox's older one."""

from __future__ import annotations

import re
from typing import NamedTuple

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.interface import TeamFault

SANDBOX_PYTHON = (3, 14)


class _Feature(NamedTuple):
    name: str
    workaround: str


_LAZY_IMPORT = _Feature("a lazy import", "remove the word `lazy`")
_MESSAGES = {
    r"unpacking cannot be used in (?:dict )?comprehension": _Feature(
        "* or ** in a comprehension", "use a second `for`, as in `[x for row in rows for x in row]`"
    ),
    r"name 'frozendict' is not defined": _Feature(
        "frozendict", "use a dict, or `frozenset(items.items())` as a key"
    ),
    r"name 'sentinel' is not defined": _Feature("sentinel()", "use `object()`"),
    r"'math\.integer'|'math' has no attribute 'integer'|name 'integer' from 'math'": _Feature(
        "math.integer", "use the same functions from `math`"
    ),
    r"'(?:math|re|typing)' has no attribute '{0}'|name '{0}' from '(?:math|re|typing)'".format(
        "(?:fmax|fmin|isnormal|issubnormal|signbit|prefixmatch|TypeForm|disjoint_base)"
    ): _Feature("a new part of the standard library", "rewrite the line"),
}


def newer_python_hint(fault: TeamFault) -> Hint | None:
    """Name the feature of Python 3.15 that explains the fault, if there is one."""
    feature = _feature(fault)
    if feature is None:
        return None
    return Hint(
        HintCode.NEEDS_NEWER_PYTHON,
        f"This line uses {feature.name}, which needs Python 3.15. The sandbox has Python "
        f"3.{SANDBOX_PYTHON[1]}, so {feature.workaround}.",
    )


def _feature(fault: TeamFault) -> _Feature | None:
    line = fault.traceback[-1]["code"] if fault.traceback else ""
    if fault.is_syntax_error and re.match(r"lazy +(?:import|from) ", line):
        return _LAZY_IMPORT
    # `sentinel` is also a common name for a variable, which may just be missing.
    if "'sentinel'" in fault.message and "sentinel(" not in line:
        return None
    return next((each for text, each in _MESSAGES.items() if re.search(text, fault.message)), None)
