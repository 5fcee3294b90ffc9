"""Tests for the geometry of the rating bars and the rating history plot, and for tier names."""

import pytest
from django.template.loader import render_to_string

from tournament.domain.agents.models import Agent, Team
from tournament.results.ratings.models import TeamRating, VersionRating
from tournament.results.ratings.rank_ranges import tier_name
from tournament.web.standings.rating_plots import Axis, Change, history


def team(mean, matches=9):
    return TeamRating(team=Team(name=f"At {mean}"), mean=mean, error=0.2, link=0, matches=matches)


def version(mean, first, last, faults=0):
    return VersionRating(
        agent=Agent(version=1), mean=mean, error=0.2, link=0, first=first, last=last, faults=faults
    )


def test_an_extreme_outlier_does_not_squash_the_other_bars():
    field = [team(1), team(0), team(-1), team(-12)]
    *others, crasher = map(Axis.without_outliers(field).interval, field)
    assert all(bar.length > 20 for bar in others)
    assert crasher == (0, 0, 0)


def test_labels_in_a_long_history_are_spaced_out_and_name_the_latest_submission():
    plot = history([version(0, n, n) for n in range(12)], [])
    assert [point.show_label for point in plot.points] == [False, True] * 6


def test_only_several_ratings_are_drawn_as_a_chart():
    plots = (history([version(0, n, n) for n in range(count)], []) for count in (1, 2))
    cards = [render_to_string("ratings/_history.html", {"history": plot}) for plot in plots]
    assert ["<figure" in card for card in cards] == [False, True]


def test_the_history_orders_points_by_rating_and_time():
    versions = [version(-1, 0, 37), version(1, 38, 38), version(1.1, 39, 39)]
    plot = history(versions, [team(0), team(0.01), team(2)])
    first, before, latest = plot.points
    assert 0 < first.x < before.x < latest.x < 100
    assert 0 < latest.y.end < latest.y.middle < first.y.middle < first.y.start < 100
    assert [name for _, name in plot.baselines] == ["At 2", "At 0.01"]
    assert [change.is_sure for change in plot.changes] == [False, True, False]


@pytest.mark.parametrize(
    ("points", "is_sure", "css_class", "comparison"),
    [
        (90, True, "tone-good", "98% chance that it is stronger than v1"),
        (-90, True, "tone-bad", "98% chance that it is weaker than v1"),
        (5, False, "", "98% chance that it is stronger than v1 (statistically tied)"),
        (0, False, "", "same rating as v1"),
    ],
)
def test_only_a_sure_change_has_a_colour(points, is_sure, css_class, comparison):
    change = Change(version(0, 1, 1), version(0, 0, 0), points, 98, is_sure)
    assert (change.css_class, change.comparison) == (css_class, comparison)


@pytest.mark.parametrize(
    ("before", "after", "note"),
    [
        (0, 0, ""),
        (3, 1, "1 forfeit."),
        (0, 2, "2 forfeits."),
        (3, 0, "Unlike the previous submission, this one has no forfeits."),
    ],
)
def test_a_change_mentions_forfeits(before, after, note):
    assert Change(version(0, 1, 1, after), version(0, 0, 0, before)).forfeits_note == note


def test_tier_names_continue_after_z():
    assert [*map(tier_name, (0, 1, 26, 27))] == ["", "A", "Z", "AA"]
