"""The dates, times and versions that people and programs add to the name of a file or folder."""

from __future__ import annotations

import re

_START, _END = r"(?<![^\W_])", r"(?![^\W_])"
_YEAR, _DAY = r"(?:19|20)\d\d", r"\d\d?(?:st|nd|rd|th)?"
_MONTH = (
    r"(?:jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?"
    r"|sep(?:t|tember)?|oct(?:ober)?|(?:nov|dec)(?:ember)?)"
)
_DATE = (
    rf"{_YEAR}(?:0[1-9]|1[0-2])[0-3]\d"
    rf"|{_YEAR}[-._ ]\d\d?[-._ ]\d\d?|\d\d?[-._ ]\d\d?[-._ ]{_YEAR}(?![-._]\d\d?[-._]\d\d?$)"
    r"|(?:\d\d[-_]\d\d[-_]|\d\d?\.\d\d?\.)\d\d(?![-._]\d)"
    rf"|(?:{_START}{_MONTH}[-._ ]?{_DAY}"
    rf"|{_DAY}[-._ ]*{_MONTH}(?![-._ ]?\d\d?{_END}))(?:[-._, ]+{_YEAR})?"
)
_TIME = r"\d\d?(?:[^\w()]|[_h])?\d\d(?:(?:[^\w()]|_)?\d\d)?(?: ?[ap]m|z)?"
_VERSION = (
    r"(?:v|ver|version|attempt|try)[-_ ]?\d+(?:\.\d+)*"
    r"|(?:old|new|final|fixed|updated|backup|draft|copy(?: of)?)\d*"
)
_MARK = re.compile(
    rf"(?<!\d)(?:{_DATE})(?:(?:[-t_ ]+| at ){_TIME})?{_END}|{_START}(?:{_VERSION}){_END}|\(\d\d?\)"
)
_NUMBER_PAIR = re.compile(rf"{_START}\d\d?[-._:]\d\d?$")
_WORD = re.compile(r"[^\W_]+")
_MAX_COUNTER_DIGITS = 3

Words = tuple[str, ...]


def is_only_marks(name: str) -> bool:
    """Return True if the name is only a date, time or version, such as "v2" or "2026-10-05".

    A plain number does not count, because it may be a student's ID.
    """
    return not name.isdigit() and bool(_WORD.search(name)) and not without_marks(name)


def without_marks(name: str) -> Words:
    """Return a name's words in lower case, except for what is clearly a date, time or version."""
    return tuple(_WORD.findall(_MARK.sub(" ", name.casefold())))


def without_possible_marks(name: str) -> Words:
    """Like `without_marks`, but also drop words that may be versions or IDs ("rev2", "1005").

    Numbers of up to three digits stay, because they usually tell teams apart (team-1, team-2).
    """
    words = _WORD.findall(_NUMBER_PAIR.sub("", _MARK.sub(" ", name.casefold()).strip("-_. ")))
    return (*words[:1], *filter(_identifies_team, words[1:]))


def _identifies_team(word: str) -> bool:
    return len(word) <= _MAX_COUNTER_DIGITS if word.isdigit() else word.isalpha()
