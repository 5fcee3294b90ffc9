"""Helper that builds replays from scripted moves on a small layout."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from pacman_engine.layout import Layout
from pacman_engine.match.replay import ACTIONS, End, Replay, build_replay
from pacman_engine.rules import Rules, successor
from pacman_engine.state import State
from pacman_engine.teams.faults import Fault, score_after_faults

BOARD = """
%%%%%%%%%%%%
%1  .  .  2%
%  ..  ..  %
%  ..  .. o%
%3  .  .  4%
%%%%%%%%%%%%
"""


def match(walks: Mapping[int, str], faults: Sequence[Fault] = (), rules: str = "modern") -> Replay:
    """Return the replay of a match in which each agent follows a string of move letters.

    `walks` maps agent indices to letters such as "EES". An agent stands still once its letters run
    out, and the match ends after the longest walk.
    """
    layout = Layout.parse(BOARD, "by hand")
    length = 4 * max(map(len, walks.values()), default=0)
    state, actions = State.initial(layout, Rules.named(rules), 400), list[str]()
    for move in range(length):
        letter = walks.get(move % 4, "")[move // 4 :][:1] or "-"
        actions.append(ACTIONS[letter])
        state = successor(state, move % 4, actions[-1])
    return build_replay(
        rules=rules,
        layout=layout,
        seed="5eed",
        starter=0,
        length=400 if faults else length,
        names=("Ada's", "Bob's"),
        actions=actions,
        end=End.FAULT if faults else End.LENGTH,
        score=score_after_faults(state.score, faults, state.rules.forfeit_points),
        faults=faults,
    )
