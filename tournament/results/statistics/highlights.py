"""The choice of a tournament's matches that are most worth watching.

Each kind has a minimum, so a dull tournament gets fewer. A narrow win alone is not enough, because
most of those are decided early, or have no action until the end.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from enum import StrEnum
from typing import NamedTuple

from pacman_engine.match.analysis.measurement import Measurement
from pacman_engine.teams.faults import Side
from tournament.results.statistics.counted_matches import CountedMatch, CountedPairing
from tournament.results.statistics.upsets import winner_first

MIN_DEFICIT = 5
MIN_FOOD = 5
"""The food that the winner of an upset, and each side of a close fight, must have delivered."""
MIN_LEAD_CHANGES = 2
MAX_CLOSE_MARGIN = 0.25
"""The largest margin of a close fight, as a share of the winner's food."""
MIN_UPSET_GAP = 0.25
"""The smallest difference in rank for an upset, as a share of the teams. It is at least 2."""
MAX_FORFEITS = 0.25
"""The largest share of its matches that the winner of an upset may have forfeited."""


class Kind(StrEnum):
    COMEBACK = "comeback"
    UPSET = "upset"
    CLOSE = "close"


class Highlight(NamedTuple):
    """A match that is worth watching, which the winner led for good from the move `decided`."""

    kind: str
    match: int
    job: int
    margin: int
    deficit: int
    lead_changes: int
    decided: int
    winner_rank: int | None
    loser_rank: int | None


def choose_highlights(
    pairings: Sequence[CountedPairing], ranks: Mapping[int, int]
) -> list[Highlight]:
    """Return the best match of each kind that has one, each from another pairing."""
    doubtful = _held_back_by_errors(pairings)
    candidates = [
        candidate
        for pairing in pairings
        for match in pairing.matches
        if match.has_replay and match.score and (counts := match.played_out)
        for candidate in _candidates(pairing, match, counts, ranks, doubtful)
    ]
    chosen: list[Highlight] = []
    for kind in Kind:
        taken = {one.job for one in chosen}
        left = [pair for pair in candidates if pair[1].kind == kind and pair[1].job not in taken]
        if left:
            chosen.append(max(left, key=lambda pair: (pair[0], -pair[1].match))[1])
    return chosen


def _held_back_by_errors(pairings: Sequence[CountedPairing]) -> set[int]:
    """Return the entries that forfeit so often that their rank says little about their play."""
    played, forfeited = Counter[int](), Counter[int]()
    for pairing in pairings:
        for match in pairing.matches:
            teams = pairing.result.first, pairing.result.second
            for side, entry in zip(Side, teams if match.red_is_first else teams[::-1], strict=True):
                played[entry] += 1
                forfeited[entry] += side in match.faults
    return {entry for entry in played if forfeited[entry] > MAX_FORFEITS * played[entry]}


def _candidates(
    pairing: CountedPairing,
    match: CountedMatch,
    counts: Measurement,
    ranks: Mapping[int, int],
    doubtful: set[int],
) -> Iterator[tuple[float, Highlight]]:
    """Yield the match as each kind that it qualifies for, with its merit as that kind."""
    teams = pairing.result.first, pairing.result.second
    winner, loser = teams if match.red_is_first == (match.score > 0) else teams[::-1]
    story, margin, figures = counts.story, abs(match.score), counts.figures_of(match.winner)
    food, conceded = figures["food_delivered"], figures["food_conceded"]
    suspense = story.decided / match.moves

    def highlight(kind: Kind) -> Highlight:
        places = ranks.get(winner), ranks.get(loser)
        return Highlight(kind, match.pk, pairing.pk, margin, *story[:3], *places)

    if story.deficit >= MIN_DEFICIT and suspense >= 1 / 3:
        yield story.deficit * suspense, highlight(Kind.COMEBACK)
    gap = ranks[winner] - ranks[loser] if winner in ranks and loser in ranks else 0
    is_upset = gap >= max(2, MIN_UPSET_GAP * len(ranks)) and food >= MIN_FOOD
    is_lively = story.last_score >= match.moves / 2
    if (
        is_upset
        and is_lively
        and winner not in doubtful
        and winner_first(pairing) == (winner, loser)
    ):
        yield gap * (1 + suspense), highlight(Kind.UPSET)
    is_close = margin <= max(2, MAX_CLOSE_MARGIN * food) and min(food, conceded) >= MIN_FOOD
    if is_close and story.lead_changes >= MIN_LEAD_CHANGES and suspense >= 1 / 2:
        yield story.lead_changes * suspense, highlight(Kind.CLOSE)
