"""Tests for the warning about letters that Excel replaced with question marks."""

import pytest

from tournament.classroom.rosters.row_parser import read_lines
from tournament.classroom.tables.column_detection import guess_meanings
from tournament.classroom.tables.lost_letters import LOST_LETTERS
from tournament.classroom.tables.table_reader import read_text


@pytest.mark.parametrize(
    ("name", "team", "is_damaged"),
    [
        ("?ucja", "Owls", True),
        ("Micha?", "Owls", True),
        ("Al", "???", True),
        ("Al", "Team ??", True),
        ("Al", "?wierszcze", True),
        ("Al", "Why not?", False),
        ("Al", "?", False),
    ],
)
def test_a_roster_warns_about_lost_letters(name, team, is_damaged):
    table = read_text(f"First name,Last name,Email,Team\n{name},Quill,a@x.edu,{team}")
    (line,) = read_lines(table, guess_meanings(table))
    assert line.notes == [LOST_LETTERS] * is_damaged
