"""Tests for the note about hidden results."""

from datetime import UTC, datetime

import pytest
from django.template.loader import render_to_string
from django.utils.html import strip_tags

from tournament.domain.tournaments.models import HIDDEN, Tournament

MONDAY = datetime(2020, 1, 6, 12, tzinfo=UTC)


@pytest.mark.parametrize(
    ("public_at", "end"),
    [(MONDAY, "Monday 6 January 2020, 12:00 UTC"), (None, "an instructor releases them")],
)
def test_the_note_says_when_the_results_are_released(public_at, end):
    context = {"tournament": Tournament(shown_until=HIDDEN, public_at=public_at)}
    note = strip_tags(render_to_string("tournaments/_hidden_results_note.html", context))
    assert " ".join(note.split()) == f"Results are hidden until {end}."
