"""The rules that decide a grade. Everything here is a pure function of its arguments.

1. A team earns marks in each part of the scheme (`classroom.marks`) in its run's `terms`.
2. A late team loses some of them (`late_penalty`).
3. In a series, a student gets the average of their best runs (`best_runs`). The number so far is
   the student's *result*.
4. The team's override applies to the result, and then the student's own (`with_overrides`).
5. A released final result is kept if the new one would give a lower grade (`decide`).
6. A student who has left the course keeps the released result (`decide`).

A provisional result is never kept, or the first release of a series would be a minimum for all
later ones. Only the result is kept, so adding, changing or removing an override always takes
effect. So does a new disqualification or late penalty, because staff decided it. An excuse is an
override, so the result beneath it stays protected for the day when the excuse is removed.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import TYPE_CHECKING, NamedTuple, TypeVar

from tournament.classroom.marks.text import rounded

from .explanations import Explanation

if TYPE_CHECKING:
    from .models import Override

ZERO = Decimal("0.00")
SET, ADJUST, EXCUSE = "set", "adjust", "excuse"
DISQUALIFIED, LATE = "disqualified-", "late-"  # prefixes of the keys in `Sanctions`
Sanctions = dict[str, float]
"""The disqualifications and late penalties in a grade, each with its size in percent."""
_NOTHING = Decimal(-1)  # no grade is lower than a grade of 0
_Run = TypeVar("_Run")


class Rule(NamedTuple):
    """The fields of an `Override` that affect a grade. A manual grading has one per student."""

    kind: str
    value: Decimal
    maximum: Decimal | None = None
    is_extra_credit: bool = False
    comment: str = ""
    team_id: int | None = None


@dataclass
class Overrides:
    """The overrides of one grading, by the ID of the enrolment or team."""

    people: dict[int, Rule] = field(default_factory=dict)
    teams: dict[int | None, Rule] = field(default_factory=dict)
    members: dict[int, int] = field(default_factory=dict)  # the `OverrideMember` rows' teams
    is_series: bool = False

    def of(self, person: int, team: int | None) -> tuple[Rule, ...]:
        """Return the team's override and then the student's own, where they exist.

        In a series, a student can change teams, so `self.members` is used instead of `team`.
        """
        team = self.members.get(person) if self.is_series else team
        return tuple(filter(None, (self.teams.get(team), self.people.get(person))))


class Mark(NamedTuple):
    """One student's grade, whether it is calculated, released or about to be released.

    `result` is the value before overrides, or None if the grade comes from overrides alone.
    `overrides` is empty in a stored grade. The other fields are as in `Grade`, but foreign keys are
    IDs, because creating model instances for a large course would take most of a page's time.
    """

    value: Decimal
    most: Decimal
    result: Decimal | None = None
    team: int | None = None
    is_provisional: bool = False
    is_excused: bool = False
    sanctions: Sanctions | None = None
    explanation: Explanation = Explanation()
    result_explanation: Explanation | None = None  # None if it is the whole explanation
    entry: int | None = None
    runs: list[int] | None = None
    overrides: tuple[Rule, ...] = ()
    basis: str = ""
    run_marks: dict[str, str] | None = None

    def __str__(self) -> str:
        return "Excused" if self.is_excused else f"{self.value} of {self.most.normalize():f}"


class Decision(NamedTuple):
    """A student's released grade (`old`), and the one that a release would give (`new`).

    None means no grade. `new` is the same as `recalculated`, unless the released result is kept.
    """

    old: Mark | None
    new: Mark | None
    recalculated: Mark | None

    @property
    def changes_value(self) -> bool:
        return not _is_same(self.old, self.new)

    @property
    def is_kept(self) -> bool:
        """True if the student keeps the released result, and so does not get `recalculated`."""
        return not _is_same(self.new, self.recalculated)

    @property
    def is_lowered(self) -> bool:
        """True if a release lowers or removes the grade. Excusing the student is not lowering."""
        old, new = self.old, self.new
        if not (old and new):
            return old is not None
        return not new.is_excused and new.value < rescaled(old.value, old.most, new.most)


def late_penalty(
    most: Decimal, days: int, daily: Decimal, cap: Decimal | None
) -> tuple[Decimal, Decimal]:
    """Return the penalty as a percentage of the grading's maximum, and in marks."""
    percent = min(daily * days, cap) if cap else daily * days
    return percent, rounded(most * percent / 100)


def best_runs(
    runs: Iterable[_Run], played: Mapping[_Run, Decimal], count: int
) -> tuple[Decimal, set[_Run]]:
    """Return the average of the `count` best runs, and those runs. A missed run is worth 0.

    Among equal runs, one that was played counts first, and then the first in `runs`.
    """
    best = sorted(runs, key=lambda run: -played.get(run, _NOTHING))[:count]
    return rounded(sum((played.get(run, ZERO) for run in best), ZERO) / len(best)), set(best)


