"""Rank the sections of the guide by how well they answer a question."""

from __future__ import annotations

import math
from collections import defaultdict
from dataclasses import dataclass, field

from django.utils.safestring import SafeString

from tournament.web.guide.contents import Reader
from tournament.web.guide.search import index
from tournament.web.guide.search.phrasing import similarities
from tournament.web.guide.search.query import Query, Term, parse
from tournament.web.guide.search.tokens import (
    WORD_SEPARATOR,
    keywords,
    split_camel_case,
    words,
)

MAX_RESULTS = 20

# The weight of a match, by where the term was found.
_HEADING = 0.45
_SECTION = 0.8
_BEST_PASSAGE = 0.7
# Factors that apply to those weights.
_SYNONYM = 0.85
_CODE_SAMPLE = 0.5
_IDENTIFIER = 1.5
_POPULARITY = 0.08
"""The exponent of a boost for sections with more example questions. It fades in long questions."""
_PHRASING = 0.55
"""The share of the score that depends on phrasing in a long question. A single word has none."""
_MIN_SIMILARITY = 0.3
"""The share of the best similarity in phrasing that every section gets, as it may use synonyms."""
_READER_WEIGHTS = {
    Reader.STUDENT: {Reader.STUDENT: 1.0, Reader.INSTRUCTOR: 0.55, Reader.VOLUNTEER: 1.0},
    Reader.INSTRUCTOR: {Reader.INSTRUCTOR: 1.0, Reader.OPERATOR: 0.85, Reader.STUDENT: 0.5},
    Reader.VOLUNTEER: {Reader.VOLUNTEER: 1.0, Reader.STUDENT: 0.55},
}
"""Maps the visitor's role to the ranking weight of each audience's pages."""
_OTHER_READER = 0.4
_VOLUNTEER_WORDS = ("boinc", "volunteer", "donat")
"""Volunteers have no role of their own, so these word stems identify their questions."""


@dataclass(frozen=True)
class Result:
    """A section, with an HTML excerpt of its most relevant passage."""

    location: index.Location
    passage: SafeString


@dataclass
class _Matches:
    """The scores of a search question's matches in one section of the guide.

    Each match is weighted by the importance of its search term.
    """

    terms: float = 0.0
    """The summed importance of the terms that the section contains."""
    text: float = 0.0
    headings: defaultdict[str, float] = field(default_factory=lambda: defaultdict(float))
    """For each heading or example question, the summed weight of the terms that it contains."""
    passages: defaultdict[int, float] = field(default_factory=lambda: defaultdict(float))
    excerpts: defaultdict[int, float] = field(default_factory=lambda: defaultdict(float))
    """Maps each passage ID to a score for its suitability as the section's excerpt."""

    def score(self, fit: dict[str, float]) -> float:
        """Return the section's relevance to the search question.

        `fit` maps each heading to a multiplier that is higher if the heading resembles the
        question.
        """
        headings = (_HEADING * weight * fit[heading] for heading, weight in self.headings.items())
        return self.text + max(headings, default=0.0) + max(self.passages.values(), default=0.0)


def _heading_fit(heading: str, unmatched: str, typed: set[str]) -> float:
    """Score how closely a heading in the guide fits the user's search question.

    `unmatched` is the heading without the words that the search matched. `typed` is the set of
    words in the question.
    """
    precision = 1 - len(keywords(unmatched)) / max(1, len(keywords(heading)))
    own = set(words(heading.replace(WORD_SEPARATOR, "").lower()))
    same_phrasing = len(own & typed) / len(own | typed)
    return 1 + precision + 2 * same_phrasing + (own <= typed)


