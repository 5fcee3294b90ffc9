"""Variants of the starter that each have one planted weakness, and a way to play them."""

from __future__ import annotations

from pacman_engine.cli.local.new import starter
from pacman_engine.layout import load_layout
from pacman_engine.match.analysis import Pattern
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.match.replay import Replay
from pacman_engine.rules import MODERN
from pacman_engine.teams.backends import opener
from pacman_engine.teams.faults import Side
from pacman_engine.teams.upload.archive import find_team
from pacman_engine.teams.upload.canonical_zip import TeamArchive

_AFTER_40_TURNS = """
class Attacker(Attacker):
    turn, anchor, back = 0, None, None

    def chooseAction(self, gameState):
        self.turn += 1
        if self.turn < 40:
            return super().chooseAction(gameState)
        here = gameState.getAgentPosition(self.index)
        steps = [one for one in gameState.getLegalActions(self.index) if one != "Stop"]
        if self.anchor is None or self.getMazeDistance(here, self.anchor) > 3:
            self.anchor, self.back = here, None
        {}
"""
_BACK_AND_FORTH = """action = self.back if self.back in steps else steps[0]
        self.back = Directions.REVERSE[action]
        return action"""
_CIRCLES = """near = lambda one: self.getMazeDistance(Actions.getSuccessor(here, one), self.anchor)
        return random.choice([one for one in steps if near(one) <= 2])"""
_BLIND = "Walker.isDangerous = lambda *_: False\n"
_STUCK = {Pattern.STUCK, Pattern.STAND_OFF}
_EATEN = {Pattern.EATEN_OFTEN, Pattern.EATEN_IN_DEAD_ENDS, Pattern.EATEN_WITH_FOOD}

WEAKNESSES: dict[str, tuple[str, set[Pattern]]] = {
    "freezes": (_AFTER_40_TURNS.format("return 'Stop'"), _STUCK),
    "steps back and forth": (_AFTER_40_TURNS.format(_BACK_AND_FORTH), _STUCK),
    "circles": (_AFTER_40_TURNS.format(_CIRCLES), _STUCK),
    "never goes home": (
        f"{_BLIND}FULL_BAG = 99\nWalker.findBorder = lambda self, state: "
        "self.getFood(state).asList()",
        {Pattern.EATEN_WITH_FOOD, Pattern.UNDELIVERED},
    ),
    "ignores ghosts": (f"{_BLIND}FULL_BAG = 4", _EATEN),
    "never attacks": ("Attacker = Defender", {Pattern.NO_ATTACK}),
    "never defends": (
        "FULL_BAG = 4\nDefender = Attacker",
        {Pattern.NO_DEFENDER, Pattern.WEAK_DEFENCE},
    ),
    "carries one dot": ("FULL_BAG = 1", {Pattern.SMALL_LOADS}),
}
"""The code that is added to the starter, and the patterns that name its weakness."""


def play_variant(code: str, opponent: str, layout: str, seed: int) -> tuple[Replay, Side]:
    """Play the starter with `code` added. It is red if the seed is even."""
    team = TeamArchive({"myTeam.py": f"{starter('classic')}\n{code}\n".encode()}, "myTeam.py")
    side = Side.of(seed % 2)
    own = Contestant("Variant", opener("none", team), {})
    other = Contestant(opponent, opener("none", find_team(opponent)), {})
    spec = MatchSpec(load_layout(layout), MODERN, f"{seed:x}", 0, 1200)
    return play_match(spec, *((own, other) if side is Side.RED else (other, own))).replay, side
