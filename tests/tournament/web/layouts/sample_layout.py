"""A small layout for tests, and a helper that adds it to the course."""

from __future__ import annotations

from pacman_engine.layout import Layout
from tournament.domain.courses.models import FIRST
from tournament.domain.layouts.services import add_layout

YARD = """\
%%%%%%%%%%
%3 .  . 4%
%  .  .  %
%1 .  . 2%
%%%%%%%%%%"""


def make_layout(name="Old yard", text=YARD):
    return add_layout(name=name, layout=Layout.parse(text), actor=None, course=FIRST)
