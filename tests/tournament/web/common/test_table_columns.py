"""Tests for the two ways of giving a table its columns."""

from tournament.web.common.table_columns import Column, as_columns


def test_text_and_objects_give_the_same_columns():
    columns = [Column("Team"), Column("Points", "num"), Column("Actions", "-")]
    assert as_columns("Team|Points:num|Actions:-") == as_columns(columns) == columns
