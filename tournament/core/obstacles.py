"""What a guard reports before an action that could give a wrong result.

Starting a tournament, releasing results and sending grades each have one guard, which every
trigger asks. A person may confirm the obstacles and go on. The clock waits until they are gone.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import NamedTuple

from tournament.core.errors import Refusal

PENDING = "pending"
"""The prefix of the key of an obstacle that the site is working on, such as a queued check."""


class Obstacle(NamedTuple):
    """One reason not to act now. `cause` and `remedy` are whole sentences, for staff.

    `key` stays the same while the cause does. Staff are notified once for each key, and a page
    confirms only the keys that it showed. `remedy` says how the wait ends. A key has no spaces.
    """

    key: str
    cause: str
    remedy: str
    ends_by_itself: bool = False

    def __str__(self) -> str:
        return self.cause + " " + self.remedy  # An f-string would drop a `Sentence`'s parts.

    @property
    def is_pending(self) -> bool:
        return self.key.startswith(PENDING)


type Confirmed = Collection[str] | bool
"""The keys of the obstacles that a person has confirmed, or True for all of them."""


class Unconfirmed(Refusal):
    """Nothing was done, because of obstacles that nobody has confirmed."""

    def __init__(self, obstacles: list[Obstacle]) -> None:
        super().__init__(" ".join(map(str, obstacles)))
        self.obstacles = obstacles


def unconfirmed(obstacles: Iterable[Obstacle], confirmed: Confirmed) -> list[Obstacle]:
    return (
        [] if confirmed is True else [one for one in obstacles if one.key not in (confirmed or ())]
    )


def require_confirmed(obstacles: Iterable[Obstacle], confirmed: Confirmed) -> None:
    """Raise Unconfirmed unless `confirmed` covers every obstacle."""
    if left := unconfirmed(obstacles, confirmed):
        raise Unconfirmed(left)


def keys_of(obstacles: Iterable[Obstacle]) -> str:
    """Return the value of a form's field that confirms `obstacles`. `str.split` reads it."""
    return " ".join(one.key for one in obstacles)
