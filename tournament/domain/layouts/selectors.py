"""Which layouts there are, and where they are played on."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from functools import cache

from pacman_engine.layout import Layout, LayoutError, layout_names, load_layout
from tournament.domain.courses.models import FIRST, AnyCourse
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import COMING_STATES, LIVE_STATES


def offered_layouts(
    keep: Iterable[str] = (), *, retired: bool = False, course: AnyCourse = FIRST
) -> list[Layout]:
    """What a tournament can choose: the course's own layouts first, then the shipped ones.

    Of the retired ones only those to `keep`, which it has already; all of them with `retired`.
    """
    kept, own = set(keep), list(CourseLayout.objects.filter(course=course))
    chosen = [row.layout for row in own if retired or not row.retired or row.name in kept]
    return chosen + shipped(own)


def shipped(own: Iterable[CourseLayout]) -> list[Layout]:
    """The layouts that come with the game, without those whose names the course has taken."""
    taken = {row.name for row in own}
    return [layout for layout in _of_the_game() if layout.name not in taken]


@cache
def _of_the_game() -> list[Layout]:
    return [load_layout(name) for name in layout_names()]


def layouts_named(names: Iterable[str], course: AnyCourse = FIRST) -> list[Layout]:
    """The boards of a tournament by their names; raises `LayoutError` if one is gone."""
    wanted = list(names)
    # The course's own come first: a name means the same, whatever later versions are shipped with.
    own = {
        row.name: row.layout for row in CourseLayout.objects.filter(course=course, name__in=wanted)
    }
    return [own.get(name) or load_layout(name) for name in wanted]


def layouts_ahead(course: AnyCourse = FIRST) -> list[Layout]:
    """The boards of the tournaments that are played or prepared, the course's own first.

    One that is gone is left out.
    """
    ahead = Tournament.objects.filter(
        course=course, state__in=(*LIVE_STATES, *COMING_STATES)
    ).order_by("pk")
    names = {name: None for layouts in ahead.values_list("layouts", flat=True) for name in layouts}
    own = {
        row.name: row.layout for row in CourseLayout.objects.filter(course=course, name__in=names)
    }
    found = [own[name] for name in names if name in own]
    for name in names:
        with suppress(LayoutError):
            found += [load_layout(name)] if name not in own else []
    return found


def tournaments_on(
    names: Iterable[str], *, drafts: bool = True, course: AnyCourse = FIRST
) -> dict[str, list[Tournament]]:
    """The tournaments that have each of these layouts, the latest first. One query."""
    found: dict[str, list[Tournament]] = {name: [] for name in names}
    tournaments = Tournament.objects.filter(course=course).only(
        "name", "slug", "state", "layouts", "started_at"
    )
    for tournament in tournaments if drafts else tournaments.filter(started_at__isnull=False):
        for name in found.keys() & set(tournament.layouts):
            found[name].append(tournament)
    return found
