"""Tests for number fields that accept either a decimal point or a decimal comma."""

from decimal import Decimal

import pytest
from django.core.exceptions import ValidationError

from tournament.web.common.number_fields import DecimalField, FloatField, IntegerField

POINTS = DecimalField(min_value=0, max_value=5000, decimal_places=2)
SECONDS = FloatField(min_value=0.01, max_value=5000)
MOVES = IntegerField(min_value=1, max_value=5000)


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("12,5", "12.5"),
        (" 12.5 ", "12.5"),
        ("0,5", "0.5"),
        (",5", "0.5"),
        ("0,500", "0.5"),
        ("25.000", "25"),
        ("100", "100"),
        ("1,000.50", "1000.5"),
        ("1.000,50", "1000.5"),
        ("1\u202f000,5", "1000.5"),
    ],
)
def test_either_decimal_separator_is_accepted(typed, meant):
    assert POINTS.clean(typed) == Decimal(meant)
    assert SECONDS.clean(typed) == float(meant)


@pytest.mark.parametrize("typed", ["1,000", "1.000", "12,500", "1,2,3", "1 2", "-1,5", "nan", ""])
@pytest.mark.parametrize("field", [POINTS, SECONDS])
def test_an_ambiguous_or_invalid_number_is_rejected(field, typed):
    with pytest.raises(ValidationError):
        field.clean(typed)


def test_a_stored_value_with_three_decimals_can_be_saved_again():
    assert SECONDS.clean("1.125") == 1.125


def test_a_whole_number_may_have_a_thousands_separator_but_no_fraction():
    assert [MOVES.clean(typed) for typed in ("1,200", "1.200", "1200,0", 1200)] == [1200] * 4
    with pytest.raises(ValidationError):
        MOVES.clean("2,5")


@pytest.mark.parametrize("field", [POINTS, SECONDS, MOVES])
def test_number_fields_use_a_text_input(field):
    assert field.widget.input_type == "text"
