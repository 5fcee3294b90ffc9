"""Tests for the rows of the *Pairings* tab."""

import pytest

from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Entry, Job
from tournament.web.tournaments.pairing_rows import PairingRow


@pytest.mark.parametrize(
    ("fields", "note"),
    [
        ({}, ""),
        ({"annulled": "Wrong layout"}, "does not count"),
        ({"one_sided": True}, "counts only for Owls"),
        ({"first_replaced_id": 1}, "counts only for Bats"),
        ({"one_sided": True, "first_replaced_id": 1}, "does not count"),
    ],
)
def test_a_row_says_for_whom_the_result_counts(fields, note):
    job = Job(first=Entry(team=Team(name="Owls")), second=Entry(team=Team(name="Bats")), **fields)
    assert PairingRow(job, None).counting_note == note
