"""The parts of a scheme in words. The sentences reveal no results."""

from __future__ import annotations

from pacman_engine.match.text import ordinal

from .scheme import LAST, SHARES, Against, Measure, Names, Part, Row, Scheme
from .shares import is_win_rate, points_rule
from .text import marks, plain

LABELS = {
    Measure.BASELINES: "Best baseline beaten",
    Measure.MATCHES: "Matches",
    Measure.OPPONENTS: "Opponents beaten",
    Measure.POINTS: "Tournament points",
    Measure.RANK: "Rank",
    Measure.PARTICIPATION: "Participation",
    Measure.BASELINES_BEATEN: "Baselines beaten",
}
OPPONENTS = {
    Against.BASELINES: "the baselines",
    Against.TEAMS: "the other teams",
    Against.ALL: "all opponents",
}


def opponents_of(part: Part, names: Names) -> str:
    if part.measure not in SHARES:
        return "any opponent"
    return f"“{names[part.baselines[0]]}”" if part.baselines else OPPONENTS[part.against]


def label_of(part: Part, scheme: Scheme, names: Names) -> str:
    label = LABELS[part.measure]
    if part.measure in SHARES:
        label = f"{'Win rate' if is_win_rate(part) else 'Points'} against"
        label += f" {opponents_of(part, names)}"
    elif part.measure is Measure.BASELINES and scheme.confidence is not None:
        label = "Threshold reached"  # Released grades contain it, and would all differ otherwise.
    return f"{label} (extra credit)" if part.is_extra_credit else label


def describe_part(part: Part, scheme: Scheme, names: Names) -> str:
    label = label_of(part, scheme, names)
    if part.measure is Measure.BASELINES:
        label = "Baselines (extra credit)" if part.is_extra_credit else "Baselines"
    text = f"{label}: {_rule(part, names)}."
    if condition := part.condition:
        text += (
            f" Your team must win at least {plain(condition.win_rate)}% of its matches against"
            f" “{names[condition.baseline]}” to get these marks."
        )
    return text


def _rule(part: Part, names: Names) -> str:
    most = marks(part.most)
    if part.measure is Measure.PARTICIPATION:
        return f"{most} for taking part"
    if part.measure is Measure.BASELINES:
        steps = part.baseline_marks.items()
        each = ", ".join(f"{marks(worth)} for beating “{names[team]}”" for team, worth in steps)
        return f"{each}. Only the best baseline that your team beats counts"
    if part.measure is Measure.BASELINES_BEATEN:
        share = "for beating" if len(part.baselines) == 1 else "an equal share for beating each of"
        return f"{most}, {share} " + ", ".join(f"“{names[team]}”" for team in part.baselines)
    rule = _table(part)
    if part.measure not in SHARES or is_win_rate(part):
        return rule
    return f"{rule}. The share of the points is counted with {points_rule(part)}"


def _table(part: Part) -> str:
    most = marks(part.most)
    if part.is_proportional and part.measure is Measure.RANK:
        return f"{most} for first place, falling evenly to 0 for last"
    if part.is_proportional:
        what = "matches" if is_win_rate(part) else "points"
        return f"up to {most}, in proportion to the {what} that your team won"
    rows = ", ".join(f"{marks(row.marks)} for {_threshold(part, row)}" for row in part.rows)
    return rows + (", with straight lines between them" if part.has_lines and part.rows[1:] else "")


def _threshold(part: Part, row: Row) -> str:
    if part.measure is not Measure.RANK:
        return f"{plain(row.at)}%" if part.has_lines else f"at least {plain(row.at)}%"
    place = f"{'last' if row.at == LAST else ordinal(int(row.at))} place"
    return place if part.has_lines or row.at == 1 else f"{place} or better"
