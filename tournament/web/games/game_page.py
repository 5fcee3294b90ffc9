"""Display data for the *Game* page."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from django.forms import BoundField

from pacman_engine.rules.options import OPTIONS
from pacman_engine.teams.library import Library
from tournament.core.files import store
from tournament.core.plurals import counted, listed
from tournament.domain.agents.models import Agent
from tournament.domain.games.libraries import load_library
from tournament.domain.tournaments.settings_table import LIMITS
from tournament.pipeline.submissions.rechecks import RecheckStatus, error_text
from tournament.web.layouts.svg import Drawing

from .forms import GameForm

MAX_MODULES = 30
MAX_PICTURES = 24  # keeps the page under 150 kB


@dataclass(frozen=True)
class GamePage:
    form: GameForm

    @property
    def options(self) -> list[BoundField]:
        return [field for field in self.form if field.name in OPTIONS]

    @property
    def limits(self) -> list[BoundField]:
        return [self.form[name] for name in LIMITS]

    @property
    def has_limit_errors(self) -> bool:
        return any(field.errors for field in self.limits)

    @property
    def shows_mazes(self) -> bool:
        return bool(
            self.form["mazes"].value() or self.form.errors.keys() & {"mazes", "maze_dialect"}
        )

    @property
    def layouts(self) -> list[tuple[str, bool, Drawing | None]]:
        """Each layout's name, whether it is ticked, and its picture."""
        ticked = set(self.form["layouts"].value() or ())
        return [
            (
                one.name,
                one.name in ticked,
                Drawing(one.text, has_food=False) if at < MAX_PICTURES else None,
            )
            for at, one in enumerate(self.form.choices.layouts)
        ]

    @property
    def has_field_errors(self) -> bool:
        return any(field.errors for field in self.form)

    @property
    def has_lost_file(self) -> bool:
        """True if the user must pick the library file again, because other fields had errors."""
        return bool(self.form.errors and self.form.cleaned_data.get("library"))

    @property
    def modules(self) -> str:
        return listed(self._library.modules, MAX_MODULES) if self._library else ""

    @property
    def is_library_missing(self) -> bool:
        return bool(self.form.game.library) and self._library is None

    @cached_property
    def _library(self) -> Library | None:
        try:
            return load_library(self.form.game.library)
        except store.Missing:
            return None


@dataclass(frozen=True)
class RecheckRow:
    agent: Agent
    outcome: str
    tone: str
    error: str = ""


@dataclass(frozen=True)
class RechecksCard:
    """The progress and outcome of rechecking submissions after the course's game changed."""

    status: RecheckStatus

    @property
    def total(self) -> int:
        return len(self.status.rows)

    @property
    def checked(self) -> int:
        return self.total - len(self.status.pending)

    @property
    def is_live(self) -> bool:
        return self.checked < self.total

    @property
    def progress(self) -> str:
        return f"{self.checked} of {counted(self.total, 'submission')} checked"

    @property
    def headline(self) -> str:
        passing = sum(len(self.status.done(was_rejected=one, passes=True)) for one in (False, True))
        verb = "passes" if passing == 1 else "pass"
        return f"{passing} of {counted(self.total, 'submission')} {verb} the check."

    @property
    def has_broken(self) -> bool:
        return bool(self.status.done(was_rejected=False, passes=False))

    @cached_property
    def rows(self) -> list[RecheckRow]:
        """A row for each rechecked submission, except those that passed both before and now."""
        done = self.status.done
        groups = (
            (done(was_rejected=False, passes=False), "Now fails", "tone-bad"),
            (self.status.unchecked, "Not checked (server error)", "tone-warn"),
            (done(was_rejected=True, passes=True), "Now accepted", "tone-good"),
            (done(was_rejected=True, passes=False), "Still rejected", ""),
        )
        return [
            RecheckRow(one.agent, outcome, tone, error_text(one))
            for rechecks, outcome, tone in groups
            for one in rechecks
        ]
