"""The comparison of people's names, however they were typed.

Case, accents, punctuation, spaces and the order of words make no difference. A name is only a hint,
so the caller decides whether a match needs a question.
"""

from __future__ import annotations

import re
import unicodedata
from collections import defaultdict
from collections.abc import Iterable, Iterator
from enum import IntEnum
from functools import cached_property
from itertools import islice, product
from typing import Generic, TypeVar

from tournament.core.database.folding import fold

T = TypeVar("T")

# Müller is typed as Muller or as Mueller, but those two are different names.
_SECOND_SPELLING = str.maketrans(
    {"ä": "ae", "ö": "oe", "ü": "ue", "ø": "oe", "å": "aa", "đ": "dj", "ə": "a"}
)
# These keep the work small for a cell that has a sentence instead of a name.
_MAX_SPELLINGS, _MAX_ROTATIONS = 16, 8


class Likeness(IntEnum):
    """How the name that is searched for compares with a person's, in ascending order."""

    NONE = 0
    ONE_WORD = 1  # they share a word, but each has another
    MORE_WORDS = 2  # it has all of the person's words
    FEWER_WORDS = 3  # the person has all of its words
    SAME = 4


def name_words(text: str) -> list[str]:
    """Return the folded words. `\\w` would cut the words of Indian scripts at their vowel signs."""
    folded = fold(text).replace("'", "")
    if folded.isascii():
        return re.findall("[a-z0-9]+", folded)
    kinds = ((one, unicodedata.category(one)) for one in folded)
    return "".join(one if kind[0] in "LMN" else " " * (kind != "Cf") for one, kind in kinds).split()


def likeness(wanted: str, name: str) -> Likeness:
    return _Name(wanted).likeness(_Name(name))


class NameIndex(Generic[T]):
    """A search among pairs of a person and a name. A person may have several names."""

    def __init__(self, names: Iterable[tuple[T, str]]) -> None:
        self._names = [(person, _Name(text)) for person, text in names if text]

    def find(self, text: str, least: Likeness = Likeness.SAME) -> list[T]:
        """Only a search for the same name is indexed. Any other compares every name."""
        wanted, candidates = _Name(text), self._names
        if least == Likeness.SAME:
            places = {at for key in wanted.keys for at in self._places.get(key, ())}
            candidates = [self._names[at] for at in sorted(places)]
        return list(
            dict.fromkeys(one for one, name in candidates if wanted.likeness(name) >= least)
        )

    @cached_property
    def _places(self) -> dict[str, list[int]]:
        places = defaultdict(list)
        for at, (_, name) in enumerate(self._names):
            for key in name.keys:
                places[key].append(at)
        return places


class _Name:
    def __init__(self, text: str) -> None:
        plain = other = name_words(text)
        if not text.isascii():
            lower = unicodedata.normalize("NFKC", text).casefold()
            other = name_words(lower.translate(_SECOND_SPELLING))
        self._words = [[*dict.fromkeys(pair)] for pair in zip(plain, other, strict=False)]
        self._all = {*plain, *other}

    def likeness(self, other: _Name) -> Likeness:
        # Xiaoming is Xiao Ming, but Li Nan is not Lin An.
        is_respaced = len(self._words) != len(other._words) and self._joined & other._joined
        if is_respaced or self._sorted & other._sorted:
            return Likeness.SAME
        if self._all.isdisjoint(other._all):
            return Likeness.NONE
        if self._is_part_of(other):
            return Likeness.FEWER_WORDS
        return Likeness.MORE_WORDS if other._is_part_of(self) else Likeness.ONE_WORD

    @property
    def keys(self) -> set[str]:
        """Two names that are the same share a key."""
        return self._sorted | self._joined

    @cached_property
    def _sorted(self) -> set[str]:
        return {" ".join(sorted(words)) for words in self._spellings()}

    @cached_property
    def _joined(self) -> set[str]:
        """The spellings without spaces, from each starting word."""
        return {
            "".join(words[start:] + words[:start])
            for words in self._spellings()
            for start in range(min(len(words), _MAX_ROTATIONS))
        }

    def _spellings(self) -> Iterator[tuple[str, ...]]:
        """The plain and the second spelling of the whole name, and then their mixtures."""
        if self._words:
            yield from (tuple(word[end] for word in self._words) for end in (0, -1))
            yield from islice(product(*self._words), 1, _MAX_SPELLINGS)

    def _is_part_of(self, other: _Name) -> bool:
        return all(other._all.intersection(word) for word in self._words)
