"""Students keep the starter that they got before an upgrade."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.course_teams import team
from tournament.classroom.submission_downloads.main_files import is_starter

DATA = Path(__file__).parents[3] / "data"


@pytest.mark.parametrize("name", ["earlier_starter.txt", "unannotated_starter.txt"])
def test_the_starter_of_an_earlier_release_is_recognised_until_it_is_edited(name):
    source = (DATA / name).read_bytes()
    assert is_starter(team(source))
    assert not is_starter(team(source.replace(b"FULL_BAG = 2", b"FULL_BAG = 5")))
