"""The decisions on which differences are findings, and which may be luck.

If teams and layouts are all alike, a page may name a layout, a colour or the first move with a
probability of at most `RISK`. Its questions share that risk, and so do the teams and layouts that
a question looks at (the Bonferroni correction). Habits have a risk of their own.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import NamedTuple

from pacman_engine.match.analysis.figures import HABITS, Habit
from tournament.domain.tournaments.formats import System
from tournament.results.statistics.overview import MIN_MATCHES_FOR_STYLE, Overview, TeamStatistics
from tournament.results.statistics.significance import (
    Correlation,
    Trials,
    deviation,
    difference,
    imbalance,
    p_value,
)
from tournament.results.statistics.sums import Outcomes, Record, add_up

RISK = 0.05
_QUESTIONS_ABOUT_ALL = 6  # weak and failing layouts, colour, first move, draws and forfeits
_QUESTIONS_ABOUT_A_TEAM = 3  # weak layouts, colour and the layouts of its forfeits
_MAX_PAIRING_EFFECT = 5 / 3  # if a pairing's two matches on one layout always end alike


def _is_finding(z: float, tests: int) -> bool:
    """Return True if luck would rarely give one of this many one-sided `tests` such a result."""
    return p_value(z) <= RISK * (1 / tests)


class Weakness(NamedTuple):
    """A team's record on a layout or with a colour, which is clearly worse than the `rest`."""

    team: TeamStatistics
    name: str
    record: Record
    rest: Record
    z: float


def form(team: TeamStatistics, record: Record, inflation: float = 1.0) -> float:
    """Return by how many standard errors a part of a team's record is better than the rest."""
    own, whole = Trials(record.matches, record.points, record.expected), team.record
    rest = Trials(whole.matches - own[0], whole.points - own[1], whole.expected - own[2])
    return deviation(own, rest, inflation)


def _weaknesses(
    team: TeamStatistics, records: Mapping[str, Record], tests: int, pairing_effect: float
) -> Iterator[Weakness]:
    share = team.record.points / team.record.matches
    for name, record in records.items():
        # The test without inflation comes first, because the team's repetition is slow to find.
        if record.points < share * record.matches and _is_finding(
            min(0, form(team, record)), tests
        ):
            z = form(team, record, team.repetition * pairing_effect)
            if _is_finding(z, tests):
                yield Weakness(team, name, record, team.record.without(record), z)


def weak_layouts(overview: Overview, team: TeamStatistics | None = None) -> list[Weakness]:
    """Return the weak layouts of one team or of all, clearest first."""
    teams = [team] if team else overview.teams
    questions = _QUESTIONS_ABOUT_A_TEAM if team else _QUESTIONS_ABOUT_ALL
    tests = questions * sum(len(one.layouts) for one in teams)
    found = (
        weakness
        for one in teams
        for weakness in _weaknesses(one, one.layouts, tests, overview.pairing_effect)
    )
    return sorted(found, key=lambda one: one.z)


def weak_colour(team: TeamStatistics) -> Weakness | None:
    tests = _QUESTIONS_ABOUT_A_TEAM * len(team.colours)
    return next(_weaknesses(team, team.colours, tests, 1.0), None)


def has_advantage(overview: Overview, wins: int, losses: int) -> bool:
    """Return True if one colour, or one place in the order of moves, clearly wins more often."""
    return _is_finding(imbalance(wins, losses, overview.repetition), 2 * _QUESTIONS_ABOUT_ALL)


def _excess(part: tuple[int, int], whole: tuple[int, int], repetition: float) -> float:
    """Return by how many standard errors a part of `(matches, events)` has more than its share."""
    rate, others = whole[1] / whole[0], whole[0] - part[0]
    rest = Trials(others, whole[1] - part[1], rate * others)
    return deviation(Trials(*part, rate * part[0]), rest, repetition * _MAX_PAIRING_EFFECT)


class Failure(NamedTuple):
    """The `layouts` on which a team mostly forfeits, with its `record` there and on the `rest`."""

    team: TeamStatistics
    layouts: list[str]
    record: Record
    rest: Record


