"""The dashboard's next deadline and last tournament."""

from tournament.domain.tournaments.models import Tournament
from tournament.web.dashboard.schedule_card import LastTournament, NextDeadline


def test_a_deadline_for_some_teams_says_so():
    notes = NextDeadline(Tournament(starts_itself=False, all_ready=False)).notes
    assert notes == "manual start · selected teams only"


def test_a_run_is_released_with_its_series():
    assert LastTournament(Tournament(slug="week-1", series_id=7)).release_url.endswith(
        "/7/release/"
    )
