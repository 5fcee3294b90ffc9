"""Random marking schemes in the fields of release 0.12.0, and a digest of the marks that they give.

`old_schemes.json` has each seed's digest, as calculated by the last code that read those fields.
It cannot be recorded again, so a seed must always give the same scheme and the same results.
"""

from __future__ import annotations

from decimal import Decimal
from random import Random
from typing import Any

from tournament.classroom.grades.terms import Terms
from tournament.classroom.marks.calculation import calculate
from tournament.classroom.marks.team_results import Stage, TeamResults, Verdict
from tournament.core.digests import repr_digest
from tournament.results.standings.points import Tally

_NAMES = {1: "Random", 2: "Greedy", 3: "Expert"}
_PARTS = (
    {"measure": "matches", "against": "all", "lines": [[0, 0], [66.67, 8], [100, 10]]},
    {"measure": "rank", "steps": [[1, 2], [10, 1]], "extra_credit": True},
    {"measure": "tournament-points", "lines": [[0, 0], [100, 3]]},
    {"measure": "best-baseline", "steps": [[2, 4]]},
)
_TEAMS = 49  # With 48 ranks below the first, and 48 points, many marks end in an exact half.


def old_terms(seed: int) -> dict[str, Any]:
    """Return terms as `Grading.earlier_terms` stored them. Some mix the old fields with parts."""
    rng = Random(seed)

    def marks() -> str:
        return str(
            rng.choice([3, 6, 15, 30, rng.randint(1, 100), Decimal(rng.randint(1, 999)) / 4])
        )

    def baselines() -> list[int]:
        return rng.sample(list(_NAMES), rng.randint(1, len(_NAMES)))

    terms = {
        **{name: marks() for name in ("for_playing", "for_baselines", "for_place", "for_points")},
        "baselines": baselines(),
        "thresholds": [[team, marks()] for team in baselines()],
        "parts": rng.sample(_PARTS, rng.randint(1, 2)),
        "maximum": "999",
        "confidence": 90,
        "is_exact": True,
    }
    return {name: value for name, value in terms.items() if rng.random() < 0.6}


def digest_of_marks(terms: Terms, seed: int) -> str:
    """Return a digest of the marks and explanations of every rank, and of the scheme."""
    rng = Random(seed)
    teams = (_results(rank, rng) for rank in range(1, _TEAMS + 1))
    marks = [tuple(part) for one in teams for part in calculate(terms.scheme, one, _NAMES)]
    return repr_digest((marks, terms.marks_digest))[:8]


def _results(rank: int, rng: Random) -> TeamResults:
    jobs = rng.choice([0, 8, 16, 16, 16, rng.randint(1, 48)])
    won = rng.randint(0, jobs)
    tally = Tally(jobs, won, rng.randint(0, jobs - won), 0, 3 * won, 3 * (jobs - won))
    playing = [team for team in _NAMES if rng.random() < 0.9]
    verdicts = {team: Verdict(rng.random() < 0.5, f"evidence {team}") for team in playing}
    return TeamResults(rank, _TEAMS, (Stage(tally, {9: tally} if jobs else {}),), playing, verdicts)
