"""Tests for the translation of posts from the forms of earlier releases."""

import pytest
from django.http import QueryDict

from tournament.web.common import earlier_posts

LIMITS = {"practice_matches", "comparisons", "comparison_matches"}


@pytest.mark.parametrize(
    ("post", "access", "kept"),
    [
        ("anyone_joins=on", "members", {"is_private", "hides_names", *LIMITS}),
        ("access=open&hides_names=on", "open", LIMITS),
        ("complete=1&comparisons=2", "roster_public", LIMITS - {"comparisons"}),
    ],
)
def test_a_course_keeps_the_settings_that_the_form_lacked(post, access, kept):
    stored = {"is_private": True, "hides_names": False} | dict.fromkeys(LIMITS, 20)
    fields = ["students_choose_teams", "hides_names", *LIMITS]
    data, found = earlier_posts.course_settings(QueryDict(post), stored, fields)
    assert (data["access"], found) == (access, kept)
    assert all(data[name] == stored[name] for name in kept)


@pytest.mark.parametrize(("holder", "field"), [("p12", "student"), ("t12", "team")])
def test_an_accommodation_becomes_extra_time_for_every_deadline(holder, field):
    post = QueryDict(f"accommodation-holder={holder}&accommodation-hours=5")
    added = {field: "12", "tournament": "all", "hours": "5", "reason": ""}
    assert earlier_posts.extra_time(post, "all").dict() == post.dict() | added


@pytest.mark.parametrize(
    ("post", "is_kept"),
    [
        ("results=hidden", True),
        ("results=frozen", True),
        ("results=public", False),
        ("results=hidden&publish_weekday=", False),
        ("results=hidden&release=manual", False),
    ],
)
def test_a_series_keeps_its_weekly_release_while_it_withholds_results(post, is_kept):
    values = {"name": "League", "publish_weekday": None, "publish_time": None}
    saved = earlier_posts.series_settings(QueryDict(post), values)
    assert saved == ({"name": "League"} if is_kept else values)


def test_a_grading_keeps_the_settings_that_the_form_lacked():
    stored = {"source": "series-1", "is_shown_to_students": True}
    assert earlier_posts.grading_settings({}, stored) == stored
    assert earlier_posts.grading_settings({"source": ""}, stored) == {"is_shown_to_students": True}
    assert earlier_posts.grading_settings({"seen": ""}, stored) == {}
