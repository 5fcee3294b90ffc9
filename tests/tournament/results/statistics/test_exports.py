"""Tests that each side's figures are in the export, the API and the guide."""

import json

import pytest

from pacman_engine.match.analysis.figures import FIGURES
from tests.live_site import ROOT
from tests.pacman_engine.match.analysis.independent_count import count_side
from tests.tournament.factories import make_teams
from tests.tournament.results.statistics.recorded import (
    recorded_tournament,
    replay_of,
    run_recounts,
)
from tournament.domain.tournaments.models import Match


@pytest.mark.django_db
def test_the_export_and_the_api_have_the_figures_once_they_are_counted(anonymous, course):
    url = f"{recorded_tournament(make_teams(2)).get_absolute_url()}matches.json"

    def exported():
        rows = json.loads(anonymous.get(url).getvalue())["matches"]
        items = anonymous.get(f"/api/v1/courses/{course.slug}/matches").json()["items"]
        return zip(Match.objects.all(), rows, items, strict=True)

    for _, row, item in exported():
        assert (row["red_kills"], row["first_move"], item["red"]["figures"]) == (None, None, None)
    run_recounts()
    for match, row, item in exported():
        replay = replay_of(match)
        assert row["first_move"] == item["first_move"] == ("red", "blue")[replay["starter"]]
        for side in ("red", "blue"):
            expected = {key: count_side(replay, side)[0][key] for key in FIGURES}
            assert {key: row[f"{side}_{key}"] for key in FIGURES} == expected
            assert item[side]["figures"] == expected
            assert row[f"counts_for_{side}"] is item[side]["counts"] is True


def test_the_guide_lists_every_figure():
    guide = (ROOT / "docs" / "statistics.md").read_text("utf-8")
    assert [key for key in FIGURES if f"| `{key}` |" not in guide] == []
