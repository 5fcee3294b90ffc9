"""Match statistics, formatted for the `standings/_statistics.html` template."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator

from tournament.domain.courses.models import AnyCourse
from tournament.domain.tournaments.labels import end_label, fault_label, format_duration
from tournament.domain.tournaments.models import Tournament
from tournament.results.standings.statistics import statistics

MILLION = 1_000_000
LAYOUTS_PER_PAGE = 50  # every random maze counts as a layout


def statistics_context(
    tournament: Tournament | None = None, *, page: str | None = None, course: AnyCourse
) -> dict[str, Any]:
    """Return the template context with the match statistics of a tournament or a whole course.

    Faults and layouts are sorted by frequency, highest first. The ways that matches ended are
    sorted by name.
    """
    found = statistics(tournament, course=course)
    total = found.total
    layouts = sorted(found.layouts.items(), key=lambda item: (-item[1].matches, item[0]))
    many = total.moves >= MILLION
    return {
        "total": total,
        "moves": f"{total.moves / MILLION:.1f}" if many else total.moves,
        "moves_unit": "million" if many else "",
        "margin": f"{total.margin:.1f}",
        "average_moves": f"{total.average_moves:.0f}",
        "time": format_duration(total.seconds),
        "average_time": f"{total.average_seconds:.1f}",
        "faults": [(fault_label(kind), number) for kind, number in _by_frequency(found.faults)],
        "ends": [(end_label(end), number) for end, number in sorted(found.ends.items())],
        "page": Paginator(layouts, LAYOUTS_PER_PAGE).get_page(page),
    }


def _by_frequency(numbers: dict[str, int]) -> list[tuple[str, int]]:
    return sorted(numbers.items(), key=lambda item: (-item[1], item[0]))
