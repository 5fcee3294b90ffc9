"""Tests for the geometry of the rating bars and the rating history plot, and for tier names."""

from tournament.domain.agents.models import Team
from tournament.results.ratings.models import TeamRating, VersionRating
from tournament.results.ratings.rank_ranges import tier_name
from tournament.web.standings.rating_plots import Axis, history


def team(mean, matches=9):
    return TeamRating(team=Team(name=f"At {mean}"), mean=mean, error=0.2, link=0, matches=matches)


def version(mean, first, last):
    return VersionRating(mean=mean, error=0.2, link=0, first=first, last=last)


def test_an_extreme_outlier_does_not_squash_the_other_bars():
    field = [team(1), team(0), team(-1), team(-12)]
    *others, crasher = map(Axis.without_outliers(field).interval, field)
    assert all(bar.length > 20 for bar in others)
    assert crasher == (0, 0, 0)


def test_the_history_orders_boxes_by_rating_and_time_without_label_overlap():
    versions = [version(-1, 0, 37), version(1, 38, 38), version(1.1, 39, 39)]
    plot = history(versions, [team(0), team(0.01), team(2)])
    latest, before, first = plot.boxes
    assert (first.x.start, first.x.end, latest.x.end) == (0, before.x.start, 100)
    assert 0 < latest.y.end < latest.y.middle < first.y.middle < first.y.start < 100
    assert [box.show_label for box in plot.boxes] == [True, False, True]
    assert [name for _, name in plot.baselines] == ["At 2", "At 0.01"]
    assert [change.is_sure for change in plot.changes] == [False, True, False]


def test_tier_names_continue_after_z():
    assert [*map(tier_name, (0, 1, 26, 27))] == ["", "A", "Z", "AA"]