def failures(overview: Overview, team: TeamStatistics | None = None) -> list[Failure]:
    """Return the forfeits that clearly depend on the layout, for one team or for all.

    A team's layouts are tested as one group, because an error that depends on a layout's size hits
    several layouts, each with few matches. Any subset could have been that group.
    """
    teams = [one for one in ([team] if team else overview.teams) if one.record.forfeited > 1]
    tests = (_QUESTIONS_ABOUT_A_TEAM if team else _QUESTIONS_ABOUT_ALL) * len(teams)
    found = []
    for one in teams:
        names = [name for name, own in one.layouts.items() if 2 * own.forfeited > own.matches]
        part, whole = add_up(Record, (one.layouts[name] for name in names)), one.record
        z = _excess(
            (part.matches, part.forfeited), (whole.matches, whole.forfeited), one.repetition
        )
        if z > 0 and _is_finding(z, tests * 2 ** len(one.layouts)):
            found.append(Failure(one, names, part, whole.without(part)))
    return found


def prone_layouts(overview: Overview, count: Callable[[Outcomes], int]) -> list[str]:
    """Return the layouts that clearly give more draws or forfeits than the rest, clearest first."""
    whole, inflation = (overview.total.matches, count(overview.total)), overview.repetition
    found = {
        name: _excess((own.matches, count(own)), whole, inflation)
        for name, own in overview.layouts.items()
    }
    tests = _QUESTIONS_ABOUT_ALL * len(found)
    prone = (name for name, z in found.items() if z > 0 and _is_finding(z, tests))
    return sorted(prone, key=lambda name: -found[name])


class Leaders(NamedTuple):
    """The team with the best record, and the one that would have it without each layout."""

    overall: TeamStatistics
    without: dict[str, TeamStatistics]


def leaders(overview: Overview) -> Leaders | None:
    """Return None if the teams' records cannot be compared, because their opponents differ."""
    teams = [one for one in overview.teams if not one.team.is_baseline]
    is_even = overview.main.system in (System.ROUND_ROBIN, System.BASELINES)
    if not (is_even and overview.is_single and teams[1:] and len(overview.layouts) > 1):
        return None

    def share(team: TeamStatistics, layout: str = "") -> float:
        part = team.layouts.get(layout, Record())
        return (team.record.points - part.points) / (team.record.matches - part.matches or 1)

    best = max(teams, key=share)
    if sum(share(one) == share(best) for one in teams) > 1:
        return None
    others = {name: max([best, *teams], key=lambda t: share(t, name)) for name in overview.layouts}
    return Leaders(best, {name: team for name, team in others.items() if team is not best})


class Link(NamedTuple):
    """How a value goes with winning, over the teams. It `is_clear` if it is more than luck."""

    correlation: Correlation
    is_clear: bool


def link_to_winning(
    overview: Overview, value: Callable[[TeamStatistics], float | None], questions: int = 1
) -> Link | None:
    teams = (one for one in overview.teams if one.played_out >= MIN_MATCHES_FOR_STYLE)
    pairs = [(found, one.share_of_points) for one in teams if (found := value(one)) is not None]
    correlation = Correlation.of(pairs)
    return Link(correlation, _is_finding(correlation.z, 2 * questions)) if correlation else None


def habit_links(overview: Overview) -> dict[Habit, Link]:
    """Return the habits' links to winning, strongest first."""
    found = {}
    for habit in HABITS:
        if link := link_to_winning(overview, lambda one: one.mean(habit), len(HABITS)):  # noqa: B023
            found[habit] = link
    return dict(sorted(found.items(), key=lambda item: -abs(item[1].correlation.value)))


def clear_differences(one: TeamStatistics, other: TeamStatistics) -> list[Habit]:
    """Return the habits in which two submissions clearly differ, clearest first."""
    inflation = max(one.repetition, other.repetition)
    found = {
        habit: difference(one.habits[habit], other.habits[habit], inflation) for habit in HABITS
    }
    clear = (habit for habit, z in found.items() if _is_finding(z, 2 * len(HABITS)))
    return sorted(clear, key=lambda habit: -abs(found[habit]))
