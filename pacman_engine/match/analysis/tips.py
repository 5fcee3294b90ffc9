"""The tips for each pattern of bad play, each with its premise (the condition for showing it).

A pattern's tips address its different causes. The first tip whose premise is true is chosen. If
there is none, the finding has no tip, because wrong advice is worse than none.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from pacman_engine.match.analysis.findings import DEATHS, Pattern
from pacman_engine.match.analysis.loss import Loss
from pacman_engine.match.analysis.premises import deaths, defence, delivery, progress
from pacman_engine.match.text import format_count

Premise = Callable[[Loss], bool]


class Tip(NamedTuple):
    text: str
    premise: Premise


def _both(one: Premise, other: Premise) -> Premise:
    return lambda loss: one(loss) and other(loss)


_DEAD_END = "Enter a dead end only if you can leave before a ghost closes it."
_BRING_BOTH = "A ghost can stop only one attacker at a time, so bring your other agent."
_SAFE_PATHS = "Choose paths on which you reach each cell before any ghost can."
_TURN_BACK = "Turn back while you can still reach the border before any ghost."
_GUARD = "Guard the capsules in your half."
_KEEP_AWAY = "Keep away from invaders while you are scared."

SHUT_IN = Tip(_DEAD_END, progress.was_shut_in)
CARRY_HOME = Tip(
    "Your team had eaten enough food to end the match. Carry it home.", progress.kept_a_full_load
)
LEAVE_POST = Tip(
    "Invaders ate food while this agent stayed in one place. Send it after them.",
    progress.let_invaders_eat,
)
CROSS_ELSEWHERE = Tip(
    "After a few turns without progress, cross the border somewhere else.",
    progress.waited_at_one_entrance,
)
STAND_OFF_ALONE = Tip(_BRING_BOTH, progress.waited_alone)
OTHER_ROUTE = Tip(
    "A ghost was in the way. After a few turns without progress, try another route or target.",
    progress.was_blocked,
)
NO_STOP = Tip("Leave out Stop, unless your agent has a reason to wait.", progress.chose_to_stop)
KEEP_TARGET = Tip(
    "Keep a target until you reach it, and avoid the cells that you have just visited.",
    progress.walked_in_circles,
)

SEND_ATTACKER = Tip("Send one agent for food.", progress.never_set_out)
OTHER_ENTRANCE = Tip(
    "A ghost guarded the entrance that your team came to. To attack, try another one.",
    progress.was_held_off_at_one_entrance,
)
HELD_OFF_ALONE = Tip(_BRING_BOTH, progress.was_held_off_alone)
TARGET_FOOD = Tip(
    "Your team crossed the border, and mostly had no ghost near. Head for the nearest food.",
    progress.ignored_the_food,
)

WATCH_TIMER = Tip(
    "Watch the ghosts' scared timers, and keep your distance before they run out.",
    deaths.outstayed_a_capsule,
)
AVOID_GHOSTS = Tip("Never step onto a ghost that is not scared.", deaths.stepped_onto_a_ghost)
RUN = Tip("Do not stand still while a ghost approaches.", deaths.stood_still)
LEAVE_DEAD_END = Tip(
    "Leave a dead end as soon as you have eaten its food.", deaths.lingered_in_a_dead_end
)
AVOID_DEAD_END = Tip(_DEAD_END, deaths.entered_a_dead_end_in_sight_of_a_ghost)
ESTIMATE_BEFORE_DEAD_END = Tip(
    "Before you enter a dead end, estimate whether a hidden ghost could close it.",
    deaths.entered_a_dead_end_blindly,
)
SAFE_WAY_HOME = Tip(f"There was a safe way home. {_SAFE_PATHS}", deaths.missed_a_safe_way_home)
TURN_BACK_EARLIER = Tip(
    f"The way home could already be cut off when your agent took it. {_TURN_BACK}",
    deaths.turned_home_too_late,
)
GO_HOME = Tip(
    "Go home sooner, and at once if a ghost could cut you off.", deaths.stayed_out_with_a_load
)
SAFE_PATHS = Tip(_SAFE_PATHS, deaths.saw_the_ghost_in_time)
ESTIMATE_GHOSTS = Tip(
    "A ghost can cut you off before you see it. Estimate where the hidden ghosts are.",
    deaths.saw_the_ghost_too_late,
)

FINISH_FIRST = Tip(
    "Your team had enough food to end the match before the opponent did. Take it home at once.",
    delivery.could_have_finished_first,
)
WIN_THE_RACE = Tip(
    "The opponent ended the match by bringing enough food home. Be faster, or delay its raiders.",
    delivery.opponent_ended_the_match,
)
WATCH_CLOCK = Tip(
    "Start for home while enough moves are left to get there.",
    _both(delivery.missed_the_last_chance, lambda loss: not progress.stalled(loss)),
)
CUT_OFF = Tip(f"A ghost could cut off the way home. {_TURN_BACK}", delivery.was_cut_off)
KEEP_EATING = Tip("Keep eating for as long as no ghost is near.", delivery.returned_unthreatened)
AVOID_GUARDED_FOOD = Tip(
    "A ghost was near on most of these trips. Look for food that is farther from the ghosts.",
    delivery.was_chased_home,
)

DEFEND = Tip(
    "Let one agent defend, or send the nearer one back to stop an invader.",
    defence.attacked_with_both,
)
RECALL_DEFENDER = Tip(
    "Send the agent that attacks less back as soon as your food starts to disappear.",
    defence.defender_was_away,
)
CATCH = Tip(
    "Your ghost was one step from the invader on its turn. Take that step.",
    defence.passed_up_a_catch,
)
BLOCK_CAPSULE = Tip(
    "A capsule ended the chase. Get between an invader and the capsules.",
    defence.chased_to_a_capsule,
)
INTERCEPT = Tip(
    "An invader is as fast as you. Cut off its way instead of following it.", defence.stayed_behind
)
SCARED_DEFENCE = Tip(
    f"Most of that food was eaten while a defender was scared. {_GUARD}",
    defence.lost_food_to_unguarded_capsules,
)
MEET_ATTACKER = Tip(
    "You see every attacker, so meet it at the border before it enters.",
    defence.watched_invaders_enter,
)
FIND_INVADER = Tip(
    "To find a hidden invader, go to where your food disappears.", defence.ignored_hidden_invaders
)
PURSUE = Tip(
    "The invaders were mostly in sight. Send a ghost towards them.",
    defence.ignored_visible_invaders,
)
HOLD_BORDER = Tip(
    "Most raids began far from your ghosts. Wait near the entrances that the invaders use.",
    defence.left_the_border_open,
)
GUARD_CAPSULES = Tip(_GUARD, defence.left_capsules_unguarded)
KEEP_AWAY = Tip(_KEEP_AWAY, defence.stayed_close_while_scared)
GUARD_AND_KEEP_AWAY = Tip(
    f"{_GUARD} {_KEEP_AWAY}", _both(GUARD_CAPSULES.premise, KEEP_AWAY.premise)
)

_STALLS = (SHUT_IN, CARRY_HOME, OTHER_ROUTE, NO_STOP, KEEP_TARGET)
_DEAD_ENDS = (LEAVE_DEAD_END, AVOID_DEAD_END, ESTIMATE_BEFORE_DEAD_END)
TIPS: Mapping[Pattern, Sequence[Tip]] = {
    Pattern.STUCK: (LEAVE_POST, *_STALLS),
    Pattern.STAND_OFF: (
        *(LEAVE_POST, SHUT_IN, CARRY_HOME),
        *(OTHER_ROUTE, CROSS_ELSEWHERE, STAND_OFF_ALONE),
    ),
    Pattern.NO_ATTACK: (SEND_ATTACKER, OTHER_ENTRANCE, HELD_OFF_ALONE, TARGET_FOOD),
    Pattern.EATEN_WITH_FOOD: (
        *(WATCH_TIMER, AVOID_GHOSTS, *_DEAD_ENDS),
        *(SAFE_WAY_HOME, TURN_BACK_EARLIER, GO_HOME),
    ),
    Pattern.EATEN_IN_DEAD_ENDS: (WATCH_TIMER, *_DEAD_ENDS),
    Pattern.EATEN_OFTEN: (WATCH_TIMER, AVOID_GHOSTS, RUN, SAFE_PATHS, ESTIMATE_GHOSTS),
    Pattern.UNDELIVERED: (FINISH_FIRST, *_STALLS, WIN_THE_RACE, WATCH_CLOCK, CUT_OFF),
    Pattern.SMALL_LOADS: (KEEP_EATING, AVOID_GUARDED_FOOD),
    Pattern.NO_DEFENDER: (DEFEND, RECALL_DEFENDER),
    Pattern.FOLLOWING: (CATCH, BLOCK_CAPSULE, INTERCEPT),
    Pattern.WEAK_DEFENCE: (SCARED_DEFENCE, MEET_ATTACKER, FIND_INVADER, PURSUE, HOLD_BORDER),
    Pattern.CAPSULES: (GUARD_AND_KEEP_AWAY, GUARD_CAPSULES, KEEP_AWAY),
}
"""The tips about carrying food belong to patterns that occur only where food is carried.

`CARRY_HOME` is the exception, and its premise checks the rules.
"""


def tip(loss: Loss) -> str:
    """Return the advice for the loss's finding, or "" if the replay shows no clear cause."""
    pattern, points = loss.finding.pattern, loss.history.rules.kill_points
    text = next((one.text for one in TIPS[pattern] if one.premise(loss)), "")
    if pattern in DEATHS and points:
        return f"{text} Each death gives the opponent {format_count(points, 'point')}.".lstrip()
    return text
