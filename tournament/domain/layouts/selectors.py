"""Queries for the available layouts and for the tournaments that use them."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache

from pacman_engine.layout import Layout, layout_names, load_layout
from tournament.domain.courses.models import AnyCourse
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.models import Tournament


def offered_layouts(
    keep: Iterable[str] = (), *, retired: bool = False, course: AnyCourse
) -> list[Layout]:
    """Return the layouts that a tournament can use: the course's own, then the built-in ones.

    Retired layouts are included only if `retired` is true or they are named in `keep`. Pass the
    layouts that the tournament already uses as `keep`.
    """
    kept, own = set(keep), list(CourseLayout.objects.filter(course=course))
    chosen = [row.layout for row in own if retired or not row.retired or row.name in kept]
    return chosen + built_in_layouts(own)


def listed_layouts(own: Iterable[CourseLayout], *, retired: bool) -> list[CourseLayout]:
    """Return the course's `own` layouts, without the retired ones unless `retired` is true."""
    return [row for row in own if retired or not row.retired]


def built_in_layouts(own: Iterable[CourseLayout]) -> list[Layout]:
    """Return the built-in layouts, except those named like one of the course's `own`."""
    taken = {row.name for row in own}
    return [layout for layout in _load_built_in() if layout.name not in taken]


@cache
def _load_built_in() -> list[Layout]:
    return [load_layout(name) for name in layout_names()]


def layouts_named(names: Iterable[str], course: AnyCourse) -> list[Layout]:
    """Return the layouts with the given names. Raises `LayoutError` if a layout does not exist."""
    wanted = list(names)
    # The course's layouts take precedence, so a later release cannot change what a name means.
    own = {
        row.name: row.layout for row in CourseLayout.objects.filter(course=course, name__in=wanted)
    }
    return [own.get(name) or load_layout(name) for name in wanted]


def tournaments_using(
    names: Iterable[str], *, drafts: bool = True, course: AnyCourse
) -> dict[str, list[Tournament]]:
    """Map each layout name to the tournaments that use the layout, newest first."""
    found: dict[str, list[Tournament]] = {name: [] for name in names}
    tournaments = Tournament.objects.filter(course=course).only(
        "name", "slug", "state", "layouts", "started_at"
    )
    for tournament in tournaments if drafts else tournaments.filter(started_at__isnull=False):
        for name in found.keys() & set(tournament.layouts):
            found[name].append(tournament)
    return found
