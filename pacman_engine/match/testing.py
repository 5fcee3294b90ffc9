"""A game state and a prepared agent, for students' tests, scripts and notebooks."""

from __future__ import annotations

from types import ModuleType
from typing import TYPE_CHECKING, Any, cast

from pacman_engine.agent_api import current_rules
from pacman_engine.agent_api.agent_adapter import make_team
from pacman_engine.agent_api.from_engine_state import full_state, observed_state
from pacman_engine.cli.course_game import course_rules
from pacman_engine.cli.local.course_defaults import course_layout
from pacman_engine.cli.local.saved_course import import_from_library, use_course
from pacman_engine.layout import DEFAULT_LAYOUT, Layout, load_layout
from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.observation import match_noise, observe
from pacman_engine.rules import Rules
from pacman_engine.state import AGENTS, State

if TYPE_CHECKING:
    from pacman_engine.agent_api.stubs.capture import GameState

__all__ = ["first_turn", "import_from_library"]

_SEED = "5eed"


def first_turn(
    team: ModuleType,
    index: int = 0,
    *,
    layout: str | None = None,
    rules: str | None = None,
) -> tuple[Any, GameState]:
    """Return `(agent, gameState)`, ready for `agent.chooseAction(gameState)`.

    `team` is your imported main file. Both of its agents are created and registered as in a match,
    and `gameState` is the start of the match as agent `index` sees it. Agents 0 and 2 are red.

    After `login`, the game is your course's, as in `play`. `layout` is a layout's name or text.
    `rules` is a value for `play --rules`. It does not change constants that your code has already
    imported from `capture`.
    """
    if not isinstance(team, ModuleType):
        raise TypeError("Pass your team's module: import myTeam, then call first_turn(myTeam).")
    if index not in range(AGENTS):
        raise ValueError(f"An agent's index is 0, 1, 2 or 3, not {index!r}.")
    state = _initial_state(layout, rules)
    current_rules.use(state.rules)
    first = index % 2
    adapters = make_team(team, first, first + 2, is_red=first == 0)
    for adapter in adapters:
        adapter.start(full_state(state))
    adapter = adapters[index // 2]
    seen = adapter.observe(observed_state(observe(state, index, match_noise(_SEED, 0, index))))
    # In a match, `getAction` records the observation before it calls `chooseAction`.
    getattr(adapter.agent, "observationHistory", []).append(seen)
    return adapter.agent, cast("GameState", seen)


def _initial_state(layout: str | None, rules: str | None) -> State:
    course = use_course()
    if layout is None:
        layout = course.default_layout if course else DEFAULT_LAYOUT
    if "\n" in layout:
        board = Layout.parse(layout, "test")
    else:
        board = course_layout(layout, course) or load_layout(layout)
    if rules is not None:
        chosen = Rules.named(rules)
    else:
        chosen = course_rules(course) if course else DEFAULT_GAME.rules
    return State.initial(board, chosen, (course or DEFAULT_GAME).length)
