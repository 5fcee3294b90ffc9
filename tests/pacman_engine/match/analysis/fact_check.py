"""An independent check of a finding's sentence against a replay.

It imports nothing from the analysis, and notices deaths by watching the rules respawn an agent.
"""

from __future__ import annotations

import re
from typing import NamedTuple
from unittest.mock import patch

from pacman_engine.distances import maze_distances
from pacman_engine.layout import Cell
from pacman_engine.match.replay import Replay, play_through
from pacman_engine.rules import moves
from pacman_engine.state import State
from pacman_engine.teams.faults import Side


class Eaten(NamedTuple):
    move: int
    agent: int
    killer: int
    cell: Cell
    was_pacman: bool
    lost: int


def simulate(replay: Replay) -> tuple[list[State], list[Eaten]]:
    states: list[State] = []
    deaths: list[Eaten] = []
    fight = moves._fight

    def watched(state: State, ghost: int, pacman: int) -> None:
        victim, killer = (ghost, pacman) if state.agents[ghost].scared else (pacman, ghost)
        old = state.agents[victim]
        fight(state, ghost, pacman)
        lost = old.carrying - state.agents[victim].carrying
        deaths.append(Eaten(len(states), victim, killer, old.cell, victim == pacman, lost))

    with patch.object(moves, "_fight", watched):
        for state in play_through(replay):
            states.append(state)
    return states, deaths


def _number(word: str | None) -> int:
    words = {None: 0, "no": 0, "once": 1, "twice": 2}
    return words[word] if word in words else int(str(word).split()[0])


_WHO = r"[Aa]gents? (\d)(?: and (\d))?"
_TIMES = r"(once|twice|\d+ times)"


