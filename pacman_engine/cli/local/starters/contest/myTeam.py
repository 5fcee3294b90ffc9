"""Starter team: one agent collects food while the other defends.

Both agents work the same way: `choose_target` picks a cell to go
to, and `choose_action` takes one step along the shortest path to
it. To try your own strategy, start by editing `choose_target`.

Ideas: collect more food, guard the border, eat capsules, avoid
dead ends, or find a way around a ghost that blocks the path.
"""

import random

from contest.capture import DUMP_FOOD_ON_DEATH, GameState
from contest.capture_agents import CaptureAgent
from contest.game import Actions, Directions

# Food must be carried home, unless your course scores it at once.
CARRY_HOME = DUMP_FOOD_ON_DEATH
# The attacker heads home once it is carrying this much food.
FULL_BAG = 2
# A cell is unsafe if a ghost is fewer than this many steps away.
DANGER = 2


def create_team(first_index, second_index, is_red):
    """Return your two agents.

    Their indices are 0 and 2 if you are red, or 1 and 3 if blue.
    """
    return [Attacker(first_index), Defender(second_index)]


class Walker(CaptureAgent):
    """Base class: walks towards a target while avoiding ghosts."""

    def register_initial_state(self, game_state: GameState):
        """Called once before the first move.

        Do any slow set-up here (usually up to 15 seconds).
        """
        # The base class sets up get_maze_distance.
        CaptureAgent.register_initial_state(self, game_state)
        self.border = self.find_border(game_state)

    def choose_action(self, game_state: GameState):
        """Called on every turn.

        Return a legal action, usually within 1 second.
        """
        here = game_state.get_agent_position(self.index)
        target = self.choose_target(game_state, here)
        is_pacman = game_state.get_agent_state(self.index).is_pacman
        if is_pacman and here in self.get_food(game_state).as_list():
            # Under legacy rules, food on the border takes a turn.
            return Directions.STOP

        def cost(action):
            cell = Actions.get_successor(here, action)
            return self.is_dangerous(game_state, cell), self.get_maze_distance(cell, target)

        actions = game_state.get_legal_actions(self.index)
        actions = [one for one in actions if one != Directions.STOP]
        random.shuffle(actions)  # break ties at random
        return min(actions, key=cost)

    def choose_target(self, game_state: GameState, here):
        """Return the (x, y) cell to move towards (never a wall)."""
        raise NotImplementedError

    def is_dangerous(self, game_state: GameState, cell):
        """Return True if a visible ghost can catch us in `cell`."""
        if game_state.is_red(cell) == self.red:
            return False  # ghosts cannot catch us on our own half
        for enemy in self.get_opponents(game_state):
            # The position is None if the enemy is out of sight.
            position = game_state.get_agent_position(enemy)
            state = game_state.get_agent_state(enemy)
            if position is None or state.is_pacman or state.scared_timer > 1:
                continue
            if self.get_maze_distance(cell, position) < DANGER:
                return True
        return False

    def find_border(self, game_state: GameState):
        """Return the open cells on our side of the border."""
        middle = game_state.data.layout.width // 2
        x = middle - 1 if self.red else middle
        return [cell for cell in game_state.get_walls().as_list(False) if cell[0] == x]

    def nearest(self, here, cells):
        """Return the cell in `cells` that is closest to `here`."""
        return min(cells, key=lambda cell: self.get_maze_distance(here, cell))


class Attacker(Walker):
    """Eats the nearest food, and carries it home if necessary."""

    def choose_target(self, game_state: GameState, here):
        dots = self.get_food(game_state).as_list()
        home = self.nearest(here, self.border)
        carried = game_state.get_agent_state(self.index).num_carrying
        # The four agents take turns.
        own_moves_left = game_state.data.timeleft // 4
        late = own_moves_left < self.get_maze_distance(here, home) + 5
        full = carried >= FULL_BAG or (carried and late)
        if (CARRY_HOME and full) or len(dots) <= 2:
            return home
        return self.nearest(here, dots)


class Defender(Walker):
    """Chases visible invaders, or else patrols our half."""

    waypoint = None

    def choose_target(self, game_state: GameState, here):
        invaders = [
            game_state.get_agent_position(enemy)
            for enemy in self.get_opponents(game_state)
            if game_state.get_agent_state(enemy).is_pacman and game_state.get_agent_position(enemy)
        ]
        scared = game_state.get_agent_state(self.index).scared_timer > 0
        if invaders and not scared:
            return self.nearest(here, invaders)
        if self.waypoint in (None, here):
            our_food = self.get_food_you_are_defending(game_state).as_list()
            self.waypoint = random.choice(our_food or self.border)
        return self.waypoint
