"""Counting rows inside another query, so that several counts take one round trip."""

from __future__ import annotations

from typing import Any

from django.db.models import Func, IntegerField, QuerySet, Subquery


def count_of(rows: QuerySet[Any]) -> Subquery:
    """Return the number of rows as an expression. Django's `Count` would group them."""
    return Subquery(rows.order_by().values(total=Func("pk", function="COUNT")), IntegerField())
