"""Tokenisation for the guide's search, which treats camelCase and snake_case alike."""

from __future__ import annotations

import re

_WORD = re.compile(r"\w+")
_CAMEL_BOUNDARY = re.compile(r"(?<=[^\W\d_A-Z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][^\W\d_A-Z])")
WORD_SEPARATOR = "\N{ZERO WIDTH SPACE}"
"""The invisible separator that is inserted between the words of a camelCase identifier."""
STOP_WORDS = frozenset(
    _WORD.findall(
        "a able about actually after again all allowed also always am an and any anybody anyone "
        "anything anyway anywhere are aren arent as at available basically be because been but by "
        "can cannot cant could couldn couldnt d did didn didnt do does doesn doesnt don dont each "
        "either else ever exactly fine for from get gets getting give gives going got had happen "
        "happens has hasn hasnt have haven havent he hello her hey hi him his how i idk if im in "
        "instead into is isn isnt it its ive just kind know like ll lol look looking looks m many "
        "matter may maybe me mean means might mine much must my need no not now of ok okay on ones "
        "or our ours out per permitted please pls plz possible quite re really s said say says she "
        "should shouldn shouldnt so some somebody somehow someone something somewhere specific "
        "still stuff supported supposed sure t tell than thanks that the their them then there "
        "these they thing things think this those thought through to too trying u up ur us use "
        "using ve very via vs want was wasn wasnt way we went were what whats when where whether "
        "which who why will with won wont work works would wouldn wouldnt wtf yet you your "
    )
)


def words(text: str) -> list[str]:
    return _WORD.findall(text)


def keywords(text: str) -> list[str]:
    return [word for word in words(text) if word.lower() not in STOP_WORDS]


def split_camel_case(text: str) -> str:
    """Insert `WORD_SEPARATOR` into camelCase, so `getLegalActions` becomes three words."""
    return _CAMEL_BOUNDARY.sub(WORD_SEPARATOR, text)


def flatten_identifiers(text: str) -> str:
    """Return the identifiers in `text`, in lower case without underscores, separated by spaces.

    For example, `getLegalActions` and `get_legal_actions` both become "getlegalactions".
    """
    names = (word for word in words(text) if "_" in word or _CAMEL_BOUNDARY.search(word))
    return " ".join(name.replace("_", "").lower() for name in names)
