"""An in-memory SQLite full-text index of the guide's passages, built once per process."""

from __future__ import annotations

import atexit
import re
import sqlite3
import threading
import tomllib
from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from django.utils.html import escape
from django.utils.safestring import SafeString

from tournament.web.guide.contents import Reader
from tournament.web.guide.document import GuidePage, Section
from tournament.web.guide.loader import pages_by_reader
from tournament.web.guide.search.synonyms import SYNONYMS
from tournament.web.guide.search.tokens import (
    WORD_SEPARATOR,
    flatten_identifiers,
    split_camel_case,
    words,
)

_SCHEMA = """
CREATE VIRTUAL TABLE passages USING fts5(
    subject, passage, names, tokenize = 'porter unicode61');
CREATE VIRTUAL TABLE headings USING fts5(
    location UNINDEXED, heading, tokenize = 'porter unicode61');
CREATE VIRTUAL TABLE synonyms USING fts5(
    synonym_group UNINDEXED, length UNINDEXED, phrase, tokenize = 'porter unicode61');
"""
_OPEN, _CLOSE = "\x02", "\x03"
_SNIPPET_WORDS = 64
_MIN_EXCERPT_WORDS = 30
_CELL_SEPARATOR = " · "
_lock = threading.Lock()


@dataclass(frozen=True)
class Location:
    reader: Reader
    name: str
    text: GuidePage
    section: Section

    @property
    def link(self) -> str:
        """The link to the section in the form used in `docs/`: `page.md#anchor`."""
        return f"{self.name}.md#{self.section.anchor}"

    @property
    def questions(self) -> list[str]:
        """The example questions from `questions.toml` that the section answers."""
        return example_questions().get(self.link, [])


@dataclass(frozen=True)
class Passage:
    """A paragraph, list item, table row or code sample."""

    location: int
    text: str

    @property
    def subject(self) -> str:
        """The first cell of a table row, or "" for any other passage."""
        return self.text.partition(_CELL_SEPARATOR)[0] if _CELL_SEPARATOR in self.text else ""

    @property
    def is_code(self) -> bool:
        """True if the passage is a code sample. No other kind of passage contains line breaks."""
        return "\n" in self.text


@cache
def locations() -> list[Location]:
    """Return every section of the guide. The index refers to them by position."""
    return [
        Location(reader, name, text, section)
        for reader, texts in pages_by_reader().items()
        for name, text in texts
        for section in text.sections
    ]


@cache
def passages() -> list[Passage]:
    """Return every passage of the guide. A passage's ID is its position in this list."""
    return [
        Passage(number, text)
        for number, location in enumerate(locations())
        # A heading without text of its own is described by the headings below it.
        for text in location.section.passages or (_subheadings(location),)
    ]


def find(expression: str, columns: str) -> list[int]:
    """Return the ID of each passage whose `columns` match an FTS5 query."""
    query = f"{{{columns}}}: ({expression})"
    return [row for (row,) in _execute("SELECT rowid FROM passages WHERE passages MATCH ?", query)]


def find_headings(expression: str) -> list[tuple[int, str]]:
    """Return (section number, heading) for each heading that matches an FTS5 query.

    A section's example questions and its tables' first-column identifiers count as headings too.
    """
    return _execute("SELECT location, heading FROM headings WHERE headings MATCH ?", expression)


def unmatched_words(expression: str) -> dict[str, str]:
    """Map each heading that matches an FTS5 query to its text without the matched words."""
    rows = _execute(
        "SELECT heading, highlight(headings, 1, ?, ?) FROM headings WHERE headings MATCH ?",
        *(_OPEN, _CLOSE, expression),
    )
    return {heading: re.sub(f"{_OPEN}.*?{_CLOSE}", " ", marked) for heading, marked in rows}


def first_passage(location: int) -> int:
    return bisect_left(passages(), location, key=lambda passage: passage.location)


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


def excerpt(passage_id: int, expression: str) -> SafeString:
    """Return an HTML excerpt of a passage, highlighting the matches of the FTS5 `expression`.

    A short excerpt continues into the section's next passages, unless it is a table row.
    """
    first, text = passages()[passage_id], _snippet(passage_id, expression)
    for number, passage in enumerate(passages()[passage_id + 1 :], passage_id + 1):
        complete = first.subject or len(text.split()) >= _MIN_EXCERPT_WORDS
        if complete or passage.location != first.location:
            break
        text += " … " if passage.subject else " "
        text += _snippet(number, expression)
    html = str(escape(text.replace(WORD_SEPARATOR, ""))).replace(_CLOSE + _OPEN, "")
    return SafeString(html.replace(_OPEN, "<mark>").replace(_CLOSE, "</mark>"))


@cache
def vocabulary() -> dict[str, str]:
    """Map each indexed word, in lower case, to its most common capitalisation in the guide."""
    texts = [" ".join((one.section.title, *one.section.passages)) for one in locations()]
    texts += [" ".join(group) for group in (*SYNONYMS, *example_questions().values())]
    counts = Counter(word for text in texts for word in words(text))
    return {word.lower(): word for word, _ in reversed(counts.most_common())}


def _snippet(passage_id: int, expression: str) -> str:
    found = _execute(
        "SELECT snippet(passages, 1, ?, ?, ' … ', ?) FROM passages "
        "WHERE passages MATCH ? AND rowid = ?",
        *(_OPEN, _CLOSE, _SNIPPET_WORDS, expression, passage_id),
    )
    if found:
        return str(found[0][0])
    beginning = passages()[passage_id].text.split()
    return " ".join(beginning[:_SNIPPET_WORDS]) + (" …" if beginning[_SNIPPET_WORDS:] else "")


def _execute(statement: str, *parameters: object) -> list[Any]:
    with _lock:  # request threads share one connection
        return _connection().execute(statement, parameters).fetchall()


@cache
def _connection() -> sqlite3.Connection:
    connection = sqlite3.connect(":memory:", check_same_thread=False)
    atexit.register(connection.close)
    connection.executescript(_SCHEMA)
    connection.executemany(
        "INSERT INTO passages (rowid, subject, passage, names) VALUES (?, ?, ?, ?)",
        _passage_rows(),
    )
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


def _heading_rows() -> Iterator[tuple[int, str]]:
    for number, location in enumerate(locations()):
        for heading in (location.section.title, *location.questions):
            yield number, split_camel_case(heading)
    for passage in passages():
        # A table row defines the identifiers in its first cell, up to any "(" or ":", which starts
        # a parameter list or an error message.
        for name in flatten_identifiers(re.split("[(:]", passage.subject)[0]).split():
            yield passage.location, name


def _passage_rows() -> Iterator[tuple[int, str, str, str]]:
    for number, passage in enumerate(passages()):
        if not locations()[passage.location].section.passages:
            continue  # This passage only lists subheadings, and would compete with their sections.
        subject = f"{split_camel_case(passage.subject)} {flatten_identifiers(passage.subject)}"
        yield (
            number,
            subject,
            split_camel_case(" ".join(passage.text.split())),
            flatten_identifiers(passage.text),
        )


def _subheadings(location: Location) -> str:
    return ", ".join(section.title for section in location.text.subsections(location.section))
