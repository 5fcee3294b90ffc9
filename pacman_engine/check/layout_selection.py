"""Selection of the layouts on which an upload is checked.

Several layouts are tried because an agent may be written for one layout and fail on others.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from pacman_engine.layout import DEFAULT_LAYOUT, Layout, load_layout
from pacman_engine.match.fault_text import describe_fault
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault

OPEN_FIELD = "an open field"
"""Name of the last-resort layout for upload checks, which has no inner walls and is used in no
tournament.
"""
_MAX_GIVEN_LAYOUTS = 5
_FALLBACK_LAYOUTS = (DEFAULT_LAYOUT, "glowworm", "citadel")  # usual size, smallest, largest
_LAYOUT_INDEPENDENT_KINDS = frozenset(
    {FaultKind.LOAD, FaultKind.CREATE_TEAM, FaultKind.EXIT, FaultKind.REPLY}
)
_LAYOUT_INDEPENDENT_ERRORS = frozenset(
    {"ModuleNotFoundError", "ImportError", "NameError", "SyntaxError"}
)
_OPEN_FIELD_TEXT = """\
%%%%%%%%%%%%%%%%%%%%%%%%%%%%%%%%
%                             2%
%  .   .   .   .  o           4%
%                              %
%  .   .   .   .  .   .   .  . %
%                              %
%  .   .   .   .  .   .   .  . %
%                              %
%                              %
% .  .   .   .  .   .   .   .  %
%                              %
% .  .   .   .  .   .   .   .  %
%                              %
%3           o  .   .   .   .  %
%1                             %
%%%%%%%%%%%%%%%%%%%%%%%%%%%%%%%%
"""


def layouts_to_try(given: Iterable[Layout] = ()) -> list[Layout]:
    """Return the layouts for a check, in order: up to five of `given`, then built-in layouts.

    The last layout has the usual size and no inner walls, so any cells that an agent has hard-coded
    are open floor there.
    """
    first = list(dict.fromkeys(given))[:_MAX_GIVEN_LAYOUTS]
    others = [layout for name in _FALLBACK_LAYOUTS if (layout := load_layout(name)) not in first]
    return [*first, *others, Layout.parse(_OPEN_FIELD_TEXT, OPEN_FIELD)]


def may_depend_on_layout(fault: TeamFault | None) -> bool:
    """Return True if the fault is unknown (None) or might not occur on another layout."""
    if fault is None:
        return True
    return (
        fault.kind not in _LAYOUT_INDEPENDENT_KINDS
        and fault.error not in _LAYOUT_INDEPENDENT_ERRORS
    )


def some_layouts_failed_warning(boards: Sequence[str], fault: Mapping[str, Any]) -> str:
    """Return the warning for a team that passed the check but failed on `boards`.

    `fault` is the team's fault on the first of `boards`.
    """
    return (
        f"Your team would forfeit on {_join_names(boards)}, although it passed on another layout. "
        f"{describe_fault(fault)}"
    )


def all_layouts_failed_warning(layouts: Sequence[str]) -> str:
    """Return the warning for a team that failed on `layouts` but passed on an open field."""
    return (
        f"Your team failed on every real layout that was tried: {_join_names(layouts)}. It passed "
        "only on an open field without inner walls, which no tournament uses. Unless your code "
        "was written for one particular layout, it will forfeit every match."
    )


def _join_names(names: Sequence[str]) -> str:
    return " and ".join(filter(None, (", ".join(names[:-1]), names[-1])))
