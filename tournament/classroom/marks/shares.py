"""A team's share of the possible points, counted by matches, opponents or the standings."""

from __future__ import annotations

from collections.abc import Iterable
from fractions import Fraction
from functools import partial
from typing import NamedTuple

from tournament.core.exact_numbers import Exact, exact, to_text
from tournament.core.plurals import counted
from tournament.domain.tournaments.formats import RankedBy
from tournament.results.standings.points import Tally
from tournament.results.standings.scoring import BY_PAIRINGS, Record, Scoring

from .scheme import Against, Measure, Part, Scheme
from .team_results import Stage, TeamResults

_BY_MATCHES = Scoring(RankedBy.MATCHES)


class Share(NamedTuple):
    """A team's `points` out of `possible`, in words (`phrase`), and how it won them (`origin`)."""

    points: Exact
    possible: Exact
    phrase: str
    origin: str = ""

    @property
    def percent(self) -> Fraction:
        return _percent(self.points, self.possible)


def share_of(part: Part, scheme: Scheme, results: TeamResults) -> Share:
    if part.measure is Measure.POINTS:
        found = (_of_standings(part, results.scoring, stage) for stage in results.stages)
    else:
        count = _of_matches if part.measure is Measure.MATCHES else partial(_of_opponents, scheme)
        found = (count(part, _tallies(part, results, one), one.phrase) for one in results.stages)
    return max(found, key=lambda share: share.percent)


def win_rate(tallies: Iterable[Tally], stage: str = "") -> Share:
    played, won, *_ = _BY_MATCHES.record(sum(tallies, Tally()))
    phrase = f"{counted(won, 'win')} in {counted(played, 'match', 'matches')}{stage}"
    return Share(won, played, phrase)


def is_win_rate(part: Part) -> bool:
    return part.measure is Measure.MATCHES and part.win == 1 and not part.draw


def points_rule(part: Part) -> str:
    """Return a phrase such as "3 points for a win and 1 for a draw"."""
    win, draw = BY_PAIRINGS.phrase(exact(part.win)), to_text(exact(part.draw))
    if part.measure is Measure.MATCHES:
        return f"{win} for a win and {draw} for a draw"
    return (
        f"{win} for each opponent against which the team wins at least"
        f" {to_text(exact(part.win_rate))}% of the matches, and {draw} if neither side does"
    )


def _percent(points: Exact, possible: Exact) -> Fraction:
    return Fraction(100 * points, possible or 1)


def _tallies(part: Part, results: TeamResults, stage: Stage) -> list[Tally]:
    if part.baselines:
        return [stage.against[team] for team in part.baselines if team in stage.against]
    wanted = {Against.BASELINES: {True}, Against.TEAMS: {False}}.get(part.against, {True, False})
    return [one for team, one in stage.against.items() if (team in results.baselines) in wanted]


def _of_standings(part: Part, scoring: Scoring, stage: Stage) -> Share:
    scoring = BY_PAIRINGS if scoring.is_by_score else scoring
    points, possible = scoring.points(stage.tally), scoring.possible(stage.tally)
    noun = "possible points" if part.is_converted else "points"
    where = stage.phrase + stage.walkovers_phrase
    return Share(points, possible, f"{to_text(points)} of {to_text(possible)} {noun}{where}")


def _of_matches(part: Part, tallies: list[Tally], stage: str) -> Share:
    if is_win_rate(part):
        return win_rate(tallies, stage)
    record = _BY_MATCHES.record(sum(tallies, Tally()))
    origin = (
        f"The team won {record.won}, drew {record.drawn} and lost {record.lost} of"
        f" {counted(record.played, 'match', 'matches')}{stage}"
    )
    return _share(part, record, origin)


def _of_opponents(scheme: Scheme, part: Part, tallies: list[Tally], stage: str) -> Share:
    """Return the team's share of points, counted per opponent rather than per match.

    An opponent against whom all matches were void gives 0 points.
    """
    records, rate = list(map(_BY_MATCHES.record, tallies)), part.win_rate
    won = sum(scheme.reaches(_percent(one.won, one.played), rate) for one in records)
    lost = sum(scheme.reaches(_percent(one.lost, one.played), rate) for one in records)
    void = sum(one.void == one.played for one in records)
    record = Record(len(records), won, len(records) - won - lost - void, lost, void)
    origin = (
        f"The team beat {won}, drew with {record.drawn} and lost to {lost} of"
        f" {counted(record.played, 'opponent')}{stage}"
    )
    return _share(part, record, origin)


def _share(part: Part, record: Record, origin: str) -> Share:
    win, draw = exact(part.win), exact(part.draw)
    points, possible = win * record.won + draw * record.drawn, win * record.played
    void = f" ({record.void} void)" if record.void else ""
    phrase = f"{to_text(points)} of {to_text(possible)} points"
    return Share(points, possible, phrase, f"{origin}{void}, with {points_rule(part)}.")
