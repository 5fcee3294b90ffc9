"""The lines added to a grade's explanation for overrides, or when a higher result is kept."""

from __future__ import annotations

from decimal import Decimal

from tournament.classroom.grades.explanations import Explanation, Kind
from tournament.classroom.grades.models import Override
from tournament.classroom.grades.results.team_marks import scaling_line
from tournament.classroom.grades.rules import (
    ADJUST,
    EXCUSE,
    SET,
    ZERO,
    Decision,
    Mark,
    Rule,
    scaled_value,
    value_after,
)
from tournament.classroom.marks.text import format_score, marks

KEPT = "Your earlier result was kept, because a recalculation would have lowered or removed it."
# A comment is shown in double quotation marks.
_NESTED_QUOTES = str.maketrans(
    "“”", "\N{LEFT SINGLE QUOTATION MARK}\N{RIGHT SINGLE QUOTATION MARK}"
)


def explained(decision: Decision, *, is_manual: bool) -> Decision:
    old, new, now = decision
    recalculated = now and _explained(now, now.explanation, now.explanation, is_manual)
    if new is now or not (old and new):
        return Decision(old, recalculated, recalculated)
    result = start = Explanation()
    if old.result is not None and new.result is not None:
        result = old.result_explanation or old.explanation
        if old.most != new.most:
            result = result.followed_by(scaling_line(old.result, old.most, new.most, Kind.WHOLE))
        start = result.followed_by(Explanation.detail(KEPT))
    return Decision(old, _explained(new, result, start, is_manual), recalculated)


def _explained(mark: Mark, result: Explanation, whole: Explanation, is_manual: bool) -> Mark:
    """Return `mark` with the explanation `whole`, extended by a line for each override.

    `result` is the start of `whole`, which explains the grade before overrides.
    """
    value = mark.result or ZERO
    is_replaced = len(mark.overrides) > 1 and mark.overrides[-1].kind == SET
    for override in mark.overrides:
        # The team's comment is about a value that this student does not get.
        shown = override._replace(comment="") if is_replaced and override.team_id else override
        line = _line(shown, value, mark.most, is_manual)
        stands_alone = override.kind == EXCUSE or (is_manual and override.kind == SET)
        whole = line if stands_alone else whole.followed_by(line)
        value = value_after(override, value, mark.most)
    return mark if whole is result else mark._replace(explanation=whole, result_explanation=result)


def describe(override: Override | Rule, maximum: Decimal) -> str:
    """Return a phrase such as "set to 80 of 100" or "5 marks added"."""
    if override.kind == EXCUSE:
        return "excused"
    value = scaled_value(override, maximum)
    if override.kind == SET:
        return f"set to {format_score(value, maximum)}"
    return f"{marks(abs(value))} {'deducted' if value < 0 else 'added'}"


def _line(override: Rule, before: Decimal, maximum: Decimal, is_manual: bool) -> Explanation:
    value = value_after(override, before, maximum)
    if override.kind == EXCUSE:
        text = "You are excused, so this does not count towards your total"
    elif is_manual and override.kind == SET:
        work = "your team's work" if override.team_id else "your work"
        text = f"The course staff gave {work} {format_score(value, maximum)}"
    else:
        text = f"{'Team' if override.team_id else 'Individual'} override: "
        text += describe(override, maximum)
    if override.kind == ADJUST:
        is_exact = value == before + scaled_value(override, maximum)
        text += f", {'giving' if is_exact else 'limited to'} {format_score(value, maximum)}"
    comment = override.comment.translate(_NESTED_QUOTES)
    sentences = f"{text}. Comment: “{comment}”" if comment else f"{text}."
    return Explanation.line(sentences, kind=Kind.WHOLE)
