"""Searching and sorting names without regard to case and accents, on every database."""

from __future__ import annotations

import unicodedata
from collections.abc import Sequence
from typing import Any

from django.db.models import CharField, Func, QuerySet

_MAX_WORDS = 5
# Unicode does not decompose these letters.
_LETTERS = str.maketrans(
    {"ł": "l", "ø": "o", "đ": "d", "ð": "d", "ħ": "h", "þ": "th", "æ": "ae", "œ": "oe"}
    | {"\N{LATIN SMALL LETTER DOTLESS I}": "i", "\N{RIGHT SINGLE QUOTATION MARK}": "'"}
)


def fold(text: str) -> str:
    """Return `text` in lower case and without accents, so that "Łukasz" becomes "lukasz"."""
    if text.isascii():
        return text.lower()
    decomposed = unicodedata.normalize("NFKD", text.casefold())
    return "".join(one for one in decomposed if not unicodedata.combining(one)).translate(_LETTERS)


def search(rows: QuerySet[Any], fields: Sequence[str], text: str) -> list[int]:
    """Return the primary keys of the rows that have every word of `text` in one of the `fields`.

    This reads the fields of all rows, because the databases disagree on what `LIKE` ignores.
    """
    words = fold(text).split()[:_MAX_WORDS]
    found = []
    for pk, *values in rows.order_by().values_list("pk", *fields):
        folded = fold("\n".join(filter(None, values)))
        if all(word in folded for word in words):
            found.append(pk)
    return found


class Folded(Func):
    """A text column as a sort key that ignores case and accents."""

    function, arity, output_field = "pacman_fold", 1, CharField()

    def as_mysql(self, compiler: Any, connection: Any, **context: Any) -> Any:
        template = "CONVERT(%(expressions)s USING utf8mb4) COLLATE utf8mb4_unicode_520_ci"
        return self.as_sql(compiler, connection, template=template, **context)


def add_sqlite_function(connection: Any, **_: Any) -> None:
    """The handler of Django's `connection_created` signal."""
    if connection.vendor == "sqlite":
        connection.connection.create_function(
            Folded.function, 1, lambda text: text and fold(text), deterministic=True
        )
