"""The marks that each team earned in one tournament, with explanations."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from decimal import ROUND_HALF_UP, Decimal
from functools import partial
from typing import NamedTuple

from django.template.defaultfilters import pluralize

from pacman_engine.match.text import ordinal
from tournament.core.plurals import counted
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.states import EntryState
from tournament.results.standings.points import WIN_POINTS, Tally
from tournament.results.standings.selectors import NO_TALLY, StandingsLine, group_tallies, standings

from . import baseline_records
from .baseline_comparison import Comparison, comparisons
from .explanations import Explanation
from .models import Grading

DISQUALIFIED, LATE = "disqualified-", "late-"  # prefixes of the keys in `Sanctions`
Component = tuple[str, Decimal, Decimal, str]  # label, maximum, fraction earned, explanation
Sanctions = dict[str, float]
"""The disqualifications and late penalties in a grade, each with its size in percent."""


class Verdict(NamedTuple):
    is_beaten: bool
    evidence: str


@dataclass(frozen=True)
class TeamMarks:
    entry: Entry
    value: Decimal
    explanation: Explanation
    sanctions: Sanctions = field(default_factory=dict)

    @property
    def is_withdrawn(self) -> bool:
        return self.entry.state == EntryState.WITHDRAWN


def rounded(value: Decimal) -> Decimal:
    return value.quantize(Decimal("0.01"), ROUND_HALF_UP)


def plain(number: Decimal) -> str:
    """Format a number without trailing zeros."""
    return f"{Decimal(number).normalize():f}"


def marks(number: Decimal) -> str:
    return f"{plain(number)} mark{pluralize(number)}"


def format_score(value: Decimal, maximum: Decimal) -> str:
    return f"{plain(value)} of {plain(maximum)}"


def score(value: Decimal, maximum: Decimal) -> str:
    return f"{format_score(value, maximum)} mark{pluralize(maximum)}"


def team_marks(
    grading: Grading, sources: list[Tournament], days_late: dict[int, int]
) -> list[TeamMarks]:
    """Return the marks of every entry of the first tournament in `sources`, best team first.

    The other tournaments only add results to the comparison with the baselines. `days_late` is
    keyed by the primary key of an entry.
    """
    tournament = sources[0].in_full()
    lines = standings(tournament)
    teams = sum(bool(line.rank) for line in lines)
    baselines = [line.entry for line in lines if line.rank == 0]
    judge = _judge(grading, sources) if grading.compares_with_baselines else None
    in_groups = group_tallies(tournament, [line.entry for line in lines])
    with_removals = {line.entry.group for line in lines if line.rank is None}
    found = []
    for line in lines:
        entry = line.entry
        value = Decimal("0.00")
        reason = Explanation.line(f"The team was {entry.state}.", entry.reason)
        sanctions = {}
        if entry.state == EntryState.DISQUALIFIED:
            sanctions[f"{DISQUALIFIED}{entry.pk}"] = 100.0
        if line.rank:
            verdicts = {one: judge(entry, one) for one in baselines} if judge else {}
            parts = [*_components(grading, line, teams, verdicts)]
            in_group, has_walkovers = in_groups.get(entry.pk), entry.group in with_removals
            value, reason = _sum_components(
                [*parts, _points_component(grading, line.tally, in_group, has_walkovers)]
            )
            if grading.late_penalty and (days := days_late.get(entry.pk)):
                percent, deducted, sentence = _late_penalty(grading, value, days)
                value, reason = value - deducted, reason.followed_by(sentence)
                sanctions[f"{LATE}{entry.pk}"] = float(percent)
        found.append(TeamMarks(entry, value, reason, sanctions))
    return found


def _sum_components(parts: list[Component]) -> tuple[Decimal, Explanation]:
    """Return the total of a grade's components, and an explanation with one line for each.

    Each component is rounded first, so that the numbers in the explanation add up to the total.
    """
    total, lines = Decimal(), []
    for label, worth, share, explanation in parts:
        if worth:
            value = rounded(worth * share)
            total += value
            lines.append(Explanation.line(f"{label}: {score(value, worth)}.", explanation))
    return total, Explanation.join(lines)


def _late_penalty(
    grading: Grading, value: Decimal, days: int
) -> tuple[Decimal, Decimal, Explanation]:
    """Return the penalty in percent, the marks to deduct from `value`, and the explanation."""
    uncapped = grading.late_penalty * days
    percent = min(uncapped, grading.late_penalty_cap or uncapped)
    full = rounded(grading.most * percent / 100)
    deducted = min(full, value)
    details = (
        f"The submission was {counted(days, 'day')} late, at {plain(grading.late_penalty)}% of the"
        " maximum per day."
        + (f" The penalty is limited to {plain(percent)}%." if percent < uncapped else "")
        + (" A grade cannot go below 0." if full > value else "")
    )
    summary = f"Late penalty: {marks(deducted)} deducted."
    return percent, deducted, Explanation.line(summary, details)


def _judge(grading: Grading, sources: list[Tournament]) -> Callable[[Entry, Entry], Verdict]:
    """Return a function that tells whether a team's entry beat a baseline's entry."""
    if grading.confidence is None:
        return partial(_by_pairings, baseline_records.records(sources))
    return partial(_by_confidence, comparisons(sources), grading.confidence)


def _by_pairings(records: baseline_records.Records, entry: Entry, baseline: Entry) -> Verdict:
    record = records.get((entry.agent_id, baseline.agent_id), NO_TALLY)
    return Verdict(record.won > record.lost, baseline_records.in_words(record))


def _by_confidence(ways: list[Comparison], needed: int, entry: Entry, baseline: Entry) -> Verdict:
    ways = ways if entry.in_final_since else ways[:1]
    percent = max(compare(entry.agent_id, baseline.agent_id) for compare in ways)
    return Verdict(percent >= needed, f"{percent}%")


def _components(
    grading: Grading, line: StandingsLine, teams: int, verdicts: dict[Entry, Verdict]
) -> Iterator[Component]:
    explanation = f"The team played with submission v{line.entry.agent.version}."
    yield "Participation", grading.for_playing, Decimal(1), explanation
    chosen = {one: verdict for one, verdict in verdicts.items() if one.team_id in grading.baselines}
    beaten = sum(verdict.is_beaten for verdict in chosen.values())
    explanation = (
        f"The team beat {beaten} of {counted(len(chosen), 'baseline')}"
        f" {_evidence(grading, chosen)}."
    )
    yield "Baselines beaten", grading.for_baselines, _share(beaten, len(chosen)), explanation
    if grading.for_thresholds:
        yield _threshold_component(grading, verdicts)
    rank = line.rank or teams
    explanation = f"The team ranked {ordinal(rank)} of {teams}."
    yield "Rank", grading.for_place, 1 - _share(rank - 1, teams - 1), explanation


def _threshold_component(grading: Grading, verdicts: dict[Entry, Verdict]) -> Component:
    """Return the part of a grade that is awarded for the best baseline beaten."""
    worth, by_team = grading.threshold_marks, {one.team_id: one for one in verdicts}
    chosen = {by_team[team]: verdicts[by_team[team]] for team in worth if team in by_team}
    beaten = [one for one, verdict in chosen.items() if verdict.is_beaten]
    earned = worth[beaten[-1].team_id] if beaten else Decimal()
    outcome = f"beat “{beaten[-1].team}”" if beaten else "beat no baseline"
    explanation = f"The team {outcome} {_evidence(grading, chosen)}."
    # Published grades contain the second label, and would all differ if it changed.
    label = "Best baseline beaten" if grading.confidence is None else "Threshold reached"
    return label, grading.for_thresholds, earned / grading.for_thresholds, explanation


def _evidence(grading: Grading, verdicts: dict[Entry, Verdict]) -> str:
    rule, separator = "by winning more pairings than it lost", "; "
    if grading.confidence is not None:
        rule = f"with at least {grading.confidence}% confidence on the layouts played"
        separator = ", "
    each = separator.join(f"{one.team}: {verdict.evidence}" for one, verdict in verdicts.items())
    return f"{rule} ({each})" if each else rule


def _points_component(
    grading: Grading, overall: Tally, in_group: Tally | None, has_walkovers: bool
) -> Component:
    """Return the part of a team's grade that is awarded for tournament points.

    `overall` has the team's results in the whole tournament, and `in_group` those in the group
    stage. `in_group` is used if it has the higher average of points per pairing. Meeting stronger
    opponents in a final therefore never lowers a grade.
    """
    tally, stage = overall, ""
    if in_group and in_group.average > overall.average:
        tally, stage = in_group, " in the group stage"
        stage += ", counting removed opponents as wins" if has_walkovers else ""
    possible = WIN_POINTS * tally.jobs
    explanation = f"The team won {tally.points} of {possible} possible points{stage}."
    return "Tournament points", grading.for_points, _share(tally.points, possible), explanation


def _share(part: int, whole: int) -> Decimal:
    return Decimal(part) / whole if whole else Decimal()
