"""Rank the sections of the guide by how well they answer a question."""

from __future__ import annotations

import math
from collections import defaultdict
from dataclasses import dataclass, field

from django.utils.safestring import SafeString

from tournament.guide.contents import Reader
from tournament.guide.search import index
from tournament.guide.search.query import Query, Term, parse
from tournament.guide.search.words import SEAM, keywords, words

MAX_RESULTS = 20

# The weight of a match, by where the term was found.
_HEADING = 2.0
_SUBJECT = 0.5
_BEST_PASSAGE = 0.5
_SECTION = 0.6
_PAGE_TITLE = 0.15
_SYNONYM = 0.8
"""The weight of a synonym, relative to the word that was typed."""
_READER_WEIGHTS = {
    Reader.STUDENT: {Reader.STUDENT: 1.0, Reader.INSTRUCTOR: 0.6, Reader.VOLUNTEER: 0.6},
    Reader.INSTRUCTOR: {Reader.INSTRUCTOR: 1.0, Reader.STUDENT: 0.7, Reader.OPERATOR: 0.7},
}
"""For each kind of visitor, the weight of the pages for each reader."""
_OTHER_READER = 0.5


@dataclass(frozen=True)
class Result:
    """A section, with an HTML excerpt of its most relevant passage."""

    location: index.Location
    passage: SafeString


@dataclass
class _Matches:
    """The matches in one section. Every weight is multiplied by the term's rarity."""

    terms: float = 0.0
    """The summed rarity of the terms that the section contains."""
    text: float = 0.0
    headings: defaultdict[str, list[float]] = field(default_factory=lambda: defaultdict(list))
    """For each heading or example question, the weights of the terms that it contains."""
    passages: defaultdict[int, float] = field(default_factory=lambda: defaultdict(float))

    def score(self, typed: set[str]) -> float:
        """Add up the weights of the whole text, the best heading and the best passage."""
        headings = (_heading_score(*heading, typed) for heading in self.headings.items())
        return self.text + max(headings, default=0.0) + max(self.passages.values(), default=0.0)


def _heading_score(heading: str, weights: list[float], typed: set[str]) -> float:
    """Prefer a heading that has no other keywords, and one that is phrased like the question."""
    heading = heading.replace(SEAM, "").lower()
    precision = min(1, len(weights) / max(1, len(keywords(heading))))
    own = set(words(heading))
    same_phrasing = len(own & typed) / len(own | typed)
    return _HEADING * sum(weights) * (1 + 2 * precision + same_phrasing) / 3


def search(question: str, visitor: Reader = Reader.STUDENT) -> tuple[Query, list[Result]]:
    """Return the parsed question and the best sections, preferring the visitor's own pages."""
    query = parse(question)
    sections: defaultdict[int, _Matches] = defaultdict(_Matches)
    all_terms = sum(_add_matches(term, sections) for term in query.terms)
    locations, typed = index.locations(), set(words(question.lower()))

    def score(number: int) -> float:
        coverage = math.sqrt(sections[number].terms / all_terms)
        reader = _READER_WEIGHTS[visitor].get(locations[number].reader, _OTHER_READER)
        return sections[number].score(typed) * coverage * reader

    expression = " OR ".join(term.expression for term in query.terms)
    results = []
    for number in sorted(sorted(sections), key=score, reverse=True)[:MAX_RESULTS]:
        passages = sections[number].passages
        best = max(sorted(passages), key=passages.__getitem__, default=index.first_passage(number))
        results.append(Result(locations[number], index.snippet(best, expression)))
    return query, results


def _add_matches(term: Term, sections: defaultdict[int, _Matches]) -> float:
    """Add one term's matches to `sections`, and return the term's rarity (its IDF)."""
    headings = {
        row: weight
        for expression, weight in _variants(term)
        for row in index.find_headings(expression)
    }
    texts, subjects, titles = (_find(term, name) for name in ("passage names", "subject", "title"))
    found = texts.keys() | {number for number, _ in headings}
    rarity = math.log(1 + len(index.locations()) / (1 + len(found)))
    for (number, heading), weight in headings.items():
        sections[number].headings[heading].append(rarity * weight)
    for number in found:
        matches, repeats = sections[number], sum(texts[number].values())
        matches.terms += rarity
        matches.text += rarity * _SECTION * repeats / (repeats + 1)
        matches.text += rarity * _PAGE_TITLE * max(titles[number].values(), default=0.0)
        for passage, weight in texts[number].items():
            subject = subjects[number].get(passage, 0.0)
            matches.passages[passage] += rarity * (_BEST_PASSAGE * weight + _SUBJECT * subject)
    return rarity


def _find(term: Term, columns: str) -> defaultdict[int, dict[int, float]]:
    """Return the weight of the term in each passage that contains it, grouped by section."""
    found: defaultdict[int, dict[int, float]] = defaultdict(dict)
    for expression, weight in _variants(term):
        for number, passage in index.find(expression, columns):
            found[number][passage] = weight
    return found


def _variants(term: Term) -> list[tuple[str, float]]:
    """Return the term's expressions with their weights. The exact one is last, so that it wins."""
    return [*([(term.expression, _SYNONYM)] if term.synonyms else []), (term.exact, 1.0)]
