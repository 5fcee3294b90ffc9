"""Split text into words, so that an identifier is found in every naming style."""

from __future__ import annotations

import re

_WORD = re.compile(r"\w+")
_SEAM = re.compile(r"(?<=[^\W\d_A-Z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][^\W\d_A-Z])")
SEAM = "\N{ZERO WIDTH SPACE}"
"""The invisible separator that is inserted between the words of a camelCase identifier."""
STOP_WORDS = frozenset(
    _WORD.findall(
        "a about after again all also am an and any anyone are aren arent as at be because been "
        "but by can cannot cant could d did didn didnt do does doesn doesnt don dont for from get "
        "gets getting got had happen happens has have how i if im in into is isn isnt it its ive "
        "just know ll m many may me mean means mine much my need no not of on or our out please "
        "possible re s should so some still t than that the their them then there they this to "
        "too up us use using ve want was way we were what whats when where which who why will "
        "with won wont work works would you your "
    )
)


def words(text: str) -> list[str]:
    """Return the words of a text in order."""
    return _WORD.findall(text)


def keywords(text: str) -> list[str]:
    """Return the words of a text that are not stop words."""
    return [word for word in words(text) if word.lower() not in STOP_WORDS]


def parted(text: str) -> str:
    """Insert `SEAM` into camelCase identifiers, so that getLegalActions becomes three words."""
    return _SEAM.sub(SEAM, text)


def joined(text: str) -> str:
    """Return the identifiers of a text without capitals or underscores: getlegalactions."""
    names = (word for word in words(text) if "_" in word or _SEAM.search(word))
    return " ".join(name.replace("_", "").lower() for name in names)
