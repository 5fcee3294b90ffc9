"""The game rules. `moves` has the effect of a move, and `options` has what a course can change.

All rules were derived from the behaviour of the original Pacman engines. The `classic` rule set
reproduces their family A, including its quirks, and `modern` reproduces family F.
`tests/data/golden/README.md` lists the engines in each family.
"""

from pacman_engine.rules.moves import IllegalAction, UnknownPosition, legal_actions, successor
from pacman_engine.rules.options import (
    CLASSIC,
    MIN_FOOD,
    MODERN,
    SCARED_TIME,
    SIGHT_RANGE,
    Rules,
    UnknownRules,
)

__all__ = [
    "CLASSIC",
    "MIN_FOOD",
    "MODERN",
    "RULES_VERSION",
    "SCARED_TIME",
    "SIGHT_RANGE",
    "IllegalAction",
    "Rules",
    "UnknownPosition",
    "UnknownRules",
    "legal_actions",
    "successor",
]

RULES_VERSION = "1"
"""The version of the rules, stored in every spec, replay and digest.

Change it whenever the meaning of a rule set's name changes. A new option needs no new version,
because earlier releases refuse a name that they do not know.
"""

# Pickles in submissions, such as trained weights, refer to the class by this module's name.
Rules.__module__ = __name__
