"""The cards on how all teams play, which habits go with winning, and whether computing pays."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from statistics import median
from typing import NamedTuple

from pacman_engine.match.analysis.figures import HABITS, Habit
from tournament.results.statistics.findings import habit_links, link_to_winning
from tournament.results.statistics.overview import MIN_MATCHES_FOR_STYLE, TeamStatistics
from tournament.results.statistics.significance import MIN_TEAMS_TO_CORRELATE
from tournament.web.common.seconds import format_seconds
from tournament.web.statistics.audience import Audience
from tournament.web.statistics.cards import Bar, Card, segments
from tournament.web.statistics.scatter import Axis, Point, Scatter
from tournament.web.statistics.text import habit_unit, habit_value, joined, signed_correlation

WITHOUT_FORFEITS = "Averages leave out forfeits and matches with a ruling."
_WIN_RATE = f"A draw is half a win. {WITHOUT_FORFEITS}"
_SHORTEST_TIME = 1e-6
_GROUPS = ("Least computing", "Middle", "Most computing")


class TableRow(NamedTuple):
    name: str
    url: str
    is_own: bool
    cells: Sequence[str]


@dataclass(frozen=True)
class TeamTable:
    """The numbers behind a scatter plot."""

    columns: Sequence[str]
    rows: Sequence[TableRow]


def _table(
    audience: Audience, columns: Sequence[str], cells: Callable[[TeamStatistics], list[str]]
) -> TeamTable:
    rows = [
        TableRow(one.team.name, audience.links.team(one.team), audience.is_own(one), cells(one))
        for one in audience.listed
    ]
    return TeamTable(columns, rows)


def _points(
    audience: Audience, places: dict[TeamStatistics, tuple[float, float, str]]
) -> list[Point]:
    """Return the reader's team first, then the best team, the outermost teams and the rest."""
    best = next((one for one in places if not one.team.is_baseline), None)
    outer = {
        extreme(places, key=lambda one: places[one][axis])
        for extreme in (min, max)
        for axis in (0, 1)
    }
    order = sorted(
        places, key=lambda one: (not audience.is_own(one), one is not best, one not in outer)
    )
    return [
        Point(
            one.team.name,
            *places[one][:2],
            weight=one.share_of_points,
            description=f"{one.team}: {places[one][2]}",
            look="own" if audience.is_own(one) else "best" if one is best else "",
        )
        for one in order
    ]


def _percentage(share: float) -> str:
    return f"{100 * share:g}%"


def _axis(habit: Habit, values: dict[TeamStatistics, float]) -> Axis:
    title = f"{habit.label} {habit_unit(habit)}".strip()
    return Axis.linear(title, [*values.values()], _percentage if habit.is_share else "{:g}".format)


def styles_card(audience: Audience) -> Card | None:
    teams = [one for one in audience.overview.teams if one.played_out >= MIN_MATCHES_FOR_STYLE]
    if not teams:
        return None
    shown = [habit for habit in HABITS if any(one.mean(habit) is not None for one in teams)]
    across, up = shown[:2]
    xs, ys = ({one: one.mean(habit) or 0.0 for one in teams} for habit in (across, up))
    places = {
        one: (xs[one], ys[one], ", ".join(habit_value(h, one.mean(h)) for h in (across, up)))
        for one in teams
    }
    table = _table(
        audience,
        ["Matches", "Win rate", *(habit.label for habit in shown)],
        lambda one: [
            f"{one.played_out:,}",
            f"{one.share_of_points:.0%}" if one.played_out else habit_value(across, None),
            *(habit_value(habit, one.mean(habit)) for habit in shown),
        ],
    )
    known = {one: value for one, value in ys.items() if one.mean(up) is not None}
    missing = " A team that never brought food home is at 0." * (len(known) < len(ys))
    most, longest = max(xs, key=xs.__getitem__), max(known, key=known.__getitem__)
    finding = (
        f"The teams spend between {min(xs.values()):.0%} and {xs[most]:.0%} of their turns in"
        f" attack. No team attacks more than {most.team}, or {up.more} than {longest.team}"
        f" ({habit_value(up, known[longest])} food)."
    )
    return Card(
        "styles",
        "How the teams play",
        finding,
        chart=Scatter(_points(audience, places), _axis(across, xs), _axis(up, ys), table),
        note=f"Each dot is a team, and a larger one won more often.{missing} {_WIN_RATE}",
        is_wide=True,
    )


