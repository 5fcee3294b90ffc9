"""Tests for the tournaments and buttons on a layout's card."""

from types import SimpleNamespace as Stub

import pytest

from tournament.web.layouts.layout_card import LayoutCard


@pytest.mark.parametrize(("total", "named", "more"), [(0, 0, 0), (5, 5, 0), (7, 5, 2)])
def test_only_the_first_tournaments_are_named(total, named, more):
    card = LayoutCard(Stub(), tournaments=tuple(range(total)))
    assert (len(card.named_tournaments), card.more_tournaments) == (named, more)


@pytest.mark.parametrize(
    ("may_manage", "retired", "tournaments", "buttons"),
    [
        (True, False, (), (False, False, True)),
        (True, False, ("cup",), (False, True, False)),
        (True, True, ("cup",), (True, False, False)),
        (True, True, (), (True, False, True)),
        (False, True, (), (False, False, False)),
    ],
)
def test_the_buttons_depend_on_the_layouts_use(may_manage, retired, tournaments, buttons):
    card = LayoutCard(Stub(), Stub(retired=retired), tournaments, may_manage)
    assert (card.may_restore, card.may_retire, card.may_delete) == buttons
