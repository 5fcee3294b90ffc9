"""`baselineTeam`: the Berkeley contest's two reflex agents, one attacker and one defender."""

from __future__ import annotations

import random
from typing import Any

from pacman_engine.agent_api.capture_agent import CaptureAgent, styled_method
from pacman_engine.agent_api.counter import Counter
from pacman_engine.agent_api.directions import Directions
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.agent_api.plane import nearestPoint

DOTS_TO_LEAVE = 2


class ReflexCaptureAgent(CaptureAgent):
    """An agent that takes the action with the highest weighted sum of features.

    When at most two pieces of food are left to eat, it heads back to its start position instead.
    """

    def registerInitialState(self, gameState: GameState) -> None:
        """Store the start position in `self.start`, then do the usual set-up."""
        self.start: Any = gameState.getAgentPosition(self.index)
        CaptureAgent.registerInitialState(self, gameState)

    def chooseAction(self, gameState: GameState) -> str:
        """Return the action that `evaluate` scores highest, breaking ties at random.

        If at most `DOTS_TO_LEAVE` food dots are left to eat, move towards the agent's start
        position instead.
        """
        actions = gameState.getLegalActions(self.index)
        values = [self.evaluate(gameState, action) for action in actions]
        best = max(values)
        best_actions = [a for a, value in zip(actions, values, strict=True) if value == best]
        if len(styled_method(self, "getFood")(gameState).asList()) <= DOTS_TO_LEAVE:
            return self._way_home(gameState, actions)
        return random.choice(best_actions)

    def _way_home(self, gameState: GameState, actions: list[str]) -> str:
        distances = []
        for action in actions:
            successor = styled_method(self, "getSuccessor")(gameState, action)
            position = successor.getAgentPosition(self.index)
            distances.append(styled_method(self, "getMazeDistance")(self.start, position))
        return actions[distances.index(min(distances))]

    def getSuccessor(self, gameState: GameState, action: str) -> GameState:
        """Return the state after `action`, repeating the action if the agent ends up
        between cells.
        """
        successor = gameState.generateSuccessor(self.index, action)
        position: Any = successor.getAgentState(self.index).getPosition()
        if position != nearestPoint(position):
            return successor.generateSuccessor(self.index, action)
        return successor

    def evaluate(self, gameState: GameState, action: str) -> Any:
        """Return the dot product of the action's features and weights."""
        features = styled_method(self, "getFeatures")(gameState, action)
        weights = styled_method(self, "getWeights")(gameState, action)
        return features * weights

    def getFeatures(self, gameState: GameState, action: str) -> Counter:
        """Return the features of an action. The only default feature is the resulting score."""
        features = Counter()
        successor = styled_method(self, "getSuccessor")(gameState, action)
        features["successorScore"] = styled_method(self, "getScore")(successor)
        return features

    def getWeights(self, gameState: GameState, action: str) -> dict[str, Any]:
        """Return the weight of each feature, by feature name."""
        return {"successorScore": 1.0}


class OffensiveReflexAgent(ReflexCaptureAgent):
    """A reflex agent that heads for the nearest food."""

    def getFeatures(self, gameState: GameState, action: str) -> Counter:
        """Return the negated amount of food left and the distance to the nearest food after
        `action`.
        """
        features = Counter()
        successor = styled_method(self, "getSuccessor")(gameState, action)
        dots = styled_method(self, "getFood")(successor).asList()
        features["successorScore"] = -len(dots)
        if dots:
            position = successor.getAgentState(self.index).getPosition()
            distance = styled_method(self, "getMazeDistance")
            features["distanceToFood"] = min(distance(position, dot) for dot in dots)
        return features

    def getWeights(self, gameState: GameState, action: str) -> dict[str, Any]:
        """Return the weight of each feature, by feature name."""
        return {"successorScore": 100, "distanceToFood": -1}


class DefensiveReflexAgent(ReflexCaptureAgent):
    """A reflex agent that stays on its own half and chases the nearest visible invader."""

    def getFeatures(self, gameState: GameState, action: str) -> Counter:
        """Return the defensive features of an action.

        They describe whether the agent stays on its own half, the number of visible invaders, the
        distance to the nearest invader, and whether the action stops or reverses.
        """
        features = Counter()
        successor = styled_method(self, "getSuccessor")(gameState, action)
        mine = successor.getAgentState(self.index)
        features["onDefense"] = 0 if mine.isPacman else 1
        self._add_invaders(features, successor, mine.getPosition())
        if action == Directions.STOP:
            features["stop"] = 1
        direction = gameState.getAgentState(self.index).getDirection()
        if action == Directions.REVERSE[direction]:
            features["reverse"] = 1
        return features

    def _add_invaders(self, features: Counter, successor: GameState, position: Any) -> None:
        enemies = [
            successor.getAgentState(i) for i in styled_method(self, "getOpponents")(successor)
        ]
        positions = [e.getPosition() for e in enemies if e.isPacman and e.getPosition() is not None]
        features["numInvaders"] = len(positions)
        if positions:
            distance = styled_method(self, "getMazeDistance")
            features["invaderDistance"] = min(distance(position, place) for place in positions)

    def getWeights(self, gameState: GameState, action: str) -> dict[str, Any]:
        """Return the weight of each feature, by feature name."""
        return {
            "numInvaders": -1000,
            "onDefense": 100,
            "invaderDistance": -10,
            "stop": -100,
            "reverse": -2,
        }


def createTeam(
    firstIndex: int,
    secondIndex: int,
    isRed: bool,
    first: str = "OffensiveReflexAgent",
    second: str = "DefensiveReflexAgent",
    **options: Any,
) -> list[Any]:
    """Return the team's two agents. `first` and `second` are names of classes in this module."""
    return [globals()[first](firstIndex), globals()[second](secondIndex)]
