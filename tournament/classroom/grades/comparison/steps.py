"""The steps that lead from a released grade to a new one, found by comparing their numbers.

Each step applies one difference to the result of the steps before it. Their effects therefore add
up to the whole change, although a grade from the best runs is not a sum.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from pacman_engine.match.text import ordinal
from tournament.classroom.grades.basis import MISSED, Basis, RunFacts
from tournament.classroom.grades.rules import LATE, ZERO, Mark, rescaled
from tournament.classroom.marks.text import plain, rounded
from tournament.core.plurals import counted
from tournament.domain.tournaments.states import EntryState

UNKNOWN = "Results or marks changed"
_Change = tuple[str, Decimal]  # a step's text, and the result after it


class Step(NamedTuple):
    """One cause of a grade's change. `effect` is in marks, or None if it cannot be quantified."""

    text: str
    effect: Decimal | None = None

    @property
    def shown(self) -> str:
        return "" if self.effect is None else _signed(self.effect) if self.effect else "no effect"


def steps_between(old: Mark, new: Mark) -> list[Step]:
    if old.is_excused or new.is_excused:
        is_same = old.is_excused == new.is_excused
        return [] if is_same else [Step("Excused" if new.is_excused else "No longer excused")]
    steps, result = [], old.result or ZERO
    if old.most != new.most:
        value = rescaled(old.value, old.most, new.most)
        steps.append(Step(f"Maximum {plain(old.most)} → {plain(new.most)}", value - old.value))
        result = rescaled(result, old.most, new.most)
    for text, after in _result_changes(old, new):
        steps.append(Step(text, after - result))
        result = after
    if rest := (new.result or ZERO) - result:
        steps.append(Step(_other_cause(old, new, rest), rest))
    if rest := new.value - old.value - sum(step.effect or ZERO for step in steps):
        steps.append(Step(_override_cause(old, new), rest))
    return steps


def _result_changes(old: Mark, new: Mark) -> Iterator[_Change]:
    if not new.basis or new.basis == old.basis:
        return
    now, most = Basis.loads(new.basis), new.most
    if (before := Basis.loads(old.basis) if old.basis else earlier_basis(old, now)) is None:
        return
    runs, count = dict(before.runs), before.best
    if not old.basis and before.result(old.most) != (old.result or ZERO):
        yield "Number of runs that count changed", before.result(most)
    for run, was in before.runs.items():
        if run not in now.runs:  # Its marks are left out, because it may be hidden again.
            del runs[run]
            yield f"{_name(was)} is no longer graded", Basis(runs, count).result(most)
        elif text := _changed_run(was, now.runs[run], most):
            runs[run] = now.runs[run]
            yield text, Basis(runs, count).result(most)
    for run, facts in now.runs.items():
        if run not in runs:
            runs[run] = facts
            yield _new_run(facts, most), Basis(runs, count).result(most)
    if now.best != count:
        yield f"Best {counted(now.best, 'run')} instead of {count}", now.result(most)


def earlier_basis(old: Mark, now: Basis) -> Basis | None:
    """Reconstruct the `Basis` of a grade that older software stored without one.

    Returns None for a series' grade from before 0.15, which recorded too little.
    """
    if old.result is None:
        return Basis({} if _is_series(now) else dict.fromkeys(now.runs, MISSED), now.best)
    if not _is_series(now):
        values = dict.fromkeys(now.runs, old.result if old.entry else None)
    elif old.run_marks is not None and old.runs is not None:
        played = {int(run): Decimal(value) for run, value in old.run_marks.items()}
        values = {run: played.get(run) for run in sorted(old.runs)}
    else:
        return None
    runs = {}
    for run, value in values.items():
        later = now.runs.get(run, RunFacts(day="unknown"))
        percent = (old.sanctions or {}).get(f"{LATE}{later.entry}", 0)
        penalty = rounded(old.most * Decimal(str(percent)) / 100)
        runs[run] = RunFacts(day=later.day)
        if value is not None:
            runs[run] = RunFacts(value + penalty, penalty, old.most, later.day, later.entry or -1)
    return Basis(runs, now.best)


def _is_series(basis: Basis) -> bool:
    return any(facts.day for facts in basis.runs.values())


