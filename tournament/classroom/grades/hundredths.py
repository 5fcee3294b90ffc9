"""Reading thousands of grades quickly.

Django converts each decimal number from SQLite separately, which takes longer than the query. A
course has few different grades, so it is faster to read whole hundredths and convert each once.
"""

from __future__ import annotations

from decimal import Decimal
from functools import lru_cache

from django.db.models import Expression, Field, Func


def hundredths(name: str | Expression) -> Func:
    """Return an SQL expression for a decimal field times 100, as an integer or NULL."""
    # A plain `Field` has no converter that would run for each row.
    template = "CAST(ROUND(%(expressions)s * 100) AS SIGNED INTEGER)"  # SQLite and MySQL
    return Func(name, template=template, output_field=Field())


@lru_cache(maxsize=16_384)
def from_hundredths(number: int) -> Decimal:
    return Decimal(number).scaleb(-2)
