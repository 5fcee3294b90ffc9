"""Models for a course's game, its libraries, and the checks that follow a change."""

from __future__ import annotations

from typing import Any

from django.conf import settings
from django.db import models
from django.utils import timezone

from pacman_engine.layouts.maze_names import BUILT_IN
from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.rules import Rules
from pacman_engine.rules.options import MAX_RULES_NAME_LENGTH
from pacman_engine.teams.limits import TimeLimits
from tournament.core.background.work import Work
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.conditions import Conditions


class CourseGame(models.Model):
    """The game that a course plays. A course without a row plays the defaults."""

    course = models.OneToOneField(Course, on_delete=models.PROTECT, related_name="game")
    rules = models.CharField(max_length=MAX_RULES_NAME_LENGTH, default=DEFAULT_GAME.rules.name)
    length = models.PositiveIntegerField(default=DEFAULT_GAME.length)
    limits = models.JSONField(default=dict, blank=True)
    # Names of layouts and mazes, as in `Tournament.layouts`. Empty means every offered layout.
    layouts = models.JSONField(default=list, blank=True)
    # The generator for seeds that staff enter, and for students' `--layout RANDOM`.
    maze_dialect = models.CharField(max_length=20, default=BUILT_IN)
    # The SHA-256 of one of the course's `libraries`, or empty.
    library = models.CharField(max_length=64, blank=True, default="")

    def __str__(self) -> str:
        return f"game of {self.course}"

    @property
    def rule_set(self) -> Rules:
        return Rules.named(self.rules)

    @property
    def conditions(self) -> Conditions:
        return Conditions.of(settings.SANDBOX, vars(self))

    def document(self) -> dict[str, Any]:
        """Return the game as JSON data, like `Game.document`, without loading the library."""
        return {
            "rules": self.rules,
            "length": self.length,
            "limits": TimeLimits.parse(self.limits).document(),
            **({"library": self.library} if self.library else {}),
        }


class CourseLibrary(models.Model):
    """A library that a course has or has had. It is kept, because replays name it."""

    course = models.ForeignKey(Course, on_delete=models.PROTECT, related_name="libraries")
    sha256 = models.CharField(max_length=64)
    added_at = models.DateTimeField(default=timezone.now, editable=False)

    class Meta:
        ordering = ["-added_at", "-pk"]
        constraints = [
            models.UniqueConstraint(fields=["course", "sha256"], name="library_stored_once")
        ]

    def __str__(self) -> str:
        return f"library {self.sha256[:12]} of {self.course}"


OF_COURSE = {"setup": ""}
"""Filter for the re-checks with the course's game, which its next change replaces."""


class Recheck(Work):
    """A submission's further check, with the course's changed game or a tournament's conditions."""

    agent = models.ForeignKey(
        "agents.Agent",
        on_delete=models.CASCADE,
        related_name="rechecks",
        related_query_name="recheck",
    )
    # A tournament's `Conditions` and their `key`. All three are empty for the course's game.
    conditions = models.JSONField(null=True, default=None)
    setup = models.CharField(max_length=64, blank=True, default="", db_default="")
    library = models.CharField(max_length=64, blank=True, default="", db_default="")
    # Set if the team learnt the outcome at the upload, and a failure is the team's to fix.
    is_from_upload = models.BooleanField(default=False, db_default=False)
    was_rejected = models.BooleanField(default=False)
    # The error as in a check's report. None if the submission passes, or is still to be checked.
    fault = models.JSONField(null=True, default=None)
    needs_numpy = models.BooleanField(default=False)

    class Meta(Work.Meta):
        constraints = [
            models.UniqueConstraint(fields=["agent", "setup", "library"], name="rechecked_once")
        ]

    def __str__(self) -> str:
        return f"re-check of {self.agent}"

    @classmethod
    def under(cls, conditions: Conditions, agent: int, **fields: Any) -> Recheck:
        return cls(agent_id=agent, conditions=conditions._asdict(), **conditions.key, **fields)
