"""The tip for each pattern. A tip never assumes a rule that the match did not have."""

from __future__ import annotations

from pacman_engine.match.analysis.findings import Pattern
from pacman_engine.match.text import format_count
from pacman_engine.rules import Rules

_TIPS = {
    Pattern.STUCK: "Leave out Stop, and keep a target until you reach it.",
    Pattern.STAND_OFF: "After a few turns without progress, cross the border somewhere else.",
    Pattern.EATEN_WITH_FOOD: "Go home sooner, and at once if a ghost could cut you off.",
    Pattern.EATEN_IN_DEAD_ENDS: "Enter a dead end only if you can leave before a ghost closes it.",
    Pattern.EATEN_OFTEN: "Choose paths on which you reach each cell before any ghost can.",
    Pattern.UNDELIVERED: "Start for home while enough moves are left to get there.",
    Pattern.SMALL_LOADS: "Keep eating for as long as no ghost is near.",
    Pattern.NO_ATTACK: "Send one agent for food, and try another entrance if a ghost blocks it.",
    Pattern.NO_DEFENDER: "Let one agent defend, or send the nearer one back to stop an invader.",
    Pattern.FOLLOWING: "An invader is as fast as you. Cut off its way, or trap it in a dead end.",
    Pattern.WEAK_DEFENCE: "To find a hidden invader, go to where your food disappears.",
    Pattern.CAPSULES: "Guard the capsules in your half, and keep away from invaders while scared.",
}
"""The tips about going home belong to patterns that occur only where food is carried."""
_WITH_FULL_SIGHT = {
    Pattern.WEAK_DEFENCE: "You see every attacker, so meet it at the border before it enters.",
}
_DEATHS = (Pattern.EATEN_WITH_FOOD, Pattern.EATEN_IN_DEAD_ENDS, Pattern.EATEN_OFTEN)


def tip(pattern: Pattern, rules: Rules) -> str:
    text = (_TIPS | _WITH_FULL_SIGHT if rules.sight == "all" else _TIPS)[pattern]
    if pattern in _DEATHS and rules.kill_points:
        return f"{text} Each death gives the opponent {format_count(rules.kill_points, 'point')}."
    return text
