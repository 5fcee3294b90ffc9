"""One detector for each family of patterns, and the choice of the costliest finding.

A detector yields nothing unless its pattern is pronounced, because a doubtful sentence sends a
student in the wrong direction. A `cost` is in points.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pacman_engine.match.analysis.chases import failed_chases
from pacman_engine.match.analysis.events import Death
from pacman_engine.match.analysis.findings import DEATHS, Finding, Pattern, main_pattern
from pacman_engine.match.analysis.history import History, agents_of, total
from pacman_engine.match.analysis.loss import Loss
from pacman_engine.match.analysis.stalls import MIN_TURNS, Stall, conceded_during, is_stand_off
from pacman_engine.match.analysis.table import percentage
from pacman_engine.match.analysis.terrain import dead_ends, steps_to_border
from pacman_engine.match.analysis.tips import tip
from pacman_engine.match.text import format_count
from pacman_engine.state import AGENTS
from pacman_engine.teams.faults import Side

_POINTS_PER_TURN = 0.08
_PREVENTABLE_SHARE = 0.5  # of the opponent's food, because even a good defence concedes some
_CAPSULE_SHARE = 0.75  # of the food eaten under a capsule, for the same reason
_MIN_COST = 2
_MIN_SHARE_OF_MARGIN = 0.25
_MIN_STALLED_SHARE = 0.25
_MIN_DEATHS = 3
_LARGE_LOAD = 4
_MIN_TRIPS = 5
_LOST_TIME = (Pattern.STUCK, Pattern.STAND_OFF, Pattern.NO_ATTACK)
_STAYED_HOME = "Neither agent entered the opponent's half"


def detect(history: History, stalls: Sequence[Sequence[Stall]], side: Side) -> list[Finding]:
    """Return a finding for each clear pattern of bad play.

    The findings have no tips yet, because choosing a tip is slow.
    """
    own = [stalls[agent] for agent in agents_of(side)]
    return [
        *_stuck(history, side, own),
        *_no_attack(history, side, own),
        *_eaten(history, side),
        *_undelivered(history, side),
        *_small_loads(history, side),
        *_capsules(history, side),
        *_following(history, side),
        *_defence(history, side),
    ]


def costliest(history: History, stalls: Sequence[Sequence[Stall]], side: Side) -> Finding | None:
    """Return the costliest finding, if it explains a fair part of the side's deficit."""
    needed = max(_MIN_COST, -history.lead(side) * _MIN_SHARE_OF_MARGIN)
    by_cost = sorted(detect(history, stalls, side), key=lambda one: one.cost)
    supported = {one.pattern: one for one in by_cost if one.cost >= needed}
    if not supported:
        return None
    if _lost_on_kill_points(history, side) and not supported.keys().isdisjoint(DEATHS):
        supported = {key: one for key, one in supported.items() if key not in _LOST_TIME}
    pattern = main_pattern({pattern: one.cost for pattern, one in supported.items()})
    finding = supported[pattern]
    return finding._replace(tip=tip(Loss(history, side, finding, stalls)))


def _lost_on_kill_points(history: History, side: Side) -> bool:
    """Return True if the opponent's points for eating this side's Pacmen cover its whole lead.

    Such a loss is blamed on the deaths, whose cost is certain, rather than on lost time.
    """
    deaths = sum(one.was_pacman for one in history.deaths_of(side))
    return 0 < -history.lead(side) <= deaths * history.rules.kill_points


def _food_missed(history: History, side: Side) -> float:
    """Return the food that the side did not score: the most that bad attacking can have cost."""
    return history.layout.total_food / 2 - total(history.scored_by(side))


def _time_cost(history: History, side: Side, turns: float) -> float:
    """Convert lost turns into points at the opponent's scoring rate, or a typical one if higher."""
    pace = max(_POINTS_PER_TURN, total(history.scored_by(side.other)) * AGENTS / history.moves)
    return min(turns * pace, _food_missed(history, side))


def _subject(agents: set[int]) -> str:
    return f"Agent {min(agents)}" if len(agents) == 1 else f"Agents {min(agents)} and {max(agents)}"


def _times(count: int) -> str:
    return {1: "once", 2: "twice"}.get(count, f"{count} times")


def _turns_in(stalls: Sequence[Stall]) -> int:
    return sum(stall.turns for stall in stalls)


