"""The decisions behind the frame and the components that every page uses."""

import pytest
from django.contrib import messages
from django.contrib.messages import Message
from django.http import HttpRequest

from tournament.web.common.context_processors import Frame
from tournament.web.common.excerpt import Excerpt
from tournament.web.common.templatetags.components import (
    STATE_STYLES,
    page_url,
    state_style,
    toast_style,
)


@pytest.mark.parametrize(("unread", "label"), [(1, "1"), (9, "9"), (10, "9+")])
def test_the_bell_counts_up_to_nine(unread, label):
    frame = Frame(HttpRequest())
    frame.unread = unread
    assert frame.unread_label == label


@pytest.mark.parametrize(
    ("items", "shown", "omitted"), [("", "", 0), ("ab", "ab", 0), ("abcde", "ab", 3)]
)
def test_an_excerpt_counts_what_it_leaves_out(items, shown, omitted):
    excerpt = Excerpt(items, 2)
    assert ("".join(excerpt), len(excerpt), excerpt.omitted) == (shown, len(shown), omitted)


def test_a_page_link_keeps_the_query_and_the_anchor():
    assert page_url(2, "", "", "") == "?page=2"
    assert page_url(2, "kept", "q=a", "list") == "?kept=2&q=a#list"


def test_only_live_states_pulse_and_an_unknown_state_names_itself():
    assert all((style.tone == "live") == (not style.icon) for style in STATE_STYLES.values())
    assert state_style("new").word == "new"


@pytest.mark.parametrize(
    ("level", "tone"),
    [(messages.ERROR, "bad"), (messages.WARNING, "warn"), (messages.INFO, "good")],
)
def test_a_toast_has_the_colour_of_its_level(level, tone):
    assert toast_style(Message(level, "")).tone == tone
