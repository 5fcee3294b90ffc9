"""On which boards a check plays: an agent may be made for one board, and need not know others."""

from __future__ import annotations

from collections.abc import Iterable

from pacman_engine.faults import FaultKind
from pacman_engine.layout import DEFAULT_LAYOUT, Layout, load_layout
from pacman_engine.teams.interface import TeamFault

OPEN_FIELD = "an open field"
"""Name of the last layout tried, which has no inner walls and is used in no tournament."""
_MOST_GIVEN = 5
_OTHERS = (DEFAULT_LAYOUT, "glowworm", "citadel")  # the usual size, our smallest, our largest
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
    """The boards in the order in which they are tried, the first of those ``given`` before ours.

    The last one has the size of the usual boards and no walls inside: whatever cells an agent was
    told of are floor there.
    """
    first = list(dict.fromkeys(given))[:_MOST_GIVEN]
    others = [layout for name in _OTHERS if (layout := load_layout(name)) not in first]
    return [*first, *others, Layout.parse(_FIELD, OPEN_FIELD)]


def may_be_the_boards(fault: TeamFault | None) -> bool:
    """Whether a team with this fault could do without it on another board; None: not known."""
    if fault is None:
        return True
    return fault.kind not in _WITHOUT_BOARD and fault.error not in _SAME_EVERYWHERE
