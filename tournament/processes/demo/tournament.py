"""Finding, creating and starting the demo's tournament and its final."""

from __future__ import annotations

from django.db.models import QuerySet

from pacman_engine.layout import layout_names
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import HIDDEN, ComputedBy, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start import start_tournament
from tournament.processes.demo import entrants, people

LENGTH = 400
FINALISTS = 8
LAYOUT_COUNT = 3
"""The number of bundled layouts to play on. They are picked at even intervals from the list."""
FIXED_SEED = "a demo is a show: its lots are known to everybody"
"""The random seed of every demo tournament. It is fixed so that all demos give the same results."""


def _cups() -> QuerySet[Tournament]:
    return Tournament.objects.filter(secret=FIXED_SEED).exclude(system=System.KNOCKOUT)


def latest() -> Tournament | None:
    return _cups().exclude(state=TournamentState.CANCELLED).order_by("-pk").first()


def ensure_started(
    *, again: bool, length: int, computed_by: ComputedBy = ComputedBy.SERVER
) -> Tournament:
    """Return the latest demo tournament, starting it if it is still a draft.

    A new tournament is created if none exists, or if `again` is true and the latest one has
    finished. `length` is the new tournament's limit on moves per match, and `computed_by` names
    the machines that may play it.
    """
    found = latest()
    if found is None or (again and found.state == TournamentState.FINISHED):
        found = _create(length, computed_by)
    return _started(found)


def final_of(cup: Tournament) -> Tournament | None:
    return Tournament.objects.filter(secret=FIXED_SEED, seeded_from=cup.slug).first()


def ensure_final_started(cup: Tournament) -> Tournament:
    """Create and start, if needed, the knockout that follows `cup`. Its results are hidden."""
    final = final_of(cup) or create_tournament(
        course=FIRST,
        name=f"{cup.name[:50]} final",
        actor=people.instructor(),
        system=System.KNOCKOUT,
        seeded_from=cup.slug,
        top=FINALISTS,
        third_place=True,
        shown_until=HIDDEN,
        teams=[entry.team for entry in cup.entries.select_related("team")],
        length=cup.length,
        secret=FIXED_SEED,
        computed_by=ComputedBy.SERVER,
        layouts=cup.layouts,
    )
    return _started(final)


def _started(found: Tournament) -> Tournament:
    if found.state == TournamentState.DRAFT:
        start_tournament(tournament=found, actor=people.instructor())
        found.refresh_from_db()
    return found


def _create(length: int, computed_by: ComputedBy) -> Tournament:
    boards = layout_names()
    number = _cups().count() + 1
    return create_tournament(
        course=FIRST,
        name="Demo cup" if number == 1 else f"Demo cup {number}",
        actor=people.instructor(),
        teams=entrants.demo_teams(),
        length=length,
        secret=FIXED_SEED,
        computed_by=computed_by,
        layouts=boards[:: max(1, len(boards) // LAYOUT_COUNT)][:LAYOUT_COUNT],
    )
