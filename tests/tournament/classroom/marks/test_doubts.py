"""Tests for the questions about percentages that look like fractions."""

from decimal import Decimal

import pytest

from tournament.classroom.marks.document import read_parts
from tournament.classroom.marks.doubts import penalty_doubts, scheme_doubts
from tournament.classroom.marks.scheme import Scheme

SHARE = {"measure": "matches", "against": "teams"}


@pytest.mark.parametrize(
    ("part", "suggestion"),
    [
        (SHARE | {"lines": [[0, 0], [1, 10]]}, "100"),
        (SHARE | {"steps": [[0.5, 5], [100, 10]]}, "50"),
        ({"measure": "tournament-points", "steps": [[1, 10]]}, "100"),
        (SHARE | {"steps": [[50, 1]], "condition": {"baseline": 1, "win_rate": 0.5}}, "50"),
        (SHARE | {"steps": [[67, 1]]}, "66.67"),
        (SHARE | {"steps": [[1, 2], [50, 10]]}, None),
        (SHARE | {"lines": [[0, 0], [67, 10]]}, None),
        ({"measure": "rank", "steps": [[1, 10]]}, None),
        ({"measure": "best-baseline", "steps": [[1, 10]]}, None),
    ],
)
def test_a_doubtful_percentage_gets_a_suggestion(part, suggestion):
    doubts = scheme_doubts(Scheme(read_parts([part], int)))
    assert [text.split()[-1] for text in doubts] == ([f"{suggestion}."] if suggestion else [])


@pytest.mark.parametrize(
    ("daily", "cap", "doubts"), [("0.1", "0.3", 2), ("10", "1", 1), ("1.5", "30", 0), ("0", "0", 0)]
)
def test_a_late_penalty_and_its_cap_are_questioned_too(daily, cap, doubts):
    assert len(penalty_doubts(Decimal(daily), Decimal(cap))) == doubts
