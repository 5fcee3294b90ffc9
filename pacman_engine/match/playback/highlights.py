"""Match highlights for the viewer's timeline: food brought home, deaths, capsules and faults."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pacman_engine.match.analysis.events import Death, find_deaths, food_scored
from pacman_engine.match.analysis.story import story_of
from pacman_engine.match.playback.result_text import TeamText, describe_forfeit
from pacman_engine.match.replay import ACTIONS, End, faults_of
from pacman_engine.match.text import format_count
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.faults import Side


class Highlight(NamedTuple):
    """A notable event in a match, with its first frame, the agent concerned and a description.

    `kind` is "home" (food brought home), "lead" (a change of the lead), "death", "capsule" or
    "fault". Food that scores when it is eaten is a highlight only if it changes the leader.
    """

    move: int
    kind: str
    agent: int
    text: str


def find_highlights(replay: Mapping[str, Any], states: Sequence[State]) -> Iterator[Highlight]:
    """Yield the highlights of a match in order. `states` has the state of each frame."""
    last_leader = ""
    for move, letter in enumerate(replay["moves"], start=1):
        before, after = states[move - 1], states[move]
        if after is before:  # a move from another rules version that is illegal here
            continue
        if after.capsule_eaten and after.agent_moved is not None:
            eater = after.agent_moved
            yield Highlight(move, "capsule", eater, f"{_agent_label(eater)} eats a capsule")
        for death in find_deaths(move, before, after, ACTIONS[letter]):
            yield _death(death, after.rules.kill_points)
        leader, mover = leading_side(after.score), after.agent_moved
        if mover is not None and after.rules.carries_food and food_scored(before, after):
            yield _food_return(move, before, after, mover)
        elif mover is not None and leader not in ("", last_leader):
            scorer = mover if Side.of(mover) == leader else (mover + 1) % AGENTS
            text = f"{leader.capitalize()} takes the lead by {abs(after.score)}"
            yield Highlight(move, "lead", scorer, text)
        last_leader = leader or last_leader
    for fault in faults_of(replay):
        text = f"{_agent_label(fault.agent)}{describe_forfeit(fault)[1]}"
        yield Highlight(fault.move, "fault", fault.agent, text)


def _agent_label(agent: int) -> str:
    return f"Agent {agent} ({Side.of(agent)})"


def points_by_side(replay: Mapping[str, Any], states: Sequence[State]) -> list[list[int]]:
    """Return red's and blue's points in each frame. Their difference is always the score."""
    points = [[0], [0]]
    for letter, before, after in zip(replay["moves"], states, states[1:], strict=False):
        mover = after.agent_moved or 0
        gain = (after.score - before.score) * (-1 if mover % 2 else 1)
        died = any(one.agent == mover for one in find_deaths(0, before, after, ACTIONS[letter]))
        conceded = max(died * after.rules.kill_points, -gain)
        own, other = points[mover % 2], points[1 - mover % 2]
        own.append(own[-1] + gain + conceded)
        other.append(other[-1] + conceded)
    return points


def _food_return(move: int, before: State, after: State, agent: int) -> Highlight:
    food = _food_text(food_scored(before, after))
    turned = leading_side(after.score) != leading_side(before.score)
    text = f"{_agent_label(agent)} brings {food} home and {_lead_text(after.score)}"
    return Highlight(move, "lead" if turned else "home", agent, text)


def _food_text(number: int) -> str:
    return f"{number} food"


def _lead_text(score: int) -> str:
    return f"{leading_side(score)} leads by {abs(score)}" if score else "the score is tied"


def leading_side(score: int) -> str:
    """Return the leading side for a score from red's point of view, or "" for a tie."""
    return "" if score == 0 else str(Side.RED if score > 0 else Side.BLUE)


def _death(death: Death, points: int) -> Highlight:
    loss = f" and loses {_food_text(death.lost)}" if death.lost else ""
    if points:
        loss += f", which gives {Side.of(death.agent).other} {format_count(points, 'point')}"
    return Highlight(
        death.move, "death", death.agent, f"{_agent_label(death.agent)} is eaten{loss}"
    )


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
    if leading_side(states[-1].score) != winner:  # possible under another rules version
        return None
    move = story_of(states).decided
    before, after = states[move - 1], states[move]
    dots = food_scored(before, after)
    if not after.rules.carries_food or dots != abs(after.score - before.score):
        return move, (winner, f" took the lead at move {move} and kept it")
    return move, (winner, f" brought {_food_text(dots)} home at move {move} and led from then on")