def with_overrides(mark: Mark, overrides: tuple[Rule, ...]) -> Mark | None:
    """Apply `overrides` to `mark.result`. Return None if there is no result and no override."""
    if mark.result is None and not overrides:
        return None
    value, is_excused = mark.result or ZERO, False
    for override in overrides:
        value, is_excused = value_after(override, value, mark.most), override.kind == EXCUSE
    return mark._replace(value=value, is_excused=is_excused, overrides=overrides)


def value_after(override: Rule, before: Decimal, most: Decimal) -> Decimal:
    """Return the grade `before` with the override applied.

    Unless added marks are extra credit, they stop at `most`, or at `before` if that is higher.
    """
    if override.kind == EXCUSE:
        return ZERO
    value = scaled_value(override, most)
    if override.kind == SET:
        return value
    exact = before + value
    return rounded(max(exact if override.is_extra_credit else min(exact, max(before, most)), ZERO))


def scaled_value(override: Override | Rule, most: Decimal) -> Decimal:
    """Return the override's value in proportion to the grading's current maximum.

    This divides first, so it rounds down a few ties that `rescaled` rounds up. Keep it that way,
    because released grades depend on it.
    """
    return rounded(override.value * (most / override.maximum if override.maximum else 1))


def decide(
    released: Mapping[int, Mark],
    calculated: Mapping[int, Mark],
    overrides: Overrides,
    most: Decimal,
    left: Collection[int] = (),
) -> dict[int, Decision]:
    """Return a decision for each student who has or would have a grade, by enrolment ID.

    A team's override applies to `overrides.members`. In a single tournament, it applies instead to
    the students whom `calculated` grades with that team, so it follows a correction of the
    participants. `calculated` must therefore include those students.

    The students in `left` have left the course. Only an override changes their released grades.

    Students who share their `Mark` objects and have no override share their decision too.
    """
    graded = set() if overrides.is_series else {mark.team for mark in calculated.values()}
    teams = {person: team for person, team in overrides.members.items() if team not in graded}
    no_result = Mark(ZERO, most, sanctions={})
    shared: dict[object, Decision] = {}
    found = {}
    for person in dict.fromkeys([*calculated, *teams, *overrides.people, *released]):
        old, now = released.get(person), calculated.get(person, no_result)
        if old and person in left:
            new = with_overrides(_result_of(old), overrides.of(person, old.team))
            found[person] = Decision(old, new, new)
            continue
        key = person if person in teams or person in overrides.people else (id(old), id(now))
        if key not in shared:
            now = now if now.team else now._replace(team=teams.get(person))
            shared[key] = _decide(old, now, overrides, person)
        found[person] = shared[key]
    return found


def _result_of(mark: Mark) -> Mark:
    """Return a released grade as it was calculated, before its overrides."""
    explanation = mark.result_explanation or mark.explanation
    return mark._replace(explanation=explanation, result_explanation=None)


def _decide(old: Mark | None, now: Mark, overrides: Overrides, person: int) -> Decision:
    own = overrides.of(person, now.team)
    recalculated = with_overrides(now, own) if own or now.result is None else now
    if not old or old.is_provisional or new_sanctions(old, now):
        return Decision(old, recalculated, recalculated)
    if (old.result, old.most, old.team) == (now.result, now.most, now.team):  # the usual case
        return Decision(old, recalculated, recalculated)
    result = old.result and rescaled(old.result, old.most, now.most)
    earlier = old._replace(result=result, most=now.most)
    kept = with_overrides(earlier, overrides.of(person, old.team))
    return Decision(old, max(recalculated, kept, key=_order), recalculated)


def new_sanctions(old: Mark, new: Mark) -> list[str]:
    """Return the keys of late penalties and disqualifications that are new or larger in `new`."""
    if not new.sanctions:
        return []
    if old.sanctions is None:  # releases up to 0.2.0 recorded them only in the explanation
        wording = {LATE: "Late penalty: ", DISQUALIFIED: "The team was disqualified."}
        known = tuple(prefix for prefix, text in wording.items() if text in old.explanation.text)
        return [key for key in new.sanctions if not key.startswith(known)]
    return [key for key, size in new.sanctions.items() if size > old.sanctions.get(key, 0)]


def rescaled(value: Decimal, old_most: Decimal, most: Decimal) -> Decimal:
    """Convert `value` from marks out of `old_most` to marks out of `most`."""
    return rounded(value * most / old_most) if old_most else value


def _order(mark: Mark | None) -> tuple[Decimal, ...]:
    return (mark.value, _NOTHING if mark.result is None else mark.result) if mark else ()


def _is_same(one: Mark | None, other: Mark | None) -> bool:
    if not (one and other):
        return one is other
    if one.is_excused or other.is_excused:
        return one.is_excused == other.is_excused
    return (one.value, one.most) == (other.value, other.most)
