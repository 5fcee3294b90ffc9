"""An in-memory SQLite full-text index of the guide's passages, built once per process."""

from __future__ import annotations

import sqlite3
import threading
import tomllib
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from django.utils.html import escape
from django.utils.safestring import SafeString

from tournament.guide.contents import Reader
from tournament.guide.search.synonyms import SYNONYMS
from tournament.guide.search.words import SEAM, joined, parted, words
from tournament.guide.shelf import shelves
from tournament.guide.text import Section, Text

_SCHEMA = """
CREATE VIRTUAL TABLE passages USING fts5(
    location UNINDEXED, title, subject, passage, names, tokenize = 'porter unicode61');
CREATE VIRTUAL TABLE headings USING fts5(
    location UNINDEXED, heading, tokenize = 'porter unicode61');
CREATE VIRTUAL TABLE synonyms USING fts5(
    synonym_group UNINDEXED, length UNINDEXED, phrase, tokenize = 'porter unicode61');
"""
_OPEN, _CLOSE = "\x02", "\x03"
_SNIPPET_WORDS = 48
_lock = threading.Lock()


@dataclass(frozen=True)
class Location:
    """A section of the guide, with the page that contains it."""

    reader: Reader
    name: str
    text: Text
    section: Section

    @property
    def link(self) -> str:
        """The section as a link in the docs: `page.md#anchor`."""
        return f"{self.name}.md#{self.section.anchor}"


@cache
def locations() -> list[Location]:
    """Return every section of the guide. The index refers to a section by its position here."""
    return [
        Location(reader, name, text, section)
        for reader, texts in shelves().items()
        for name, text in texts
        for section in text.sections
    ]


def find(expression: str, columns: str) -> list[tuple[int, int]]:
    """Return (location, passage ID) for each passage whose `columns` match an FTS5 query."""
    return _execute(
        "SELECT location, rowid FROM passages WHERE passages MATCH ?",
        f"{{{columns}}}: ({expression})",
    )


def find_headings(expression: str) -> list[tuple[int, str]]:
    """Return (location, heading) for each heading that matches a query.

    The example questions of a section count as its headings.
    """
    return _execute("SELECT location, heading FROM headings WHERE headings MATCH ?", expression)


def first_passage(location: int) -> int:
    """Return the ID of a section's first passage."""
    return _first_passages()[location]


@cache
def example_questions() -> dict[str, list[str]]:
    """Map sections, written as `page.md#anchor`, to questions that they answer."""
    return tomllib.loads(Path(__file__).with_name("questions.toml").read_text(encoding="utf-8"))


def contains(expression: str) -> bool:
    """Return True if any passage or heading matches an FTS5 query."""
    found = _execute("SELECT 1 FROM passages WHERE passages MATCH ? LIMIT 1", expression)
    return bool(found or find_headings(expression))


def synonyms_of(phrase: str) -> list[str]:
    """Return the phrases that share a synonym group with any inflection of `phrase`."""
    groups = _execute(
        "SELECT synonym_group FROM synonyms WHERE synonyms MATCH ? AND length = ?",
        f'"{phrase}"',
        len(phrase.split()),
    )
    return [synonym for (group,) in groups for synonym in SYNONYMS[group]]


def snippet(passage_id: int, expression: str) -> SafeString:
    """Return an excerpt of a passage as HTML, with the matches of an FTS5 query marked."""
    ((excerpt,),) = _execute(
        "SELECT snippet(passages, 3, ?, ?, ' … ', ?) FROM passages "
        "WHERE passages MATCH ? AND rowid = ?",
        *(_OPEN, _CLOSE, _SNIPPET_WORDS, expression, passage_id),
    ) or _execute("SELECT passage FROM passages WHERE rowid = ?", passage_id)
    html = str(escape(excerpt.replace(SEAM, ""))).replace(_CLOSE + _OPEN, "")
    return SafeString(html.replace(_OPEN, "<mark>").replace(_CLOSE, "</mark>"))


@cache
def vocabulary() -> dict[str, str]:
    """Map each word of the index, in lower case, to its usual spelling."""
    texts = [" ".join((one.section.title, *one.section.passages)) for one in locations()]
    texts += [" ".join(group) for group in (*SYNONYMS, *example_questions().values())]
    counts = Counter(word for text in texts for word in words(text))
    return {word.lower(): word for word, _ in reversed(counts.most_common())}


def _execute(statement: str, *parameters: object) -> list[Any]:
    with _lock:  # request threads share one connection
        return _connection().execute(statement, parameters).fetchall()


@cache
def _connection() -> sqlite3.Connection:
    connection = sqlite3.connect(":memory:", check_same_thread=False)
    connection.executescript(_SCHEMA)
    connection.executemany("INSERT INTO passages VALUES (?, ?, ?, ?, ?)", _passage_rows())
    connection.executemany("INSERT INTO headings VALUES (?, ?)", _heading_rows())
    connection.executemany(
        "INSERT INTO synonyms VALUES (?, ?, ?)",
        [
            (number, len(phrase.split()), phrase)
            for number, group in enumerate(SYNONYMS)
            for phrase in group
        ],
    )
    connection.commit()
    return connection


@cache
def _first_passages() -> dict[int, int]:
    return dict(_execute("SELECT location, MIN(rowid) FROM passages GROUP BY location"))


def _heading_rows() -> Iterator[tuple[int, str]]:
    for number, location in enumerate(locations()):
        for heading in (location.section.title, *example_questions().get(location.link, ())):
            yield number, parted(heading)


def _passage_rows() -> Iterator[tuple[int, str, str, str, str]]:
    for number, location in enumerate(locations()):
        # A heading without text of its own is described by the headings below it.
        for passage in location.section.passages or (_subheadings(location),):
            # The subject of a table row is its first cell.
            subject = passage.partition(" · ")[0] if " · " in passage else ""
            text = parted(" ".join(passage.split()))
            subject = f"{parted(subject)} {joined(subject)}"
            yield number, location.text.title, subject, text, joined(passage)


def _subheadings(location: Location) -> str:
    return ", ".join(section.title for section in location.text.subsections(location.section))
