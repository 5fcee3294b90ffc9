"""Students keep the starter that they got before an upgrade."""

from __future__ import annotations

from pathlib import Path

from tests.course_teams import team
from tournament.classroom.submission_downloads.main_files import is_starter

EARLIER = Path(__file__).parents[3] / "data" / "earlier_starter.txt"


def test_the_starter_of_an_earlier_release_is_recognised_until_it_is_edited():
    source = EARLIER.read_bytes()
    assert is_starter(team(source))
    assert not is_starter(team(source.replace(b"FULL_BAG = 2", b"FULL_BAG = 5")))
