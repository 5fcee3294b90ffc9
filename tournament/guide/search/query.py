"""Turn a question into search terms: drop stop words, add synonyms and correct typos."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from difflib import get_close_matches

from tournament.guide.search import index
from tournament.guide.search.words import SEAM, STOP_WORDS, parted, words

MAX_WORDS = 24
"""Enough for a pasted exception message."""
_MAX_PHRASE_WORDS = 3
_MIN_PREFIX_LENGTH = 3
_MIN_CORRECTED_LENGTH = 4
_MIN_SIMILARITY = 0.8


@dataclass(frozen=True)
class Term:
    """One word or phrase of a question, as FTS5 expressions."""

    exact: str
    synonyms: tuple[str, ...] = ()

    @property
    def expression(self) -> str:
        """The expression that matches the term or any of its synonyms."""
        return " OR ".join((self.exact, *self.synonyms))


@dataclass(frozen=True)
class Query:
    """A parsed question."""

    terms: tuple[Term, ...]
    corrections: dict[str, str]
    """Maps each misspelt word to the word that is searched for instead."""
    unknown: tuple[str, ...]
    """The words that the guide does not contain and that could not be corrected."""


def parse(question: str) -> Query:
    """Parse a question. Any text is valid, because FTS5 operators are never passed on."""
    typed = words(question)[:MAX_WORDS]
    missing = [word for word in typed if not _is_known(word)]
    corrections = {word: found for word in missing if (found := _correction(word))}
    unknown = tuple(word for word in missing if word not in corrections and not _is_prefix(word))
    known = [corrections.get(word, word) for word in typed if word not in unknown]
    return Query(tuple(dict.fromkeys(_terms(known))), corrections, unknown)


def _terms(remaining: list[str]) -> Iterator[Term]:
    """Yield the terms in order. A phrase with synonyms, such as "log in", is one term."""
    while remaining:
        for length in range(min(_MAX_PHRASE_WORDS, len(remaining)), 0, -1):
            phrase = _phrase(" ".join(remaining[:length]))
            if synonyms := index.synonyms_of(phrase):
                break
        remaining = remaining[length:]
        if synonyms:
            yield Term(f'"{phrase}"', tuple(f'"{synonym}"' for synonym in synonyms))
        elif phrase and phrase not in STOP_WORDS:
            yield Term(f'"{phrase}"' if index.contains(f'"{phrase}"') else f'"{phrase}" *')


def _phrase(text: str) -> str:
    """Split identifiers in either naming style into lower-case words."""
    return " ".join(parted(text).replace("_", " ").replace(SEAM, " ").lower().split())


def _is_known(word: str) -> bool:
    phrase = _phrase(word)
    if not phrase or phrase in STOP_WORDS or phrase in index.vocabulary():
        return True
    return index.contains(f'"{phrase}"') or bool(index.synonyms_of(phrase))


def _is_prefix(word: str) -> bool:
    return len(word) >= _MIN_PREFIX_LENGTH and index.contains(f'"{_phrase(word)}" *')


def _correction(word: str) -> str:
    """Return the most similar word of the guide, or "" if no word is similar enough."""
    if len(word) < _MIN_CORRECTED_LENGTH or word.isdigit():
        return ""
    vocabulary = index.vocabulary()
    similar = get_close_matches(word.lower(), vocabulary, 1, _MIN_SIMILARITY)
    return vocabulary[similar[0]] if similar else ""
