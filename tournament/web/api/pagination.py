"""Pagination of the API's lists, with the query parameters `limit` and `offset`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any, Generic, TypeVar

from django.conf import settings
from django.db.models import QuerySet
from django.http import HttpRequest
from ninja import Field, Schema

DEFAULT_LIMIT, MAX_LIMIT, MAX_OFFSET = 50, 200, 10**9
Item = TypeVar("Item")


class PageQuery(Schema):
    """The query parameters of every list. Subclass it to add filters."""

    limit: int = Field(DEFAULT_LIMIT, ge=1, le=MAX_LIMIT, description="The most items to return.")
    offset: int = Field(0, ge=0, le=MAX_OFFSET, description="The number of items to skip.")


class Page(Schema, Generic[Item]):
    """One page of a list."""

    count: int = Field(description="The number of items in the whole list.")
    next: str | None = Field(description="The URL of the next page, or null on the last page.")
    items: list[Item]


def paginate(
    request: HttpRequest,
    query: PageQuery,
    rows: QuerySet[Any] | Sequence[Any],
    convert: Callable[[list[Any]], Iterable[Any]] = list,
) -> dict[str, Any]:
    """Return the content of a `Page` of `rows`, which must have a stable order.

    `convert` receives all rows of the page at once, so that it can load related data in bulk.
    """
    count = rows.count() if isinstance(rows, QuerySet) else len(rows)
    end = query.offset + query.limit
    parameters = request.GET.copy()
    parameters["offset"] = str(end)
    next_url = f"{settings.SITE_URL}{request.path_info}?{parameters.urlencode()}"
    items = list(convert(list(rows[query.offset : end])))
    return {"count": count, "next": next_url if end < count else None, "items": items}
