"""Tests for the teams that a knockout admits. The results are stored, not played."""

from datetime import date, time

import pytest

from tests.tournament import factories
from tournament.domain.tournaments.entrants import NotPlayingReason
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.planning.seeding import seed_teams


@pytest.mark.parametrize("state", ["withdrawn", "disqualified"])
def test_a_removal_from_the_seeding_run_alone_bars_a_team_only_if_places_are_limited(course, state):
    league = course.series.create(name="League", at=time(12))
    run = factories.make_tournament(state="finished", series=league, night=date(2026, 10, 1))
    removed, *others = teams = factories.make_teams(3)
    factories.finish_jobs([(job, "first", None, None) for job in factories.enter_teams(run, teams)])
    run.entries.filter(team=removed).update(state=state)
    unlimited, limited = (
        seed_teams(Tournament(course=course, seeded_from=run.slug, top=top, secret="s"), teams)
        for top in (None, 3)
    )
    assert (set(unlimited.seeds[:2]), unlimited.seeds[2:]) == (set(others), [removed])
    assert limited.left_out == {removed: NotPlayingReason.REMOVED}
