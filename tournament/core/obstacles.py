"""What a guard reports before an action that could give a wrong result.

Starting a tournament, releasing results and sending grades each have one guard, which every
trigger asks. A person may confirm the obstacles and go on. The clock waits until they are gone.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import NamedTuple

from tournament.core.errors import Refusal


class Obstacle(NamedTuple):
    """One reason not to act now. `cause` and `remedy` are whole sentences, for staff.

    `key` stays the same while the cause does. Staff are notified once for each key, and a page
    confirms only the keys that it showed. `remedy` says how the wait ends.
    """

    key: str
    cause: str
    remedy: str

    def __str__(self) -> str:
        return f"{self.cause} {self.remedy}"


type Confirmed = Collection[str] | bool
"""The keys of the obstacles that a person has confirmed, or True for all of them."""


class Unconfirmed(Refusal):
    """Nothing was done, because of obstacles that nobody has confirmed."""

    def __init__(self, obstacles: list[Obstacle]) -> None:
        super().__init__(" ".join(map(str, obstacles)))
        self.obstacles = obstacles


def require_confirmed(obstacles: Iterable[Obstacle], confirmed: Confirmed) -> None:
    """Raise Unconfirmed unless `confirmed` covers every obstacle."""
    if confirmed is not True and (
        left := [one for one in obstacles if one.key not in (confirmed or ())]
    ):
        raise Unconfirmed(left)
