"""Tests that JSON fields behave in the same way on every database."""

from __future__ import annotations

import json
from typing import Any

import pytest

from tests.tournament.factories import make_tournament
from tournament.domain.tournaments.models import Tournament

pytestmark = [pytest.mark.database, pytest.mark.django_db]


@pytest.mark.parametrize(
    "value",
    [
        pytest.param({"second": 1, "z": 2, "first": 3}, id="key order"),
        pytest.param([number / 7 for number in range(1000)], id="floats"),
        pytest.param([2**64 + 1], id="large integer"),
        pytest.param(["\U0001f600", "\0"], id="unusual characters"),
    ],
)
def test_a_value_is_read_back_exactly(value: Any) -> None:
    make_tournament(limits=value)
    assert json.dumps(Tournament.objects.get().limits) == json.dumps(value)


def test_rows_with_large_values_can_be_sorted() -> None:
    for name in ("b", "a"):
        make_tournament(name, limits=["x" * 100] * 10_000)
    assert [one.name for one in Tournament.objects.order_by("name")] == ["a", "b"]


@pytest.mark.parametrize(
    ("lookup", "value", "expected"),
    [
        ("limits", {}, "empty"),
        ("limits", {"moves": 3}, "limited"),
        ("limits__moves", 3, "limited"),
        ("limits__has_key", "moves", "limited"),
    ],
)
def test_rows_can_be_filtered_by_a_value(lookup: str, value: Any, expected: str) -> None:
    make_tournament("empty", limits={})
    make_tournament("limited", limits={"moves": 3})
    assert Tournament.objects.get(**{lookup: value}).name == expected