def _stuck(history: History, side: Side, own: Sequence[Sequence[Stall]]) -> Iterator[Finding]:
    long = [one for one in own if _turns_in(one) > _MIN_STALLED_SHARE * history.moves / AGENTS]
    if not long:
        return
    stalls = max(long, key=_turns_in)
    longest = max(stalls, key=lambda stall: stall.turns)
    pattern, behaviour = Pattern.STUCK, longest.behaviour
    if is_stand_off(history, longest):
        pattern = Pattern.STAND_OFF
        behaviour = f"was in a stand-off with agent {longest.blocker} at the border"
    turns = history.turns(longest.agent)
    since = "the start" if longest.first == turns[0] else f"move {longest.first}"
    until = "the end" if longest.last > turns[-1] else f"move {longest.last}"
    period = f"{longest.agent} {behaviour} from {since} to {until}"
    sentence = f"Agent {period}"
    are_posted = len(long) > 1 and longest.is_at_post
    if are_posted and not any(map(history.attacking_turns, agents_of(side))):
        # Two defenders that wait on purpose look the same as two attackers that are held off.
        pattern, sentence = Pattern.NO_ATTACK, f"{_STAYED_HOME}, and agent {period}"
    elif len(long) > 1:
        other = next(one for one in long if one is not stalls)
        share = percentage(_turns_in(other), len(history.turns(other[0].agent)))
        sentence += f", and agent {other[0].agent} was stuck for {share} of the match"
    elif len(stalls) > 1:
        sentence += f", and was stuck for {percentage(_turns_in(stalls), len(turns))} of the match"
    missed = _time_cost(history, side, sum(map(_turns_in, long)))
    conceded = _PREVENTABLE_SHARE * sum(conceded_during(history, stall) for stall in stalls)
    yield Finding(pattern, f"{sentence}.", longest.first, missed + conceded)


def _no_attack(history: History, side: Side, own: Sequence[Sequence[Stall]]) -> Iterator[Finding]:
    attacking = sorted(turn for one in agents_of(side) for turn in history.attacking_turns(one))
    turns, eaten = history.moves / AGENTS, len(history.eaten_by(side))
    if turns < MIN_TURNS + 2 * steps_to_border(
        history.layout, history.layout.starts[agents_of(side)[0]]
    ):
        return
    cost = _time_cost(history, side, turns - max(map(_turns_in, own)))
    if not attacking:
        yield Finding(Pattern.NO_ATTACK, f"{_STAYED_HOME}.", 0, cost)
    elif eaten <= 2 and sum(one.was_pacman for one in history.deaths_of(side)) < _MIN_DEATHS:
        amount = f"only {eaten}" if eaten else "no"
        sentence = f"{_subject({*agents_of(side)})} ate {amount} food in this match."
        yield Finding(Pattern.NO_ATTACK, sentence, attacking[0], cost - eaten)


def _deaths_cost(history: History, side: Side, deaths: Sequence[Death]) -> float:
    """Return the cost of the dropped food, of the walks back to the border, and of kill points."""
    starts = history.layout.starts
    walk = {agent: steps_to_border(history.layout, starts[agent]) for agent in agents_of(side)}
    turns = sum(min(walk[one.agent], (history.moves - one.move) / AGENTS) for one in deaths)
    missed = sum(one.lost for one in deaths) + _time_cost(history, side, turns)
    return min(missed, _food_missed(history, side)) + len(deaths) * history.rules.kill_points


def _eaten(history: History, side: Side) -> Iterator[Finding]:
    deaths = [one for one in history.deaths_of(side) if one.was_pacman]
    if not deaths:
        return
    agents = {one.agent for one in deaths}
    worst, lost = max(deaths, key=lambda one: one.lost), sum(one.lost for one in deaths)
    eaten = (
        f"{_subject(agents)} {'was' if len(agents) == 1 else 'were'} eaten {_times(len(deaths))}"
    )
    loss = f" and lost {lost} food" if lost else ""
    closed = dead_ends(history.layout)
    trapped = [one for one in deaths if one.cell in closed]
    cost = _deaths_cost(history, side, deaths)
    is_one_load = 2 * worst.lost > lost and worst.lost > _LARGE_LOAD
    if is_one_load and lost - worst.lost <= _LARGE_LOAD:
        place = " in a dead end" if worst in trapped else ""
        sentence = (
            f"Agent {worst.agent} was eaten{place} at move {worst.move} and lost {worst.lost} food."
        )
        yield Finding(Pattern.EATEN_WITH_FOOD, sentence, worst.move, cost)
    elif is_one_load or (lost >= _LARGE_LOAD * len(deaths) and len(deaths) > 1):
        sentence = f"{eaten}{loss}, including {worst.lost} at move {worst.move}."
        yield Finding(Pattern.EATEN_WITH_FOOD, sentence, worst.move, cost)
    elif len(trapped) >= _MIN_DEATHS and 2 * len(trapped) > len(deaths):
        often = "always" if trapped == deaths else _times(len(trapped))
        sentence = f"{eaten}, {often} in a dead end{',' if loss else ''}{loss}."
        yield Finding(Pattern.EATEN_IN_DEAD_ENDS, sentence, trapped[0].move, cost)
    elif len(deaths) >= _MIN_DEATHS:
        sentence = f"{eaten} in the opponent's half{loss}."
        yield Finding(Pattern.EATEN_OFTEN, sentence, worst.move, cost)


