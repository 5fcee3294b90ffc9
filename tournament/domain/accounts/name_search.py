"""The comparison of people's names, however they were typed.

Case, accents, punctuation, spaces and word order are ignored, except to choose between several
matches. A name is only a hint, so the caller decides whether a user must confirm a match.
"""

from __future__ import annotations

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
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
# Characters that people type for each other: a comma and a cedilla below, two kinds of D with a
# stroke, and the Turkish i's, which a change of case confuses.
_SAME_ACCENTS = str.maketrans({"\u0326": "\u0327", "ð": "đ", "\u0131": "i"})
_LATIN_LETTER = re.compile("i\u0307|([a-z\u00df-\u02af\u1e00-\u1eff])([\u0300-\u036f]*)")


class Likeness(IntEnum):
    """How closely a search text matches a person's name, from worst to best."""

    NONE = 0
    ONE_WORD = 1  # they share a word, but each has another
    MORE_WORDS = 2  # it has all of the person's words
    FEWER_WORDS = 3  # the person has all of its words
    SAME = 4


@dataclass(frozen=True)
class Identified(Generic[T]):
    """The people that a name search found.

    `has_other_accents` marks a doubtful match with different accents, such as Hưng for Hùng.
    """

    people: list[T]
    has_other_accents: bool = False


def name_words(text: str) -> list[str]:
    """Return the words of a name, in lower case and without accents."""
    return _split(fold(text))


def _split(text: str) -> list[str]:
    """Split text into words. Unlike a regex word class, this keeps Indic vowel signs."""
    if text.isascii():
        return re.findall("[a-z0-9]+", text.replace("'", ""))
    kinds = ((one, unicodedata.category(one)) for one in text if fold(one) != "'")
    return "".join(one if kind[0] in "LMN" else " " * (kind != "Cf") for one, kind in kinds).split()


def _accents(word: str) -> list[str]:
    """Return a decomposed word's accents, sorted, as their position varies (Thúy is also Thuý).

    Only Latin letters count. In Russian or Arabic, writers omit some marks and keep others.
    """
    letters = _LATIN_LETTER.findall(word.translate(_SAME_ACCENTS))
    return sorted(one for letter in letters for one in "".join(letter) if not one.isascii())


def likeness(wanted: str, name: str) -> Likeness:
    return _Name(wanted).likeness(_Name(name))


class NameIndex(Generic[T]):
    """A search index of (person, name) pairs. A person may have several names."""

    def __init__(self, names: Iterable[tuple[T, str]]) -> None:
        self._names = [(person, _Name(text)) for person, text in names if text]

    def find(self, text: str, least: Likeness = Likeness.SAME) -> list[T]:
        """Return the people whose name matches `text` with a likeness of `least` or better.

        Any level other than `SAME` scans all names instead of using the index.
        """
        wanted = _Name(text)
        candidates = self._candidates(wanted) if least == Likeness.SAME else self._names
        return list(
            dict.fromkeys(one for one, name in candidates if wanted.likeness(name) >= least)
        )

    def identify(self, text: str) -> Identified[T]:
        """Return the people called `text`. If their spellings differ, keep only the closest.

        Anna Mueller finds Anna Müller, unless someone is called exactly Anna Mueller.
        """
        wanted, found = _Name(text), defaultdict(list)
        for person, name in self._candidates(wanted):
            if wanted.exact == name.exact or wanted.likeness(name) == Likeness.SAME:
                found[wanted.distance(name)].append(person)
        closest = min(found, default=_Distance.EXACT)
        return Identified([*dict.fromkeys(found[closest])], closest == _Distance.OTHER_ACCENTS)

    def _candidates(self, wanted: _Name) -> list[tuple[T, _Name]]:
        places = {at for key in wanted.keys for at in self._places.get(key, ())}
        return [self._names[at] for at in sorted(places)]

    @cached_property
    def _places(self) -> dict[str, list[int]]:
        places = defaultdict(list)
        for at, (_, name) in enumerate(self._names):
            for key in name.keys:
                places[key].append(at)
        return places


class _Distance(IntEnum):
    """How two spellings of the same name differ. Case and the kind of spaces never count."""

    EXACT = 0
    ORDER = 1  # or punctuation
    ACCENTS_OMITTED = 2
    RESPELT = 3  # as Mueller for Müller, or Xiaoming for Xiao Ming
    OTHER_ACCENTS = 4


class _Name:
    def __init__(self, text: str) -> None:
        self._text = text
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

    def distance(self, other: _Name) -> _Distance:
        """Return how the spellings differ, for two names whose likeness is `SAME`."""
        if self.exact == other.exact:
            return _Distance.EXACT
        if self._written == other._written:
            return _Distance.ORDER
        if self._has_other_accents(other):
            return _Distance.OTHER_ACCENTS
        mine, theirs = (sorted(word[0] for word in one._words) for one in (self, other))
        return _Distance.ACCENTS_OMITTED if mine == theirs else _Distance.RESPELT

    @property
    def keys(self) -> set[str]:
        """The index keys. Two spellings of the same name share at least one."""
        return self._sorted | self._joined | {self.exact}

    @cached_property
    def exact(self) -> str:
        lower = unicodedata.normalize("NFKD", self._text).casefold()
        return " ".join(unicodedata.normalize("NFKD", lower).split())

    @cached_property
    def _written(self) -> list[str]:
        return sorted(_split(self.exact))

    def _has_other_accents(self, other: _Name) -> bool:
        """Return True if a word has accents in both names, but not the same ones."""
        accented = [(word, found) for word in self._written if (found := _accents(word))]
        for word, mine in accented:
            alike = [_accents(one) for one in other._written if fold(one) == fold(word)]
            if alike and all(alike) and mine not in alike:
                return True
        # With other spaces, the words cannot be paired. One name must then have all the accents.
        ours, theirs = Counter(_accents(self.exact)), Counter(_accents(other.exact))
        return len(self._written) != len(other._written) and not (ours <= theirs or theirs <= ours)

    @cached_property
    def _sorted(self) -> set[str]:
        return {" ".join(sorted(words)) for words in self._spellings()}

    @cached_property
    def _joined(self) -> set[str]:
        """The name without spaces in each word rotation: Anna Li gives "annali" and "lianna"."""
        return {
            "".join(words[start:] + words[:start])
            for words in self._spellings()
            for start in range(min(len(words), _MAX_ROTATIONS))
        }

    def _spellings(self) -> Iterator[tuple[str, ...]]:
        """Yield the name unaccented (Muller), transliterated (Mueller), and in mixed forms."""
        if self._words:
            yield from (tuple(word[end] for word in self._words) for end in (0, -1))
            yield from islice(product(*self._words), 1, _MAX_SPELLINGS)

    def _is_part_of(self, other: _Name) -> bool:
        return all(other._all.intersection(word) for word in self._words)
