"""Selection of the layouts on which an upload is checked.

Several layouts are tried because an agent may be written for one layout and fail on others.
"""

from __future__ import annotations

from collections.abc import Iterable

from pacman_engine.faults import FaultKind
from pacman_engine.layout import DEFAULT_LAYOUT, Layout, load_layout
from pacman_engine.teams.interface import TeamFault

OPEN_FIELD = "an open field"
"""Name of the last layout tried, which has no inner walls and is used in no tournament."""
_MOST_GIVEN = 5
_OTHERS = (DEFAULT_LAYOUT, "glowworm", "citadel")  # usual size, smallest, largest
_WITHOUT_BOARD = frozenset({FaultKind.LOAD, FaultKind.CREATE_TEAM, FaultKind.EXIT, FaultKind.REPLY})
_SAME_EVERYWHERE = frozenset({"ModuleNotFoundError", "ImportError", "NameError", "SyntaxError"})
_FIELD = """\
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


def boards(given: Iterable[Layout] = ()) -> list[Layout]:
    """Return the layouts for a check, in order: up to five of `given`, then built-in layouts.

    The last layout has the usual size and no inner walls, so any cells that an agent has hard-coded
    are open floor there.
    """
    first = list(dict.fromkeys(given))[:_MOST_GIVEN]
    others = [layout for name in _OTHERS if (layout := load_layout(name)) not in first]
    return [*first, *others, Layout.parse(_FIELD, OPEN_FIELD)]


def may_be_the_boards(fault: TeamFault | None) -> bool:
    """Return True if the fault is unknown (None) or might not occur on another layout."""
    if fault is None:
        return True
    return fault.kind not in _WITHOUT_BOARD and fault.error not in _SAME_EVERYWHERE
