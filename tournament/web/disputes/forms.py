"""Forms for disputing a match and for an instructor's ruling on a match."""

from __future__ import annotations

from typing import Any

from django import forms

from tournament.classroom.disputes.models import MAX_TEXT
from tournament.domain.tournaments.models import Match, Ruling
from tournament.web.common.form_fields import ReasonField


class DisputeForm(forms.Form):
    reason = ReasonField(
        label="What do you think went wrong?",
        help_text="Visible to both teams and the staff.",
        max_length=MAX_TEXT,
        required=False,
    )


class RulingForm(forms.Form):
    reason = ReasonField(help_text="Only the two teams and the staff see the reason.")

    def __init__(self, data: Any = None, *, match: Match) -> None:
        super().__init__(data, auto_id=f"ruling-{match.number}-%s")
        self.fields["ruling"] = forms.ChoiceField(
            label="Result",
            choices=[(one, match.ruling_words(one)) for one in Ruling.values],
            initial=match.ruling,
            required=False,
            widget=forms.RadioSelect,
        )
