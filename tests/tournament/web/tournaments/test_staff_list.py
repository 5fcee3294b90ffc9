"""Tests for the rows of the staff's list of tournaments."""

from datetime import UTC, datetime

import pytest
from django.utils import timezone

from tournament.domain.tournaments.models import Tournament
from tournament.web.tournaments.staff_list import StaffListRow

NOON = datetime(2026, 1, 5, 12, tzinfo=UTC)


@pytest.mark.parametrize(
    ("fields", "when"),
    [
        ({"started_at": NOON}, "5 Jan 2026, 13:00 CET"),
        ({"starts_itself": True, "submissions_close_at": NOON}, "5 Jan 2026, 13:00 CET"),
        ({"submissions_close_at": NOON}, "When you start it"),
        ({"state": "cancelled"}, ""),
    ],
)
def test_the_start_is_given_in_local_time(fields, when):
    with timezone.override("Europe/Berlin"):
        assert StaffListRow(Tournament(**fields), []).when == when


def test_the_results_of_a_finished_tournament_are_public():
    assert StaffListRow(Tournament(finished_at=NOON), []).results == "public"
