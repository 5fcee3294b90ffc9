"""The words and notes with which a table of marks labels its marks, maxima and comments."""

from __future__ import annotations

import re
from decimal import Decimal

from tournament.classroom.tables.headings import normalise, normalised_words, word_set
from tournament.classroom.tables.moodle import FEEDBACK
from tournament.core.number_parsing import parse_number

_MARKS = word_set(
    """mark marks grade grades score points pts result Note Punkte Punktzahl Bewertung nota
    calificación voto cijfer percent percentage Prozent"""
)
_MAXIMUM = word_set(
    "max maximum maximal maximale possible available outof erreichbare Höchstpunktzahl"
)
_COMMENTS = word_set("comment comments Kommentar Kommentare")
_FILLERS = word_set("on for to the learner student students")
_NUMBER = r"\d+(?:[.,]\d+)?"
_STATED = (
    r"(?:\b(?:out of|max(?:imum)?\.?(?: points| marks| score)?:?|von|sur)|(?<![\d/])/"
    rf"|(?<=[(\[])(?:of|0 ?[-\u2013])) ?({_NUMBER})"
    rf"|(?<=[(\[])({_NUMBER}) ?(?:points?|pts?|marks?|punkte|pkt|p)\b"
)
_PERCENT = re.compile(
    r"(?i)(?<![\d ]) ?%|(?<!\d )\b(percent(age)?|prozent|pourcentage|porcentaje)\b"
)
_SCALE_NOTE = re.compile(
    rf"(?i)(?:[(\[](?:{_STATED})[^()\[\]]*[)\]]|[(\[](?:in )?[\d., %]+[)\]]|{_STATED}|(?:\bin )?%"
    r"|(?<=\) )#\d+)$"
)


def titles(heading: str) -> set[str]:
    """Return a heading in normalised form, with and without notes such as "(out of 20)"."""
    found = {normalise(heading)}
    while note := _SCALE_NOTE.search(heading):
        heading = heading[: note.start()].rstrip()
        found.add(normalise(heading))
    return found - {""}


def names_marks(heading: str, name: str) -> bool:
    """Return True for a heading such as "Grade" or "Report points", if `name` is "Report"."""
    return any(one.removeprefix(normalise(name)) in _MARKS for one in titles(heading))


def stated_maxima(heading: str) -> set[Decimal]:
    texts = ["".join(groups) for groups in re.findall(_STATED, heading, re.IGNORECASE)]
    return _positive([*texts, "100"] if _PERCENT.search(heading) else texts)


def numbers_in(heading: str) -> set[Decimal]:
    return _positive(re.findall(_NUMBER, heading))


def maximum_subject(label: str) -> str | None:
    """Return what a label gives the maximum of, or None if it is not the label of a maximum.

    "Report - Max Points" gives "report", and "Points Possible" gives "".
    """
    words = normalised_words(re.sub(r"(?i)out[ _]of", "outof", label))
    return _subject(words, _MAXIMUM) if _MAXIMUM.intersection(words) else None


def comment_subject(heading: str) -> str | None:
    """Return what a column of comments is about, or None if `heading` is not for comments.

    "Report feedback" gives "report", and "Comments" gives "".
    """
    words = normalised_words(heading)
    own = _COMMENTS.union(map(normalise, filter(FEEDBACK.search, re.findall(r"\w+", heading))))
    return _subject(words, own) if own.intersection(words) else None


def _subject(words: list[str], own: frozenset[str]) -> str:
    return "".join(word for word in words if word not in own | _MARKS | _FILLERS)


def _positive(texts: list[str]) -> set[Decimal]:
    return {number for text in texts if (number := parse_number(text))}
