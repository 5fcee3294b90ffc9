"""The text of a row of extra time."""

from datetime import UTC, datetime

import pytest
from django.utils import timezone

from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import (
    Accommodation,
    Extension,
    PlannedExtension,
    Tournament,
)
from tournament.web.extensions.rows import ExtraTimeRow

END = datetime(2030, 1, 7, 12, tzinfo=UTC)
UNTIL = "Until Mon 7 Jan, 13:00 CET"


@pytest.mark.parametrize(
    ("source", "until", "duration", "tags"),
    [
        (Accommodation(hours=1), None, "1 hour more", []),
        (
            PlannedExtension(hours=2, is_penalised=True),
            END,
            f"{UNTIL} (2 hours more)",
            ["Late penalty"],
        ),
        (
            Extension(tournament=Tournament(), hours=2, accommodated_until=END),
            END,
            UNTIL,
            ["Counts for all teams", "For every deadline"],
        ),
    ],
)
def test_a_row_states_its_length_in_the_current_time_zone(source, until, duration, tags):
    row = ExtraTimeRow(Team(), "Cup", "", source, until)
    with timezone.override("Europe/Berlin"):
        assert (row.duration, [tag.label for tag in row.tags]) == (duration, tags)