class FactCheck:
    def __init__(self, replay: Replay, side: Side) -> None:
        self.states, deaths = simulate(replay)
        self.own = (0, 2) if side is Side.RED else (1, 3)
        self.deaths = [one for one in deaths if one.agent in self.own]
        self.caught = [one for one in self.deaths if one.was_pacman]
        self.catches = [one for one in deaths if one.agent not in self.own and one.was_pacman]
        meals = [n for n, state in enumerate(self.states) if state.food_eaten]
        self.meals = [n for n in meals if self.states[n].agent_moved in self.own]
        self.their_meals = [n for n in meals if n not in self.meals]

    def assert_true(self, sentence: str) -> None:
        """Check every clause. A clause that no check recognises fails too."""
        rest = sentence
        for expression, check in self._CLAUSES.items():
            if found := re.search(expression, rest):
                assert check(self, *found.groups()), (sentence, found[0])
                rest = rest.replace(found[0], "")
        assert re.fullmatch(r"(, and )?\.", rest), (sentence, rest)

    def _named(self, first, second):
        return {int(one) for one in (first, second) if one}

    def _is_dead_end(self, cell):
        """At most one neighbour reaches the border, or another neighbour, without `cell`."""
        layout = self.states[0].layout
        floor = set(maze_distances(layout).floor) - {cell}

        def around(x, y):
            return {(x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)} & floor

        def is_way_out(start):
            seen, edge = set(), {start}
            while edge:
                seen |= edge
                edge = set().union(*(around(*one) for one in edge)) - seen
            return any(x in (layout.width // 2 - 1, layout.width // 2) for x, _ in seen)

        return sum(map(is_way_out, around(*cell))) <= 1

    def _stall(self, agent, behaviour, since, until):
        agent = int(agent)
        period = self.states[int(since or 0) : int(until or len(self.states)) + 1]
        cells = {state.agents[agent].cell for state in period}
        digits = [int(one) for one in re.findall(r"\d+", behaviour)]
        has_eaten = any(one.food_eaten and one.agent_moved == agent for one in period[1:])
        if has_eaten or agent not in self.own:
            return False
        if "stand-off" not in behaviour:
            return len(cells) == (digits[0] if digits else 1 if "still" in behaviour else 2)
        layout = period[0].layout
        steps = [
            maze_distances(layout)[one.agents[agent].cell][one.agents[digits[0]].cell]
            for one in period
        ]
        is_close = sorted(steps)[len(steps) // 2] <= 6
        pairs = [(one.agents[agent], one.agents[digits[0]]) for one in period]
        can_eat = any(own.scared or not enemy.is_pacman for own, enemy in pairs)
        return can_eat and is_close and all(abs(x + 0.5 - layout.width // 2) < 4 for x, _ in cells)

    def _stuck_share(self, agent, share):
        """At least this share of the agent's turns is part of 20 turns on at most 12 cells."""
        for one in [int(agent)] if agent else self.own:
            path = [state.agents[one].cell for state in self.states if state.agent_moved == one]
            windows = (range(start, start + 20) for start in range(len(path) - 19))
            small = (window for window in windows if len({path[n] for n in window}) <= 12)
            if 100 * len(set().union(*small)) >= int(share) * len(path):
                return True
        return False

    def _one_death(self, agent, dead_end, move, lost):
        (death,) = (one for one in self.caught if (one.agent, one.move) == (int(agent), int(move)))
        return death.lost == int(lost) and (not dead_end or self._is_dead_end(death.cell))

    def _deaths(self, first, second, times, trapped, lost, worst, move):
        in_dead_ends = sum(self._is_dead_end(one.cell) for one in self.caught) if trapped else 0
        return (
            {one.agent for one in self.caught} == self._named(first, second)
            and len(self.caught) == _number(times)
            and in_dead_ends >= _number(times if trapped == "always" else trapped)
            and sum(one.lost for one in self.caught) == _number(lost)
            and (not worst or (int(move), int(worst)) in {(d.move, d.lost) for d in self.caught})
        )

    def _stayed_home(self):
        is_away = any(state.agents[one].is_pacman for state in self.states for one in self.own)
        return not is_away and not self.caught

    def _ate_little(self, first, second, amount):
        return len(self.meals) == _number(amount)

    def _carrying(self, first, second, amount):
        agents = self.states[-1].agents
        return sum(agents[one].carrying for one in self._named(first, second)) == int(amount)

    def _trips(self, first, second, trips, amount):
        totals = [
            [s.agents[one].returned for s in self.states] for one in self._named(first, second)
        ]
        count = sum(len(set(one)) - 1 for one in totals)
        return (count, sum(one[-1] for one in totals)) == (int(trips), int(amount))

    def _capsules(self, food, kills):
        teams = ([state.agents[one] for one in self.own] for state in self.states)
        scared = [any(one.scared and not one.is_pacman for one in team) for team in teams]
        taken = sum(scared[move - 1] for move in self.their_meals)
        return (taken, len(self.deaths) - len(self.caught)) == (_number(food), _number(kills))

    def _following(self, *numbers):
        ghost, invader, first, last, brought, eaten = map(_number, numbers)
        distances = maze_distances(self.states[0].layout)
        pairs = [(one.agents[ghost], one.agents[invader]) for one in self.states[first:last:4]]
        is_close = all(b.is_pacman and distances[a.cell][b.cell] <= 3 for a, b in pairs)
        is_caught = any(one.agent == invader and first < one.move <= last for one in self.catches)
        trip = [one.agents[invader] for one in self.states[first:]]
        end = next((one for one in trip if not one.is_pacman), trip[-1])
        meals = [n for n in self.their_meals if self.states[n].agent_moved == invader]
        gain = end.returned - trip[0].returned if brought else sum(first < n <= last for n in meals)
        return ghost in self.own and is_close and not is_caught and gain == (brought or eaten)

    def _undefended(self, food):
        away = [all(state.agents[one].is_pacman for one in self.own) for state in self.states]
        return sum(away[move] for move in self.their_meals) == int(food)

    def _defence(self, brought, eaten, times):
        returned = sum(self.states[-1].agents[one ^ 1].returned for one in self.own)
        conceded = returned if brought else len(self.their_meals)
        return (conceded, len(self.catches)) == (int(brought or eaten), _number(times))

    _CLAUSES = {
        r", and (?:agent (\d) )?was stuck for (\d+)% of the match": _stuck_share,
        r"[Aa]gent (\d) (.*) from (?:the start|move (\d+)) to (?:the end|move (\d+))": _stall,
        r"Agent (\d) was eaten( in a dead end)? at move (\d+) and lost (\d+) food": _one_death,
        rf"{_WHO} w\w+ eaten {_TIMES}(?: in the opponent's half|, (.*) in a dead end,?)?"
        r"(?: and lost (\d+) food)?(?:, including (\d+) at move (\d+))?": _deaths,
        r"Neither agent entered the opponent's half": _stayed_home,
        rf"{_WHO} ate (?:only )?(\w+) food in this match": _ate_little,
        rf"{_WHO} w\w+ still carrying (\d+) food when the match ended": _carrying,
        rf"{_WHO} needed (\d+) trips to bring (\d+) food home": _trips,
        r"The opponent (?:ate (\d+) food)?(?: and )?(?:made (\d+) kills?)? while a defender was "
        r"scared": _capsules,
        r"Agent (\d) followed agent (\d) between moves (\d+) and (\d+) without catching it, and "
        r"that invader (?:brought (\d+) food home|ate (\d+) food meanwhile)": _following,
        r"The opponent ate (\d+) food while neither agent was at home to defend": _undefended,
        r"The opponent (?:brought (\d+) food home|ate (\d+) food), and its invaders were "
        rf"(?:never caught|caught only {_TIMES})": _defence,
    }
