"""Each rule of a move at its boundaries. Red's half ends with column 4, and row 3 is empty."""

import pytest

from pacman_engine.layout import Layout
from pacman_engine.rules import IllegalAction, Rules, UnknownPosition, legal_actions, successor
from pacman_engine.state import AgentState, State

ROWS = ["%" * 10, "%1..  ..2%", *["%        %"] * 3, "%3......4%", "%" * 10]
EVEN = Layout.parse("\n".join(ROWS))
ODD = Layout.parse("\n".join(row[:5] + row[4:] for row in ROWS))
EVERY_AGENT = pytest.mark.parametrize("agent", range(4))


def board(rules="modern", layout=EVEN, *, food=(), capsules=()):
    state = State.initial(layout, Rules.named(rules), 9)
    state.food, state.capsules = sum(layout.bit(*cell) for cell in food), tuple(capsules)
    state.score = 100
    return state


def put(state, agent, x, y=3, **fields):
    fields = {"x": x, "y": y, "is_pacman": (x < 5) == bool(agent % 2)} | fields
    state.agents[agent] = state.agents[agent]._replace(**fields)
    return state


def home(agent):
    return 7 if agent % 2 else 2


def away(agent):
    return home(agent + 1)


def points(agent, number):
    return 100 + (-number if agent % 2 else number)


def test_a_move_turns_the_agent_and_uses_one_step_of_time():
    moved = successor(put(board(), 1, 7, returned=1), 1, "North")
    assert moved.agents[1] == AgentState(7, 4, "North", False, 0, 0, 1, True, True)
    assert (moved.timeleft, moved.agent_moved, moved.score) == (8, 1, 100)
    assert successor(moved, 1, "Stop").agents == moved.agents


def test_walls_and_hidden_agents_are_refused():
    assert legal_actions(board(), 1) == ["South", "West", "Stop"]
    with pytest.raises(IllegalAction, match="North"):
        successor(board(), 1, "North")
    for use in (legal_actions, lambda *given: successor(*given, "Stop")):
        with pytest.raises(UnknownPosition, match="3"):
            use(put(board(), 3, 7, visible=False), 3)


@pytest.mark.parametrize(
    ("rules", "layout", "last"),
    [("modern", EVEN, 4), ("classic", EVEN, 4), ("modern", ODD, 4), ("classic", ODD, 5)],
)
def test_reds_half_ends_at_the_middle_for_agents_and_dropped_food(rules, layout, last):
    inside = successor(put(board(rules, layout), 2, last - 1), 2, "East")
    outside = successor(inside, 2, "East")
    assert [one.agents[2].is_pacman for one in (inside, outside)] == [False, True]
    caught = successor(put(inside, 1, last, is_pacman=True, carrying=99), 2, "Stop")
    half = {(x, y) for x in range(1, last + 1) for y in range(1, 6)}
    assert sorted(caught.food_added) == sorted(half - {(1, 5), (last, 3)})


@EVERY_AGENT
def test_only_a_pacman_eats_and_the_first_teammate_on_the_cell_carries(agent):
    state = board(food=[(2, 3), (7, 3)])
    assert successor(put(state, agent, home(agent)), agent, "Stop").food == state.food
    assert successor(put(state, agent, away(agent)), agent, "North").food == state.food
    alone = successor(put(state, agent, away(agent), carrying=2), agent, "Stop")
    assert (alone.food, alone.food_eaten) == (EVEN.bit(home(agent), 3), (away(agent), 3))
    assert (alone.agents[agent].carrying, alone.score) == (3, 100)
    both = successor(put(state, agent ^ 2, away(agent), carrying=2), agent, "Stop")
    assert [one.carrying for one in both.agents[agent % 2 :: 2]] == [3, 2]


@EVERY_AGENT
@pytest.mark.parametrize(("mate", "is_over"), [(0, False), (1, True)])
def test_returning_all_but_two_of_a_halfs_dots_ends_the_game(agent, mate, is_over):
    state = put(board(), agent ^ 2, home(agent), 4, returned=mate)
    after = successor(put(state, agent, home(agent), carrying=1, returned=1), agent, "Stop")
    assert (after.score, after.over) == (points(agent, 1), is_over)
    assert (after.agents[agent].carrying, after.agents[agent].returned) == (0, 2)


@pytest.mark.parametrize(
    ("rules", "column", "carrying", "eats"),
    [
        ("classic", 4, 1, True),
        ("classic", 5, 1, False),
        ("classic", 4, 0, False),
        ("modern", 4, 1, False),
    ],
)
def test_a_classic_agent_that_comes_home_eats_while_agent_3_is_a_pacman(
    rules, column, carrying, eats
):
    state = put(put(board(rules, food=[(2, 3)]), 3, column), 0, 2, carrying=carrying)
    assert (not successor(state, 0, "Stop").food) == eats


