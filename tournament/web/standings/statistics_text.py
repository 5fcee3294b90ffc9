"""Statistics as words and rounded numbers, for templates/standings/_statistics.html."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator

from tournament.domain.courses.models import FIRST, AnyCourse
from tournament.domain.tournaments.labels import duration, end_words, fault_words
from tournament.domain.tournaments.models import Tournament
from tournament.results.standings.statistics import statistics

MILLION = 1_000_000
LAYOUTS = 50  # on a page; every random maze is one


def figures(
    tournament: Tournament | None = None, *, page: str | None = None, course: AnyCourse = FIRST
) -> dict[str, Any]:
    """The template's context, over one tournament or over all; what there is most of comes first,
    except for the ends of matches."""
    found = statistics(tournament, course)
    total = found.total
    layouts = sorted(found.layouts.items(), key=lambda item: (-item[1].matches, item[0]))
    many = total.moves >= MILLION
    return {
        "total": total,
        "moves": f"{total.moves / MILLION:.1f}" if many else total.moves,
        "moves_unit": "million" if many else "",
        "margin": f"{total.margin:.1f}",
        "average_moves": f"{total.average_moves:.0f}",
        "time": duration(total.seconds),
        "average_time": f"{total.average_seconds:.1f}",
        "faults": [(fault_words(kind), number) for kind, number in _most_first(found.faults)],
        "ends": [(end_words(end), number) for end, number in sorted(found.ends.items())],
        "page": Paginator(layouts, LAYOUTS).get_page(page),
    }


def _most_first(numbers: dict[str, int]) -> list[tuple[str, int]]:
    return sorted(numbers.items(), key=lambda item: (-item[1], item[0]))
