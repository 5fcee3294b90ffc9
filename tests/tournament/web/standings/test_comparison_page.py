"""Tests for the wording of the comparison of two teams."""

import pytest

from tournament.domain.agents.models import Agent, Team
from tournament.domain.tournaments.models import Entry, Job
from tournament.results.ratings.models import TeamRating
from tournament.results.ratings.selectors import TeamComparison
from tournament.results.standings.points import Tally
from tournament.web.standings.comparison_page import ComparisonPage

OWLS, BATS = Team(pk=1, name="Owls"), Team(pk=2, name="Bats")


def compared(lead, matches=30, jobs=()):
    one = TeamRating(team=OWLS, mean=lead, error=0.1, link=0, matches=matches)
    other = TeamRating(team=BATS, mean=0, error=0.1, link=0, matches=30)
    return ComparisonPage(TeamComparison(one, other, Tally(), list(jobs)), [])


@pytest.mark.parametrize(
    ("page", "headline", "explanation"),
    [
        (compared(0), "The two teams are level", "The teams are so close"),
        (compared(3), "chance that Owls is stronger", "The difference is too large"),
        (compared(3, matches=0), "No estimate yet", "The teams can be compared once"),
    ],
)
def test_the_estimate_depends_on_the_lead(page, headline, explanation):
    assert headline in page.headline
    assert page.explanation.startswith(explanation)


def test_recent_pairings_name_the_stronger_team_first():
    owls, bats = (Entry(team=team, agent=Agent(team=team, version=1)) for team in (OWLS, BATS))
    jobs = [
        Job(first=owls, second=bats, first_wins=2, second_wins=1),
        Job(first=bats, second=owls, first_wins=1, second_wins=2),
    ]
    shown = [(one.score, one.submissions) for one in compared(1, jobs=jobs).recent_pairings]
    assert shown == [("2\N{EN DASH}1", "Owls v1 vs Bats v1")] * 2
