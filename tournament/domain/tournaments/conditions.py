"""The settings that decide whether code passes a check: backend, rules, time limits and library.

Layouts are not among them, because a check accepts code that passes on any layout. `Recheck`
belongs to a package above this one, so it is found through Django's registry.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from django.apps import apps
from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery, Value
from django.db.models.functions import Coalesce

from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.teams.limits import TimeLimits
from tournament.core import native_packages
from tournament.core.digests import repr_digest
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.late_code import late_code_can_enter
from tournament.domain.tournaments.models import Backend, Entry, Tournament
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState


class Conditions(NamedTuple):
    backend: str
    rules: str
    limits: dict[str, float]
    library: str

    @classmethod
    def of(cls, backend: str, game: Mapping[str, Any]) -> Conditions:
        """Read a game's document, or the fields of a `CourseGame` or a tournament."""
        limits = TimeLimits.parse(game.get("limits", {})).document()
        rules = game.get("rules", DEFAULT_GAME.rules.name)
        return cls(str(backend), rules, limits, game.get("library", ""))

    @classmethod
    def of_tournament(cls, tournament: Tournament, library: str) -> Conditions:
        """Return where the entrants play. In a draft, they get the course's `library`."""
        own = cls.of(tournament.backend, vars(tournament))
        return own._replace(library=library) if tournament.state == TournamentState.DRAFT else own

    @property
    def setup(self) -> str:
        """A digest of all but the library. For `native`, it changes with the installed packages."""
        packages = native_packages.folder_digest() if self.backend == Backend.NATIVE else ""
        return repr_digest((self.backend, self.rules, sorted(self.limits.items()), packages))

    @property
    def key(self) -> dict[str, str]:
        """The fields that identify a submission's `Recheck` under these conditions."""
        return {"setup": self.setup, "library": self.library}


def open_tournaments(course: int) -> QuerySet[Tournament]:
    """Return the tournaments that new code can still enter, oldest first."""
    is_upcoming = Q(state__in=(TournamentState.DRAFT, TournamentState.STARTING))
    found = Tournament.objects.filter(is_upcoming | late_code_can_enter(), course=course)
    return found.filter(incremental=False).order_by("pk")


def name_for_students(tournament: Tournament) -> str:
    """Return the name, unless the tournament is a draft that students have not been told of."""
    is_known = tournament.started_at or tournament.submissions_close_at
    return tournament.name if is_known else "an upcoming tournament"


def is_barred(tournament: Tournament) -> Exists:
    """Return a filter for the submissions that may not enter, because they fail where it plays.

    Before the start, these are only the ones whose team learnt of the failure at the upload. For
    any other failure, the start waits instead. After the start, they are all that have not entered.
    """
    setup = Conditions.of(tournament.backend, vars(tournament)).setup
    rechecks = apps.get_model("games.Recheck").objects
    failed = rechecks.filter(agent=OuterRef("pk"), setup=setup, fault__isnull=False)
    if tournament.state in STARTED_STATES:
        entered = Entry.objects.filter(tournament=tournament.pk).values("agent")
        return Exists(failed.filter(library=tournament.library).exclude(agent__in=entered))
    if tournament.state == TournamentState.STARTING:
        return Exists(failed.filter(library=tournament.library, is_from_upload=True))
    library = Subquery(Course.objects.filter(pk=tournament.course_id).values("game__library"))
    return Exists(failed.filter(library=Coalesce(library, Value("")), is_from_upload=True))