def search(question: str, visitor: Reader = Reader.STUDENT) -> tuple[Query, list[Result]]:
    """Return the parsed question and the best sections, preferring pages for the visitor's role."""
    query = parse(question)
    if not query.terms:
        return query, []
    sections: defaultdict[int, _Matches] = defaultdict(_Matches)
    all_terms = sum(_add_matches(term, sections) for term in query.terms)
    locations, typed = index.locations(), {word.lower() for word in query.words}
    if visitor == Reader.STUDENT and any(word.startswith(_VOLUNTEER_WORDS) for word in typed):
        visitor = Reader.VOLUNTEER
    expression = " OR ".join(term.expression for term in query.terms)
    fit = {
        heading: _heading_fit(heading, unmatched, typed)
        for heading, unmatched in index.unmatched_words(expression).items()
    }
    similarity = similarities(query.phrases)
    floor = _MIN_SIMILARITY * max(similarity.values(), default=1.0)
    share = _PHRASING * (1 - 1 / len(query.words))

    def score(number: int) -> float:
        location, coverage = locations[number], sections[number].terms / all_terms
        # A page for a different audience ranks well only if it matches most of the question.
        reader = _READER_WEIGHTS[visitor].get(location.reader, _OTHER_READER * coverage)
        relevance = sections[number].score(fit) * math.sqrt(coverage)
        phrasing = floor + similarity.get(number, 0.0)
        popularity = math.pow(1 + len(location.questions), _POPULARITY / len(query.words))
        return math.pow(relevance, 1 - share) * math.pow(phrasing, share) * reader * popularity

    results = []
    for number in sorted(sorted(sections), key=score, reverse=True)[:MAX_RESULTS]:
        excerpts = sections[number].excerpts
        best = max([index.first_passage(number), *sorted(excerpts)], key=excerpts.__getitem__)
        results.append(Result(locations[number], index.excerpt(best, expression)))
    return query, results


def _add_matches(term: Term, sections: defaultdict[int, _Matches]) -> float:
    """Search the guide for one term, and increase the score of each section that contains the term.

    Return the term's importance, a multiplier that is higher for rare terms and for code
    identifiers.
    """
    locations, passages = index.locations(), index.passages()
    headings = {
        row: weight
        for expression, weight in _variants(term)
        for row in index.find_headings(expression)
    }
    texts, subjects = _find(term, "passage names"), _find(term, "subject")
    repeats: defaultdict[int, float] = defaultdict(float)
    for (number, _), weight in headings.items():
        repeats[number] += weight
    for passage, weight in texts.items():
        repeats[passages[passage].location] += weight

    importance = _importance(term, len(repeats))
    for number, count in repeats.items():
        # A long section has to repeat a term more often to be about that term.
        expected = 0.5 + len(locations[number].section.passages) / 10
        sections[number].text += importance * _SECTION * count / (count + expected)
        sections[number].terms += importance
    for (number, heading), weight in headings.items():
        sections[number].headings[heading] += importance * weight
    for passage, weight in texts.items():
        number = passages[passage].location
        sections[number].passages[passage] += importance * _BEST_PASSAGE * weight
        # A word in the title applies to the whole section, so it does not help to choose a passage.
        if (number, split_camel_case(locations[number].section.title)) not in headings:
            relevance = weight + subjects.get(passage, 0.0) / 2
            sections[number].excerpts[passage] += importance * relevance
    return importance


def _importance(term: Term, sections: int) -> float:
    """Return the importance of a term that occurs in `sections` sections of the guide.

    Rare terms count more. A square root limits this, as everyday words are rare in a short guide.
    """
    rarity = math.log(1 + len(index.locations()) / (1 + sections))
    return math.sqrt(rarity) * (_IDENTIFIER if term.identifier else 1.0)


def _find(term: Term, columns: str) -> dict[int, float]:
    """Return a weight for each passage whose `columns` match the term, by passage ID.

    The weight is 1, or less if only a synonym matched or the passage is a code sample.
    """
    return {
        passage: weight * (_CODE_SAMPLE if index.passages()[passage].is_code else 1.0)
        for expression, weight in _variants(term)
        for passage in index.find(expression, columns)
    }


def _variants(term: Term) -> list[tuple[str, float]]:
    """Return (query, weight) pairs: the term with any synonyms, and then the term as typed.

    The exact query has the higher weight, and is last because callers keep the last match's weight.
    """
    return [*([(term.expression, _SYNONYM)] if term.synonyms else []), (term.exact, 1.0)]