def _undelivered(history: History, side: Side) -> Iterator[Finding]:
    final = history.states[-1].agents
    loads = {agent: final[agent].carrying for agent in agents_of(side) if final[agent].carrying}
    carried = sum(loads.values())
    if history.rules.carries_food and loads and carried >= min(_LARGE_LOAD, 1 - history.lead(side)):
        verb = "was" if len(loads) == 1 else "were"
        sentence = (
            f"{_subject({*loads})} {verb} still carrying {carried} food when the match ended."
        )
        yield Finding(Pattern.UNDELIVERED, sentence, history.moves, carried)


def _small_loads(history: History, side: Side) -> Iterator[Finding]:
    trips = history.scored_by(side)
    is_safe = sum(one.was_pacman for one in history.deaths_of(side)) < _MIN_DEATHS
    is_small = len(trips) >= _MIN_TRIPS and total(trips) <= 2 * len(trips)
    # The classic rules can credit an agent with food for which it made no trip.
    are_trips = all(history.states[one.move - 1].agents[one.agent].is_pacman for one in trips)
    if history.rules.carries_food and is_small and is_safe and are_trips:
        subject = _subject({one.agent for one in trips})
        sentence = f"{subject} needed {len(trips)} trips to bring {total(trips)} food home."
        cost = min(len(trips), _food_missed(history, side))
        yield Finding(Pattern.SMALL_LOADS, sentence, trips[0].move, cost)


def _capsules(history: History, side: Side) -> Iterator[Finding]:
    eaten = history.eaten_by(side.other)
    taken = [one for one in eaten if history.has_scared_ghost(side, one.move - 1)]
    deaths = [one for one in history.deaths_of(side) if not one.was_pacman]
    is_raid = len(taken) > _LARGE_LOAD and 2 * len(taken) > len(eaten)
    if not is_raid and len(deaths) < 2:
        return
    gains = [f"ate {len(taken)} food"] if taken else []
    gains += [f"made {format_count(len(deaths), 'kill')}"] if deaths else []
    sentence = f"The opponent {' and '.join(gains)} while a defender was scared."
    conceded = min(len(taken), total(history.scored_by(side.other)))
    cost = _CAPSULE_SHARE * conceded + _deaths_cost(history, side, deaths)
    move = deaths[0].move if deaths else taken[0].move
    yield Finding(Pattern.CAPSULES, sentence, move, cost)


def _following(history: History, side: Side) -> Iterator[Finding]:
    chases = list(failed_chases(history, side))
    # Both ghosts can follow one invader, and one trip can have several chases.
    conceded = total([*frozenset().union(*(one.scored for one in chases))])
    if conceded <= _LARGE_LOAD:
        return
    worst = max(chases, key=lambda one: (total([*one.scored]), one.last - one.first))
    gain = "brought {} food home" if history.rules.carries_food else "ate {} food meanwhile"
    sentence = (
        f"Agent {worst.ghost} followed agent {worst.invader} between moves {worst.first} and "
        f"{worst.last} without catching it, and that invader {gain.format(total([*worst.scored]))}."
    )
    yield Finding(Pattern.FOLLOWING, sentence, worst.first, _PREVENTABLE_SHARE * conceded)


def _defence(history: History, side: Side) -> Iterator[Finding]:
    scored, eaten = history.scored_by(side.other), history.eaten_by(side.other)
    conceded = total(scored)
    if conceded <= max(_LARGE_LOAD, history.layout.total_food / 6):
        return
    cost = _PREVENTABLE_SHARE * conceded
    unopposed = [
        one
        for one in eaten
        if all(history.states[one.move].agents[agent].is_pacman for agent in agents_of(side))
    ]
    caught = sum(one.was_pacman for one in history.deaths_of(side.other))
    if 2 * len(unopposed) > len(eaten):
        sentence = (
            f"The opponent ate {len(unopposed)} food while neither agent was at home to defend."
        )
        yield Finding(Pattern.NO_DEFENDER, sentence, unopposed[0].move, cost)
    elif caught < _MIN_DEATHS and caught * _LARGE_LOAD * 2 <= conceded:
        gain = (
            f"brought {conceded} food home"
            if history.rules.carries_food
            else f"ate {conceded} food"
        )
        catches = f"caught only {_times(caught)}" if caught else "never caught"
        sentence = f"The opponent {gain}, and its invaders were {catches}."
        largest = max(scored, key=lambda one: one.amount)
        yield Finding(Pattern.WEAK_DEFENCE, sentence, largest.move, cost)
