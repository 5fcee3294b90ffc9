"""Forms for requesting practice matches and comparisons, and for a course's limits on them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from django import forms

from pacman_engine.layout import Layout
from pacman_engine.trials.comparison import MAX_PAIRS, OPPONENTS, TYPICAL_MATCHES
from tournament.classroom.practice.opponents import BASELINES, PARTNERS, Opponent
from tournament.domain.agents.models import Agent
from tournament.web.common.form_fields import FastCheckboxSelect
from tournament.web.common.number_fields import IntegerField

OpponentGroups = Mapping[str, Sequence[Opponent]]
STALE_CHOICE_ERRORS = {"invalid_choice": "This option is no longer available. Choose another one."}


def _version_field(label: str, versions: Sequence[Agent], initial: int = 0) -> forms.Field:
    by_key = {str(one.pk): one for one in versions}
    choices = [(key, f"v{one.version}") for key, one in by_key.items()]
    return forms.TypedChoiceField(
        label=label,
        choices=choices,
        coerce=by_key.get,
        initial=choices[initial:][0][0] if choices[initial:] else None,
        error_messages=STALE_CHOICE_ERRORS,
    )


class PracticeForm(forms.Form):
    def __init__(
        self,
        *args: Any,
        versions: Sequence[Agent],
        offered: OpponentGroups,
        boards: Sequence[Layout],
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        by_name = {board.name: board for board in boards}
        self.fields["agent"] = _version_field("Submission", versions)
        self.fields["opponent"] = forms.TypedChoiceField(
            choices=[(kind, [(one.key, one) for one in all_]) for kind, all_ in offered.items()],
            coerce={one.key: one for all_ in offered.values() for one in all_}.get,
            error_messages=STALE_CHOICE_ERRORS,
        )
        self.fields["boards"] = forms.TypedMultipleChoiceField(
            choices=[(name, name) for name in by_name],
            coerce=by_name.get,
            initial=[*by_name][:2],
            label="Layouts",
            help_text="You play two matches on each layout, one as red and one as blue.",
            widget=FastCheckboxSelect,
            error_messages={**STALE_CHOICE_ERRORS, "required": "Select at least one layout."},
        )
        self.fields["publishes"] = forms.BooleanField(
            label="Make these matches public if the other team agrees", required=False
        )


class ComparisonForm(forms.Form):
    def __init__(
        self, *args: Any, versions: Sequence[Agent], offered: OpponentGroups, **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        # Leave out other teams. They agreed to practice, not to the hundreds of matches in a
        # comparison.
        by_key = {one.key: one for kind in offered if kind != PARTNERS for one in offered[kind]}
        self.fields["new"] = _version_field("New submission", versions)
        self.fields["old"] = _version_field("Old submission", versions, 1)
        self.fields["opponents"] = forms.TypedMultipleChoiceField(
            label="Opponents (for a comparison on the server)",
            choices=by_key.items(),
            coerce=by_key.get,
            initial=[one.key for one in offered.get(BASELINES, ())] or OPPONENTS,
            widget=FastCheckboxSelect,
            error_messages={**STALE_CHOICE_ERRORS, "required": "Select at least one opponent."},
            required="browser" not in self.data,
        )

    def clean(self) -> None:
        old, new = (self.cleaned_data.get(name) for name in ("old", "new"))
        if old and old == new:
            self.add_error("old", "Choose two different submissions.")


class PracticeLimitsForm(forms.Form):
    """A course's limits on practice matches and comparisons. Each field is a field of `Course`."""

    practice_matches = IntegerField(
        label="Practice matches per team in 24 hours", min_value=0, max_value=10_000
    )
    comparisons = IntegerField(
        label="Comparisons per team in 24 hours",
        help_text="If this is 0, students can compare submissions only on their own computers.",
        min_value=0,
        max_value=100,
    )
    comparison_matches = IntegerField(
        label="Maximum matches per comparison",
        help_text=f"Detecting a small difference takes about {TYPICAL_MATCHES} matches."
        " Confirming that two submissions are equally strong can take twice as many.",
        min_value=20,
        max_value=2 * MAX_PAIRS,
    )
