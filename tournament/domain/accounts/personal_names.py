"""Telling a group's name from a person's by its spelling, and making neutral team names.

A doubtful name counts as a person's, because a neutral name harms nobody. This module needs no
database.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from enum import StrEnum
from itertools import count

from tournament.domain.accounts.name_search import name_words
from tournament.domain.accounts.names import same_name_key

TEAM_WORDS = frozenset(
    {"team", "teams", "group", "grp", "squad", "crew", "gruppe", "groupe", "grupo", "gruppo"}
    | {"groep", "grupp", "grupa", "equipe", "equipo", "группа", "команда"}
)
"""Words that mean "team", as `name_words` spells them."""
# Words that say only what a folder holds, as in "smith_agent".
_CONTENT_WORDS = frozenset({"agent", "agents", "bot", "bots", "code", "pacman"})
# Words that teams like, and that hardly anybody has as a name. "Deep" and "Ai" are names.
_GROUP_WORDS = (TEAM_WORDS | _CONTENT_WORDS).union(
    re.findall(
        r"\w+",
        """algorithm algorithms ants attack avengers baseline bears blinky
        capture cats champions chasers club coders crows defenders dogs dolphins dots dragons ducks
        eagles eaters falcons flag food foxes geese ghost ghostbusters ghosts greedy hackers hawks
        heroes hunters invaders legends lions machine machines maze minimax monkeys munchers ninjas
        otters owls pacmen pandas panthers pellet pellets penguins pirates python pythons
        rabbits raiders random rangers ravens robot robots rockets runners search sharks snakes
        spiders stars tigers titans turtles united waka warriors wizards wolves bits brain brains
        byte bytes data heuristic heuristics hungry lazy logic matrix mighty neural quantum
        super""",
    )
)
_TEAM = "|".join(sorted(TEAM_WORDS))
_NUMBERED = re.compile(
    rf"(?:{_TEAM}) ?(?:[a-z]|[a-z]? ?\d{{1,4}}(?: \d{{1,3}}| ?[a-z])?)|[gt] ?\d{{1,3}}"
)
_POSSESSIVE = re.compile(r"\w['\u2019]s\b")  # as in "Nia's Ghosts"
_LONG_NUMBER = re.compile(r"\d{5}")
_LOGIN = re.compile(r"[a-z]{2,}\d{2,}[a-z]?|[a-z]\d{4,}[a-z]?")
# An initial before a surname often gives two consonants with which no word begins, as in "jsmith".
_INITIAL_AND_SURNAME = re.compile(
    r"(?![bcfgkp][lr]|[cgprstw]h|[dt][rw]|[gk]n|p[fs]|s[cklmnpqtvw]|wr|zw)"
    r"[^\Waeiouyq\d][^\Waeiouy\d][a-z]{3,}"
)
_LABELLED = re.compile(r"(?P<name>.+) \((?P<label>[^()]+)\)")
_CAMEL_CASE = re.compile(r"(?<=[a-z]{2})(?=[A-Z][a-z])")
_SYMBOLS = ("ACDEFHJKLMNPRTUVWXYZ", "23456789") * 2  # alternating, so that they spell no word


class TeamNames(StrEnum):
    """Which of a download's names become public team names."""

    GROUPS = "groups"
    NEUTRAL = "neutral"  # none of them
    DOWNLOAD = "download"  # all of them


def is_numbered_group(name: str) -> bool:
    """Return True for a name such as "Group 3", "team_b" or "T07", which is no person's."""
    return _NUMBERED.fullmatch(" ".join(name_words(name))) is not None


def looks_personal(name: str, *, single_words_too: bool = False) -> bool:
    """Return True for a name such as "Ben Marsh", "bm42" or "s1234567", but not "Night Owls".

    A single word that could be a name, as in "Alder" or "Team Alder", counts only with
    `single_words_too`.
    """
    if is_numbered_group(name):
        return False
    if labelled := _LABELLED.fullmatch(name):
        name = labelled["name"]
        is_member = single_words_too and is_numbered_group(name)  # as in "Group 9 (Weber)"
        if looks_personal(labelled["label"], single_words_too=is_member):
            return True
    if _LONG_NUMBER.search(name):
        return True
    text = " ".join(name_words(_CAMEL_CASE.sub(" ", name)))
    words = re.findall(r"[^\W\d]+", text)
    if signs := _GROUP_WORDS.intersection(words):
        # "Group 3-Ben Marsh" and "Team Ben Marsh" name a member too.
        others = [word for word in words if word not in _GROUP_WORDS and len(word) > 1]
        if TEAM_WORDS.isdisjoint(signs) and not signs <= _CONTENT_WORDS:
            return single_words_too and bool(others and _POSSESSIVE.search(name))
        return len(others) > 1 or (single_words_too and bool(others))
    # In Chinese, Japanese and Korean, a full name is one word.
    is_full_name = len(words) > 1 or any(word.upper() == word for word in words)
    is_login = _LOGIN.fullmatch(text) or _INITIAL_AND_SURNAME.fullmatch(text)
    return is_full_name or bool(is_login or (words and single_words_too))


def are_team_names(names: Sequence[str]) -> bool:
    """Return True if a course evidently names its submissions after teams.

    Spelling cannot tell a team "Birch" from a student "Birch", so the other names must: at least
    half must be like "Night Owls". Numbered groups are no evidence, because a word among them is
    more likely a student who worked alone.
    """
    named = (name for name in names if not is_numbered_group(name))
    return sum(not looks_personal(name, single_words_too=True) for name in named) >= len(names) / 2


def neutral_name(secret: str, taken: set[str]) -> str:
    """Return a name such as "Team K7P2", and add its `same_name_key` to `taken`.

    The name is derived from `secret`, which classmates must not be able to guess.
    """
    digests = (hashlib.sha256(ascii((secret, n)).encode()).digest() for n in count())
    codes = (
        "".join(symbols[byte % len(symbols)] for symbols, byte in zip(_SYMBOLS, one, strict=False))
        for one in digests
    )
    name = next(name for code in codes if same_name_key(name := f"Team {code}") not in taken)
    taken.add(same_name_key(name))
    return name
