"""The marks that a team's results earn in each part of a scheme, with their explanations."""

from __future__ import annotations

from decimal import Decimal
from fractions import Fraction
from typing import NamedTuple

from pacman_engine.match.text import ordinal
from tournament.core.exact_numbers import Exact, exact, to_hundredths
from tournament.core.plurals import counted

from . import lookup, shares
from .description import label_of, opponents_of
from .lookup import Found
from .scheme import Condition, Measure, Names, Part, Scheme
from .team_results import TeamResults, Verdict
from .text import plain, rounded, score


class PartMarks(NamedTuple):
    """The marks that a team earned in one part of a scheme.

    `lacks_matches` is True if the marks are 0 because the team played no match that counts.
    """

    value: Decimal
    summary: str
    details: str
    lacks_matches: bool


def calculate(scheme: Scheme, results: TeamResults, names: Names) -> list[PartMarks]:
    """Return each part's marks, rounded separately so that the explanation's numbers add up."""
    return [_marks_for(part, scheme, results, names) for part in scheme.parts]


class _NoMatches(Exception):
    """Raised if no match counts for a part. The argument names the opponents."""


def _marks_for(part: Part, scheme: Scheme, results: TeamResults, names: Names) -> PartMarks:
    lacks_matches = False
    try:
        condition = part.condition
        is_met, note = _check(condition, scheme, results, names) if condition else (True, "")
        found = _measure(part, scheme, results, names) if is_met else Found(0, "")
    except _NoMatches as missing:
        lacks_matches, note = True, ""
        found = Found(0, f"The team played no match against {missing} that counts.")
    value = _as_released(part, found.marks) if part.is_converted else to_hundredths(found.marks)
    summary = f"{label_of(part, scheme, names)}: {score(value, part.most)}."
    return PartMarks(value, summary, f"{note} {found.sentence}".strip(), lacks_matches)


def _check(
    condition: Condition, scheme: Scheme, results: TeamResults, names: Names
) -> tuple[bool, str]:
    baseline, needed = f"“{names[condition.baseline]}”", condition.win_rate
    if (tally := results.stages[0].against.get(condition.baseline)) is None:
        raise _NoMatches(baseline)
    rate = shares.win_rate([tally])
    is_met = scheme.reaches(rate.percent, needed)
    shown = lookup.percent_text(rate.percent, {needed: is_met})
    verb, outcome = ("reaches", "met") if is_met else ("falls short of", "not met")
    return is_met, (
        f"The condition is {outcome}: {rate.phrase} against {baseline} ({shown}) {verb}"
        f" {plain(needed)}%."
    )


def _measure(part: Part, scheme: Scheme, results: TeamResults, names: Names) -> Found:
    if part.measure is Measure.PARTICIPATION:
        return Found(exact(part.most), f"The team played with submission v{results.version}.")
    if part.measure is Measure.BASELINES:
        return _best_baseline(part, scheme, results, names)
    if part.measure is Measure.BASELINES_BEATEN:
        return _baselines_beaten(part, scheme, results, names)
    if part.measure is Measure.RANK:
        found = lookup.by_rank(part, results.rank, results.teams)
        brief = f"The team ranked {ordinal(results.rank)} of {results.teams}."
    else:
        share = shares.share_of(part, scheme, results)
        if not (share.possible or part.is_converted):
            raise _NoMatches(opponents_of(part, names))
        value, sentence = lookup.by_percent(part, scheme, share.percent, share.phrase)
        found = Found(value, f"{share.origin} {sentence}".strip())
        brief = f"The team won {share.phrase}."
    return found._replace(sentence=brief) if part.is_converted else found


def _best_baseline(part: Part, scheme: Scheme, results: TeamResults, names: Names) -> Found:
    chosen = {team: results.verdicts[team] for team in part.baselines if team in results.verdicts}
    beaten = [team for team, verdict in chosen.items() if verdict.is_beaten]
    outcome = f"“{names[beaten[-1]]}”" if beaten else "no baseline"
    value = exact(part.baseline_marks[beaten[-1]]) if beaten else 0
    return Found(value, f"The team beat {outcome} {_evidence(scheme, chosen, names)}.")


def _baselines_beaten(part: Part, scheme: Scheme, results: TeamResults, names: Names) -> Found:
    chosen = {team: one for team, one in results.verdicts.items() if team in part.baselines}
    beaten = sum(verdict.is_beaten for verdict in chosen.values())
    outcome = f"{beaten} of {counted(len(chosen), 'baseline')}"
    value = exact(part.most) * Fraction(beaten, len(chosen) or 1)
    return Found(value, f"The team beat {outcome} {_evidence(scheme, chosen, names)}.")


def _evidence(scheme: Scheme, verdicts: dict[int, Verdict], names: Names) -> str:
    rule, separator = "by winning more pairings than it lost", "; "
    if scheme.confidence is not None:
        rule = f"with at least {scheme.confidence}% confidence on the layouts played"
        separator = ", "
    each = separator.join(f"{names[team]}: {one.evidence}" for team, one in verdicts.items())
    return f"{rule} ({each})" if each else rule


def _as_released(part: Part, value: Exact) -> Decimal:
    """Round marks as versions up to 0.12.0 did, by first cutting the share earned to 28 digits.

    That rounds a few exact halves down: 5/24 of 3 marks gives 0.62.
    """
    share = Fraction(value, exact(part.most))
    if part.measure is Measure.RANK:
        return rounded(part.most * (1 - Decimal((1 - share).numerator) / share.denominator))
    return rounded(part.most * (Decimal(share.numerator) / share.denominator))