def _changed_run(was: RunFacts, now: RunFacts, most: Decimal) -> str:
    before, after = was.value(most), now.value(most)
    earned = rescaled(now.earned, now.most, most) - rescaled(was.earned, was.most, most)
    penalty = after - before - earned
    if not (earned or penalty):
        return ""
    why = _causes(was, now) if earned else "late penalty"
    if earned and penalty:
        why += f": {_signed(earned)}; late penalty: {_signed(penalty)}"
    first, second = (plain(one.value(most)) if one.entry else "missed" for one in (was, now))
    return f"{_name(now)} {first} → {second} ({why})"


def _causes(was: RunFacts, now: RunFacts) -> str:
    if not (was.entry and now.entry):
        return "now took part" if now.entry else "withdrawn, or no longer a participant"
    if was.entry != now.entry:
        return "graded with another team"
    if now.state != EntryState.ACTIVE:
        return f"team {now.state}"
    if not was.marks:
        return UNKNOWN.lower()
    if was.state != EntryState.ACTIVE:
        return "team reinstated"
    found = [_changed_marks(was, now)] if was.marks != now.marks else []
    removals = _removals(was, now)
    if was.version != now.version:
        found += [f"v{now.version} replaced v{was.version}", *removals]
    elif removals:
        found += removals
    elif was.results != now.results:
        found.append(_changed_results(was, now))
    elif was.rank != now.rank:
        found.append(f"{ordinal(now.rank)} instead of {ordinal(was.rank)}")
    return ", and ".join(found) or "other results changed"


def _changed_marks(was: RunFacts, now: RunFacts) -> str:
    return "same marks, new maximum" if was.earned == now.earned else "regraded with other marks"


def _changed_results(was: RunFacts, now: RunFacts) -> str:
    if was.pairings is None or now.pairings is None or was.pairings == now.pairings:
        return "results changed"
    number = counted(abs(now.pairings - was.pairings), "pairing")
    return f"{number} {'annulled' if now.pairings < was.pairings else 'added or restored'}"


def _removals(was: RunFacts, now: RunFacts) -> list[str]:
    """Return phrases such as "2 other teams reinstated".

    No team is named, because the text is stored and a team's name may have to be erased.
    """
    if was.removed is None or now.removed is None:
        return []
    before, after = Counter(was.removed.split()), Counter(now.removed.split())
    changes = after - before
    changes["reinstated"] = (before - after).total()
    return [f"{counted(count, 'other team')} {how}" for how, count in changes.items() if count]


def _new_run(facts: RunFacts, most: Decimal) -> str:
    return f"{_name(facts)} new, " + (run_marks_text(facts, most) if facts.entry else "missed")


def run_marks_text(facts: RunFacts, most: Decimal) -> str:
    """Format a run's marks, with notes such as "(v3 replaced v2)" on what affected them."""
    value = facts.value(most)
    penalty = rescaled(facts.earned, facts.most, most) - value
    notes = {
        f"team {facts.state}": facts.state != EntryState.ACTIVE,
        f"v{facts.version} replaced v{facts.replaced}": facts.replaced,
        f"late penalty: {_signed(-penalty)}": penalty,
    }
    why = "; ".join(text for text, applies in notes.items() if applies)
    return plain(value) + (f" ({why})" if why else "")


def _name(facts: RunFacts) -> str:
    if facts.day == "unknown":
        return "An earlier run"
    return f"{date.fromisoformat(facts.day):%-d %b}" if facts.day else "Result"


def _other_cause(old: Mark, new: Mark, rest: Decimal) -> str:
    if new.result is None:
        return "No longer has a result"
    return "Rounding" if old.basis and new.basis and abs(rest) <= Decimal("0.01") else UNKNOWN


def _override_cause(old: Mark, new: Mark) -> str:
    """Return a label for the part of a grade's change that is due to an override.

    An unchanged override can have a different effect when the result or the maximum changes.
    """
    if not new.overrides:
        return "Override removed"
    if (old.result, old.most) != (new.result, new.most):
        return "Effect of an override"
    return "Override changed" if old.value != old.result else "Override added"


def _signed(number: Decimal) -> str:
    return ("+" if number > 0 else "\N{MINUS SIGN}") + plain(abs(number))
