"""Searching and sorting names without regard to case and accents, on every database."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence
from functools import lru_cache
from typing import Any

from django.db.models import CharField, Func, QuerySet

_MAX_WORDS = 5
# The marks that writers leave out. In Japanese or Thai, for example, a mark makes another name.
_ACCENTS = re.compile("[\u0300-\u036f\u0591-\u05bd\u05bf-\u05c7\u064b-\u065f\u0670]")
_LETTERS = {
    "ð": "d",
    "þ": "th",
    "ŋ": "n",
    "ə": "e",
    **dict.fromkeys("\u2018\u2019\u02bb\u02bc", "'"),
    # Persian and Arabic keyboards have different characters for the letters kaf, yeh and heh.
    "\u06a9": "\u0643",
    **dict.fromkeys("\u06cc\u0649", "\u064a"),
    **dict.fromkeys("\u06d5\u0629", "\u0647"),
    "\N{ARABIC TATWEEL}": "",
}
# Unicode does not decompose letters such as ł, ø and æ, but their names say what they are made of.
_LATIN = re.compile(r"LATIN SMALL \w+ (?:OPEN |DOTLESS |BARRED )?(\w\w?)(?: WITH .*| BAR)?")


def fold(text: str) -> str:
    """Return `text` in lower case and without accents, so that "Łukasz" becomes "lukasz"."""
    if text.isascii():
        return text.lower()
    return "".join(map(_plain, _ACCENTS.sub("", unicodedata.normalize("NFKD", text).casefold())))


@lru_cache(maxsize=4096)
def _plain(letter: str) -> str:
    found = _LATIN.fullmatch(unicodedata.name(letter, ""))
    return found[1].lower() if found else _LETTERS.get(letter, letter)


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
    """Register `fold` as an SQL function on SQLite. Handles the `connection_created` signal."""
    if connection.vendor == "sqlite":
        connection.connection.create_function(
            Folded.function, 1, lambda text: text and fold(text), deterministic=True
        )
