"""Tournaments that exist only in memory, with results and figures that a test chooses."""

import json
import random
from itertools import combinations, count

from pacman_engine.job.outcome import job_outcome
from pacman_engine.match.analysis.figures import FIGURES
from pacman_engine.match.analysis.measurement import Measurement, TimeUsed
from pacman_engine.match.analysis.story import Story
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.results.standings.points import JobResult
from tournament.results.statistics.counted_matches import (
    CountedMatch,
    CountedPairing,
    CountedTournament,
)
from tournament.results.statistics.overview import Overview, _Entry
from tournament.results.statistics.stored_summaries import Summaries
from tournament.results.statistics.summary import summarise

_keys = count(1)


def match_of(score, *, red_is_first=True, layout="a", starter=0, story=(0, 0, 0), **given):
    """Return a match of 1,000 moves. `red` and `blue` have figures, and `faults` errors by side."""
    sides = [{"turns": 500, **given.get(side, {})} for side in ("red", "blue")]
    figures = [[own.get(key, 0) for key in FIGURES] for own in sides]
    times = [TimeUsed(own.get("seconds", 1.0), 0.1, 3, None) for own in sides]
    faults = given.get("faults", {})
    return CountedMatch(
        *(next(_keys), red_is_first, layout, "red" if score > 0 else "blue" if score else "draw"),
        *("fault" if faults else "length", given.get("ruling", ""), score, 1000),
        *(given.get("fingerprint", ""), True, faults),
        Measurement(starter, figures, Story(*story, given.get("last_score", 1000)), times),
    )


def pairing_of(first, second, matches):
    played = [
        {"winner": m.winner, "score": m.score, "red": int(not m.red_is_first)} for m in matches
    ]
    outcome = job_outcome(played)
    winner = {0: "first", 1: "second", None: "draw"}[outcome["winner"]]
    result = JobResult(first, second, winner, outcome["score"], *outcome["wins"])
    return CountedPairing(next(_keys), result, matches)


def round_robin(rng, teams, layouts, play):
    """Pair the teams 1 to `teams` as a site does.

    `play(red, blue, layout, starter)` returns the score, or the keyword arguments of `match_of`.
    """
    pairings = []
    for first, second in combinations(range(1, teams + 1), 2):
        one, other = rng.sample(layouts, 2)
        matches = []
        for layout, is_red in ((one, True), (one, False), (other, rng.random() < 0.5)):
            red, blue = (first, second) if is_red else (second, first)
            found = play(red, blue, layout, starter := rng.randrange(2))
            given = found if isinstance(found, dict) else {"score": found}
            matches.append(match_of(**given, red_is_first=is_red, layout=layout, starter=starter))
        pairings.append(pairing_of(first, second, matches))
    return pairings


def overview_of(*runs, **settings):
    """Add up runs, each a list of pairings, between the same submissions."""
    keys = sorted(
        {team for run in runs for one in run for team in (one.result.first, one.result.second)}
    )
    teams = {key: Team(pk=key, name=f"T{key}", slug=f"t{key}") for key in keys}
    tournaments, summaries, rows = [], {}, []
    for number, run in enumerate(runs, 1):
        entries = {key: Entry(pk=key, team=teams[key], agent_id=key, number=key) for key in keys}
        tournaments.append(Tournament(pk=number, name=f"Run {number}", **settings))
        summary = json.loads(
            json.dumps(summarise(CountedTournament(tournaments[-1], entries, run)))
        )
        offset = 1000 * (number - 1)  # Each run has its own entries.
        summary["teams"] = {str(int(key) + offset): one for key, one in summary["teams"].items()}
        rows += [_Entry(number, key + offset, teams[key], key, 1) for key in keys]
        summaries[number] = summary
    overview = Overview(tournaments, Summaries(summaries))
    overview._entries = rows
    return overview


def simulate(seed, play, *, teams=8, layouts=4, runs=1):
    """Return the overview of round robins, where `play` also gets the random generator first."""
    rng, names = random.Random(seed), [*"abcdefghijkl"[:layouts]]
    played = [round_robin(rng, teams, names, lambda *how: play(rng, *how)) for _ in range(runs)]
    return overview_of(*played)
