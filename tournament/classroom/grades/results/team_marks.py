"""The marks that each team earned in one tournament, with explanations."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field
from decimal import Decimal

from tournament.classroom.grades.basis import MISSED, RunFacts
from tournament.classroom.grades.explanations import Explanation, Kind
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.rules import (
    DISQUALIFIED,
    LATE,
    ZERO,
    Sanctions,
    late_penalty,
    rescaled,
)
from tournament.classroom.grades.terms import Terms
from tournament.classroom.marks.calculation import PartMarks, calculate
from tournament.classroom.marks.scheme import Names
from tournament.classroom.marks.text import format_score, marks, plain
from tournament.core.digests import repr_digest
from tournament.core.plurals import counted, listed
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Entry, ReplacedSubmission, Tournament
from tournament.domain.tournaments.states import ABSENT_STATES, EntryState
from tournament.results.standings.selectors import StandingsLine, standings

from .entry_results import results_by_entry


@dataclass(frozen=True)
class TeamMarks:
    """One team's marks. `lacks_matches` means that a part gave 0 because no match was played."""

    entry: Entry
    value: Decimal
    explanation: Explanation
    sanctions: Sanctions = field(default_factory=dict)
    rank: int | None = None
    lacks_matches: bool = False
    facts: RunFacts = MISSED

    @property
    def is_absent(self) -> bool:
        return self.entry.state in ABSENT_STATES


def baseline_names(teams: Iterable[int]) -> Names:
    found = Team.objects.filter(pk__in=list(teams)).values_list("pk", "name")
    return defaultdict(lambda: "Deleted baseline", found)


def missing_matches_note(teams: Iterable[TeamMarks]) -> str:
    names = [one.entry.team.name for one in teams if one.lacks_matches]
    return f"Some parts give 0, because no match counts for {listed(names)}." if names else ""


def added_up(parts: list[PartMarks]) -> tuple[Decimal, Explanation]:
    """Return the total of a grade's parts, and an explanation with one line for each."""
    lines = (Explanation.line(one.summary, one.details) for one in parts)
    return sum((one.value for one in parts), Decimal("0.00")), Explanation.join(lines)


def team_marks(
    grading: Grading,
    sources: list[Tournament],
    days_late: dict[int, int],
    lines: list[StandingsLine] | None = None,
) -> list[TeamMarks]:
    """Return the marks of every entry of the first tournament in `sources`, best team first.

    The marks follow that tournament's terms, and are scaled to the grading's maximum. The other
    tournaments only add results to the comparison with the baselines. `days_late` is keyed by the
    primary key of an entry. `lines` are the standings, if the caller has them.
    """
    terms, lines = grading.terms_of(sources[0].pk), lines or standings(sources[0].in_full())
    scheme, most = terms.scheme, grading.most
    results = results_by_entry(scheme, sources, lines)
    names, found = baseline_names(scheme.named_baselines), []
    unchanged = (EntryState.ACTIVE, EntryState.UNRANKED)
    removed = " ".join(sorted(one.entry.state for one in lines if one.entry.state not in unchanged))
    replaced = _replaced_versions([line.entry for line in lines if line.entry.one_sided])
    for line in lines:
        entry = line.entry
        parts = calculate(scheme, results[entry.pk], names) if line.rank else []
        earned, reason = added_up(parts)
        sanctions, deducted = {}, ZERO
        if not line.rank:
            reason = Explanation.line(f"The team was {entry.state}.", entry.reason)
        elif terms.late.daily and (days := days_late.get(entry.pk)):
            percent, deducted, sentence = _late_penalty(terms, earned, days)
            reason = reason.followed_by(sentence)
            sanctions[f"{LATE}{entry.pk}"] = float(percent)
        if entry.state == EntryState.DISQUALIFIED:
            sanctions[f"{DISQUALIFIED}{entry.pk}"] = 100.0
        if line.rank and scheme.most != most:
            reason = reason.followed_by(scaling_line(earned - deducted, scheme.most, most))
        facts = _facts(line, terms, earned, deducted)
        facts = facts._replace(replaced=replaced.get(entry.pk, 0), removed=removed)
        lacks = any(one.lacks_matches for one in parts)
        found.append(
            TeamMarks(entry, facts.value(most), reason, sanctions, line.rank, lacks, facts)
        )
    return found


def scaling_line(
    value: Decimal, old_most: Decimal, most: Decimal, kind: Kind = Kind.PART
) -> Explanation:
    before, after = (
        format_score(value, old_most),
        format_score(rescaled(value, old_most, most), most),
    )
    return Explanation.line(f"Total: {before}, scaled to {after}.", kind=kind)


def _replaced_versions(entries: list[Entry]) -> dict[int, int]:
    """Map each entry's ID to the version number of the submission that was replaced in it."""
    found = ReplacedSubmission.objects.filter(entry__in=entries)
    return dict(found.values_list("entry", "agent__version"))


def _facts(line: StandingsLine, terms: Terms, earned: Decimal, deducted: Decimal) -> RunFacts:
    entry = line.entry
    return RunFacts(
        earned,
        deducted,
        terms.scheme.most,
        entry=entry.pk,
        state=entry.state,
        version=entry.agent.version,
        rank=line.rank or 0,
        results=repr_digest(line.tally.numbers)[:8],
        marks=terms.marks_digest,
        pairings=line.tally.jobs,
    )


def _late_penalty(terms: Terms, value: Decimal, days: int) -> tuple[Decimal, Decimal, Explanation]:
    """Return the penalty in percent, the marks to deduct from `value`, and the explanation."""
    daily, cap = terms.late
    percent, full = late_penalty(terms.scheme.most, days, daily, cap)
    deducted = min(full, value)
    details = (
        f"The submission was {counted(days, 'day')} late, at {plain(daily)}% of the"
        " maximum per day."
        + (f" The penalty is limited to {plain(percent)}%." if percent < daily * days else "")
        + (" A grade cannot go below 0." if full > value else "")
    )
    summary = f"Late penalty: {marks(deducted)} deducted."
    return percent, deducted, Explanation.line(summary, details)