@EVERY_AGENT
@pytest.mark.parametrize("left", [1, 2, 3])
def test_food_that_scores_at_once_ends_the_game_with_exactly_two_dots_left(agent, left):
    food = [(home(agent), 3), *((away(agent), y) for y in range(1, left + 2))]
    state = put(board("modern,food=eaten", food=food), agent, away(agent), 1)
    after = successor(state, agent, "Stop")
    assert (after.score, after.over) == (points(agent, 1), left == 2)


@pytest.mark.parametrize(("food", "eaten", "carrying"), [("eaten", 5, 1), ("eaten-legacy", 4, 0)])
def test_the_legacy_rules_let_an_agent_eat_that_was_a_pacman_before_its_move(food, eaten, carrying):
    state = put(board(f"classic,food={food}", food=[(4, 3), (5, 3)]), 0, 4)
    back = successor(successor(state, 0, "East"), 0, "West")
    assert (state.food ^ back.food, back.agents[0].carrying) == (EVEN.bit(eaten, 3), carrying)


@pytest.mark.parametrize(
    ("rules", "layout", "agent", "x", "is_eaten"),
    [
        ("modern", EVEN, 3, 4, True),
        ("modern", EVEN, 2, 5, True),
        ("modern", ODD, 0, 5, True),
        ("classic", EVEN, 1, 4, True),
        ("classic", EVEN, 0, 5, False),
        ("classic", EVEN, 0, 6, True),
    ],
)
def test_an_enemys_capsule_scares_both_enemies(rules, layout, agent, x, is_eaten):
    state = put(board(rules, layout, capsules=[(x, 4), (x, 3)]), agent, x)
    assert successor(state, agent, "South").capsule_eaten is None
    after = successor(state, agent, "Stop")
    assert after.capsules == state.capsules[: 2 - is_eaten]
    assert after.capsule_eaten == ((x, 3) if is_eaten else None)
    assert [one.scared for one in after.agents] == [
        40 * is_eaten * ((agent + n) % 2) for n in range(4)
    ]


@pytest.mark.parametrize(("scared", "is_float"), [(2, True), (1, False)])
def test_the_scared_timer_runs_on_the_agents_own_moves(scared, is_float):
    me = successor(put(board(), 0, 2, scared=scared), 0, "Stop").agents[0]
    assert (me.scared, me.is_float) == (scared - 1, is_float)


@pytest.mark.parametrize(("ghost", "pacman"), [(2, 1), (3, 0)])
@pytest.mark.parametrize("scared", [0, 1])
def test_a_pacman_dies_unless_the_ghost_is_scared_whoever_moves(ghost, pacman, scared):
    state = put(board("modern,kill_points=3"), ghost, home(ghost), scared=scared, returned=2)
    put(state, pacman, home(ghost), carrying=1, returned=2)
    winner, victim = (pacman, ghost) if scared else (ghost, pacman)
    for mover in (ghost, pacman):
        after = successor(state, mover, "Stop")
        assert after.agents[victim] == board().agents[victim]._replace(returned=2)
        assert (after.score, len(after.food_added)) == (points(winner, 3), 1 - scared)
        assert [successor(state, mover, way).score for way in ("North", "East")] == [100, 100]


@pytest.mark.parametrize("other", [(2, 4), (3, 3)])
def test_only_the_pacman_on_the_ghosts_cell_dies(other):
    state = put(put(put(board("modern,food=eaten"), 0, 2), 3, 2, carrying=1), 1, *other)
    after = successor(state, 0, "Stop")
    assert (after.agents[1].cell, after.agents[3].cell, after.food) == (other, (8, 1), 0)


@pytest.mark.parametrize(("rules", "listed"), [("modern", 7), ("classic", 5)])
def test_dropped_food_fills_the_nearest_free_cells(rules, listed):
    state = put(board(f"{rules},kill_points=1", food=[(1, 3)], capsules=[(2, 2)]), 0, 2)
    after = successor(put(put(state, 1, 2, carrying=2), 3, 2, carrying=5), 0, "Stop")
    cells = ((1, 2), (1, 4), (2, 4), (3, 2), (3, 3), (3, 4), (2, 1))
    assert (after.food_added, after.score) == (cells[-listed:], 102)
    assert after.food == board(food=[(1, 3), *cells]).food