def habits_card(audience: Audience) -> Card | None:
    links = habit_links(audience.overview)
    if not any(one.played_out for one in audience.overview.teams):
        return None
    title = "Which habits go with winning"
    if not links:
        needed = f"{MIN_TEAMS_TO_CORRELATE} teams with different habits and results"
        return Card("habits", title, f"It takes at least {needed} to tell.")
    clear = [(habit, link) for habit, link in links.items() if link.is_clear and not habit.is_score]
    ways = [habit.more if link.correlation.value > 0 else habit.less for habit, link in clear]
    finding = (
        f"A team tends to win more often if it {joined(ways)}."
        if ways
        else "No habit clearly goes with winning, if we leave aside the parts of the score."
    )
    bars = []
    for habit, ((value, _), is_clear) in links.items():
        parts = segments([(abs(value), "accent" if is_clear else "quiet")], 2, 1 + min(0, value))
        text = signed_correlation(value) + ("" if is_clear else ", unclear")
        bars.append(Bar(habit.label, text, parts, tick="50", is_finding=is_clear))
    teams = max(link.correlation.teams for link in links.values())
    note = (
        f"Rank correlation with the win rate, over {teams:,} teams. A bar to the right means"
        " that teams with more of it win more. That does not prove a cause."
    )
    return Card("habits", title, finding, [bars], note=note)


def computing_card(audience: Audience) -> Card | None:
    """Return the card, which names the teams only for staff. Others see three groups of teams."""
    overview = audience.overview
    times = {
        one: max(_SHORTEST_TIME, one.seconds_per_move)
        for one in overview.teams
        if one.seconds_per_move is not None and one.played_out >= MIN_MATCHES_FOR_STYLE
    }
    if not times:
        return None
    link = link_to_winning(overview, times.get)
    if link is None:
        finding = "There are too few different teams to tell whether more computing pays."
    elif link.is_clear:
        more = "more" if link.correlation.value > 0 else "less"
        finding = f"Teams that compute longer tend to win {more} often."
    else:
        finding = "More computing does not clearly go with winning."
    value = signed_correlation(link.correlation.value) if link else ""
    note = value and f"Rank correlation: {value}, over {len(times):,} teams. {_WIN_RATE}"
    title, order = "Does more computing pay?", sorted(times, key=times.__getitem__)
    if not audience.is_staff:
        bars = [_group_bars(order, times)] if len(order) >= 2 * len(_GROUPS) else []
        return Card("computing", title, finding, bars, note=note)
    finding += f" {order[-1].team} computes longest, {format_seconds(times[order[-1]])} per move."
    places = {one: (time, one.share_of_points, format_seconds(time)) for one, time in times.items()}
    chart = Scatter(
        _points(audience, places),
        Axis.logarithmic("Time per move", [*times.values()], format_seconds),
        Axis.linear("Win rate", [0, 1], "{:.0%}".format),
        _table(
            audience,
            ["Time per move", "Win rate"],
            lambda one: (
                [format_seconds(times[one]), f"{one.share_of_points:.0%}"]
                if one in times
                else ["", ""]
            ),
        ),
    )
    return Card("computing", title, finding, chart=chart, note=f"{note} Only staff see the names.")


def _group_bars(order: list[TeamStatistics], times: dict[TeamStatistics, float]) -> list[Bar]:
    bars = []
    for number, label in enumerate(_GROUPS):
        start, stop = (len(order) * n // len(_GROUPS) for n in (number, number + 1))
        group = order[start:stop]
        played = sum(one.played_out for one in group)
        share = sum(one.share_of_points * one.played_out for one in group) / played
        time = format_seconds(median(times[one] for one in group))
        text = f"won {share:.0%} of {played:,}"
        bars.append(Bar(f"{label}, about {time} a move", text, segments([(share, "plain")], 1)))
    return bars
