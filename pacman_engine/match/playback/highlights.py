"""Match highlights for the viewer's timeline: food brought home, deaths, capsules and faults."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pacman_engine.layout import STEPS
from pacman_engine.match.playback.result_text import TeamText, describe_forfeit
from pacman_engine.match.replay import ACTIONS, End, faults_of
from pacman_engine.state import State
from pacman_engine.teams.faults import Side


class Highlight(NamedTuple):
    """A notable event in a match, with its first frame, the agent concerned and a description.

    `kind` is "home" (food brought home), "lead" (food that changes the lead), "death", "capsule" or
    "fault".
    """

    move: int
    kind: str
    agent: int
    text: str


def find_highlights(replay: Mapping[str, Any], states: Sequence[State]) -> Iterator[Highlight]:
    """Yield the highlights of a match in order. `states` has the state of each frame."""
    for move, letter in enumerate(replay["moves"], start=1):
        before, after = states[move - 1], states[move]
        if after is before:  # a move from another rules version that is illegal here
            continue
        if after.capsule_eaten and after.agent_moved is not None:
            eater = after.agent_moved
            yield Highlight(move, "capsule", eater, f"{_agent_label(eater)} eats a capsule")
        yield from _deaths(move, before, after, ACTIONS[letter])
        if after.score != before.score and after.agent_moved is not None:
            yield _food_return(move, before.score, after.score, after.agent_moved)
    for fault in faults_of(replay):
        text = f"{_agent_label(fault.agent)}{describe_forfeit(fault)[1]}"
        yield Highlight(fault.move, "fault", fault.agent, text)


def _agent_label(agent: int) -> str:
    return f"Agent {agent} ({Side.of(agent)})"


def _food_return(move: int, before: int, after: int, agent: int) -> Highlight:
    dots, leader = abs(after - before), leading_side(after)
    turned = leader != leading_side(before)
    text = f"{_agent_label(agent)} brings {_food_text(dots)} home and {_lead_text(after)}"
    return Highlight(move, "lead" if turned else "home", agent, text)


def _food_text(number: int) -> str:
    return f"{number} food"


def _lead_text(score: int) -> str:
    return f"{leading_side(score)} leads by {abs(score)}" if score else "the score is tied"


def leading_side(score: int) -> str:
    """Return the leading side for a score from red's point of view, or "" for a tie."""
    return "" if score == 0 else str(Side.RED if score > 0 else Side.BLUE)


def _deaths(move: int, before: State, after: State, action: str) -> Iterator[Highlight]:
    dead = [agent for agent in range(len(after.agents)) if _died(agent, before, after, action)]
    for agent in dead:
        lost = len(after.food_added) if len(dead) == 1 else before.agents[agent].carrying
        loss = f" and loses {_food_text(lost)}" if lost else ""
        yield Highlight(move, "death", agent, f"{_agent_label(agent)} is eaten{loss}")


def _died(agent: int, before: State, after: State, action: str) -> bool:
    """Return True if the agent was eaten in this move, even if it was already on its start cell."""
    then, now = before.agents[agent], after.agents[agent]
    if after.agent_moved != agent:
        return now.cell != then.cell or now.scared < then.scared
    dx, dy = STEPS[action]
    stepped = now.cell == (then.x + dx, then.y + dy)
    return not stepped or now.scared < then.scared - 1


def deciding_move(
    replay: Mapping[str, Any], states: Sequence[State]
) -> tuple[int, TeamText] | None:
    """Return the frame that decided the match and a description of it, or None if nobody won.

    If a team forfeited, this is the frame of its fault. Otherwise it is the move after which the
    winner kept the lead.
    """
    faults = faults_of(replay)
    if replay["end"] == End.VOID or replay["score"] == 0:
        return None
    if faults:
        return faults[0].move, describe_forfeit(faults[0])
    winner = leading_side(replay["score"])
    move = 1 + max(n for n, state in enumerate(states) if leading_side(state.score) != winner)
    if move == len(states):  # a match from another rules version can end differently here
        return None
    food = _food_text(abs(states[move].score - states[move - 1].score))
    return move, (winner, f" brought {food} home at move {move} and led from then on")
