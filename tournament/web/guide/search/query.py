"""Turn a question into search terms: drop stop words, add synonyms and correct typos."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from difflib import get_close_matches

from tournament.web.guide.search import index
from tournament.web.guide.search.tokens import (
    STOP_WORDS,
    WORD_SEPARATOR,
    flatten_identifiers,
    split_camel_case,
    words,
)

MAX_WORDS = 24
"""The maximum number of words read from a question. This is enough for a pasted
exception message.
"""
_MAX_PHRASE_WORDS = 3
_MIN_PREFIX_LENGTH = 3
_MIN_CORRECTED_LENGTH = 4
_MIN_PART_LENGTH = 4
_MIN_SIMILARITY = 0.8


@dataclass(frozen=True)
class Term:
    """One word or phrase of a question, as FTS5 expressions."""

    phrase: str
    synonyms: tuple[str, ...] = ()
    identifier: str = ""
    """The word in lower case without underscores ("getlegalactions") if it is an
    identifier, or "".
    """

    @property
    def exact(self) -> str:
        """The FTS5 expression that matches the term as it was typed."""
        return f'{self.phrase} OR "{self.identifier}"' if self.identifier else self.phrase

    @property
    def expression(self) -> str:
        """The FTS5 expression that matches the term or any of its synonyms."""
        return " OR ".join((self.exact, *self.synonyms))


@dataclass(frozen=True)
class Query:
    terms: tuple[Term, ...]
    words: tuple[str, ...]
    """The known and the corrected words in their order, including stop words."""
    corrections: dict[str, str]
    """Maps each misspelt word to the word or words that are searched for instead."""
    unknown: tuple[str, ...]
    """The words that the guide does not contain and that could not be corrected."""

    @property
    def phrases(self) -> list[str]:
        """The question's words as the index has them, so `getFood` is "get food"."""
        return list(filter(None, map(_phrase, self.words)))


def parse(question: str) -> Query:
    """Parse a question. Any text is valid, because FTS5 operators are never passed on."""
    typed = [_usual_spelling(word) for word in words(question)[:MAX_WORDS]]
    missing = [word for word in typed if not _is_known(word)]
    corrections = {word: found for word in missing if (found := _correction(word) or _split(word))}
    unknown = tuple(word for word in missing if word not in corrections and not _is_prefix(word))
    known = words(" ".join(corrections.get(word, word) for word in typed if word not in unknown))
    return Query(tuple(dict.fromkeys(_terms(known))), tuple(known), corrections, unknown)


def _terms(remaining: list[str]) -> Iterator[Term]:
    """Yield the terms in order. A phrase with synonyms, such as "log in", is one term."""
    while remaining:
        for length in range(min(_MAX_PHRASE_WORDS, len(remaining)), 0, -1):
            phrase = _phrase(" ".join(remaining[:length]))
            if synonyms := index.synonyms_of(phrase):
                break
        identifier = flatten_identifiers(remaining[0]) if length == 1 else ""
        remaining = remaining[length:]
        if synonyms:
            yield Term(f'"{phrase}"', tuple(f'"{synonym}"' for synonym in synonyms), identifier)
        elif phrase and phrase not in STOP_WORDS:
            whole_word = index.contains(f'"{phrase}"')
            yield Term(f'"{phrase}"' if whole_word else f'"{phrase}" *', (), identifier)


def _phrase(text: str) -> str:
    """Convert text to lower-case words, splitting camelCase and snake_case identifiers."""
    return " ".join(
        split_camel_case(text).replace("_", " ").replace(WORD_SEPARATOR, " ").lower().split()
    )


def _usual_spelling(word: str) -> str:
    """Restore the capitals of a word such as "ipad" if the index has it only as "iPad"."""
    return word if _is_known(word) else index.vocabulary().get(word.lower(), word)


def _is_known(word: str) -> bool:
    phrase = _phrase(word)
    if not phrase or phrase in STOP_WORDS:
        return True
    return index.contains(f'"{phrase}"') or bool(index.synonyms_of(phrase))


def _is_prefix(word: str) -> bool:
    return len(word) >= _MIN_PREFIX_LENGTH and index.contains(f'"{_phrase(word)}" *')


def _correction(word: str) -> str:
    """Return the most similar word of the guide, or "" if no word is similar enough."""
    if len(word) < _MIN_CORRECTED_LENGTH or word.isdigit():
        return ""
    vocabulary = index.vocabulary()
    # A typo rarely changes the first letter or alters the length by much, but a different word
    # often does.
    word, slack = word.lower(), 1 + len(word) // 12
    candidates = [
        known
        for known in vocabulary
        if known[0] == word[0] and abs(len(known) - len(word)) <= slack
    ]
    similar = get_close_matches(word, candidates, 1, _MIN_SIMILARITY)
    return vocabulary[similar[0]] if similar else ""


def _split(word: str) -> str:
    """Split "filename" into "file name" if both words are in the index, or else return ""."""
    cuts = range(_MIN_PART_LENGTH, len(word) - _MIN_PART_LENGTH + 1)
    candidates = ([word[:cut].lower(), word[cut:].lower()] for cut in cuts)
    known = index.vocabulary().keys()
    return next((" ".join(parts) for parts in candidates if known >= set(parts)), "")
