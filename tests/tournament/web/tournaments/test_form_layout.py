"""Tests for the notes in the tournament form."""

from types import SimpleNamespace

import pytest

from tournament.web.tournaments.form_layout import FormLayout


@pytest.mark.parametrize(
    ("teams", "offers_native", "start", "advice"),
    [
        (1, False, "1 team has", "The team will use"),
        (2, False, "2 teams have", "Each team will use"),
        (2, True, "2 teams have", "Such code can play only in a native tournament"),
    ],
)
def test_the_note_on_teams_that_cannot_play_in_the_sandbox(teams, offers_native, start, advice):
    form = SimpleNamespace(native_teams=teams, offers_native=offers_native)
    note = FormLayout(form).native_teams_note
    assert note.startswith(f"{start} submitted code")
    assert f". {advice}" in note
