"""Tournaments, and the teams that enter them."""

from __future__ import annotations

from typing import TYPE_CHECKING

from django.conf import settings
from django.core.validators import MaxValueValidator, MinValueValidator
from django.db import models
from django.db.models import Q
from django.urls import reverse
from django.utils import timezone

from tournament.courses.models import FIRST, Course
from tournament.database.fields import ExactField
from tournament.tournaments.states import (
    ENTRY_TRANSITIONS,
    LIVE_STATES,
    TOURNAMENT_TRANSITIONS,
    EntryState,
    TournamentState,
)

if TYPE_CHECKING:
    from tournament.agents.models import Team

MIN_LENGTH, MAX_LENGTH = 4, 6000
MAX_ROUNDS = 10
MAX_NAME = 60


class Backend(models.TextChoices):
    """Where agents run; the results of one tournament all come from the same backend."""

    WASM = "wasm", "Sandbox"
    NATIVE = "native", "Native"
    PROCESS = "process", "Light isolation"


class ComputedBy(models.TextChoices):
    """Whose machines may play a tournament's jobs."""

    SERVER = "server", "This server only"
    TRUSTED = "trusted", "Trusted hosts"
    VOLUNTEERS = "volunteers", "All volunteers"
    DEADLINE = "deadline", "Trusted hosts; all volunteers once submissions have closed"
    PROJECT = "project", "Hosts of an official BOINC project"


class RulesName(models.TextChoices):
    MODERN = "modern", "Modern"
    CLASSIC = "classic", "Classic"


class Tournament(models.Model):
    """A round robin between teams; everything that decides its results is fixed when it starts."""

    TRANSITIONS = TOURNAMENT_TRANSITIONS

    course = models.ForeignKey(
        Course, on_delete=models.PROTECT, default=FIRST, related_name="tournaments"
    )
    name = models.CharField(max_length=MAX_NAME)
    # Names that people would take for the same are the same (see accounts.names).
    name_key = ExactField(max_length=160, editable=False)
    slug = models.SlugField(max_length=90, unique=True)
    state = models.CharField(
        max_length=10, choices=TournamentState.choices, default=TournamentState.DRAFT
    )
    all_ready = models.BooleanField(default=True)
    teams = models.ManyToManyField("agents.Team", blank=True, related_name="+")
    counts = models.BooleanField(default=True)
    rules = models.CharField(max_length=10, choices=RulesName.choices, default=RulesName.MODERN)
    limits = models.JSONField(default=dict, blank=True)
    backend = models.CharField(max_length=10, choices=Backend.choices)
    computed_by = models.CharField(
        max_length=10, choices=ComputedBy.choices, default=ComputedBy.DEADLINE
    )
    # What else decides a result, pinned at the start; empty where the backend has no such thing.
    image = models.CharField(max_length=64, blank=True, default="", editable=False)
    wasmtime = models.CharField(max_length=20, blank=True, default="", editable=False)
    engine_version = models.CharField(max_length=20, blank=True, default="", editable=False)
    rules_version = models.CharField(max_length=20, blank=True, default="", editable=False)
    layouts = models.JSONField(default=list)
    length = models.PositiveIntegerField(
        default=1200, validators=[MinValueValidator(MIN_LENGTH), MaxValueValidator(MAX_LENGTH)]
    )
    rounds = models.PositiveSmallIntegerField(
        default=1, validators=[MinValueValidator(1), MaxValueValidator(MAX_ROUNDS)]
    )
    submissions_close_at = models.DateTimeField(null=True, blank=True)
    # The key of every match's seed: unknown until the end, so that nobody plays a match ahead.
    secret = models.CharField(max_length=64, editable=False)
    created_by = models.ForeignKey(
        settings.AUTH_USER_MODEL,
        on_delete=models.PROTECT,
        null=True,
        blank=True,
        related_name="+",
    )
    created_at = models.DateTimeField(default=timezone.now, editable=False)
    # When somebody told it to start, if it had to wait for checks; later uploads do not count.
    start_asked_at = models.DateTimeField(null=True, editable=False)
    started_at = models.DateTimeField(null=True, editable=False)
    finished_at = models.DateTimeField(null=True, editable=False)

    class Meta:
        ordering = ["-created_at", "-pk"]
        indexes = [models.Index(fields=["state", "finished_at"], name="tournament_by_state")]
        constraints = [
            models.UniqueConstraint(fields=["course", "name_key"], name="tournament_named_once"),
            models.CheckConstraint(
                condition=Q(length__gte=MIN_LENGTH, length__lte=MAX_LENGTH),
                name="tournament_length_is_bounded",
            ),
            models.CheckConstraint(
                condition=Q(rounds__gte=1, rounds__lte=MAX_ROUNDS),
                name="tournament_rounds_are_bounded",
            ),
            models.CheckConstraint(
                condition=Q(state__in=TournamentState.values), name="tournament_state_is_known"
            ),
            models.CheckConstraint(
                condition=Q(state__in=["draft", "starting", "cancelled"])
                | Q(started_at__isnull=False),
                name="tournament_under_way_has_started",
            ),
        ]

    def __str__(self) -> str:
        return self.name

    def get_absolute_url(self) -> str:
        return reverse("tournaments:detail", args=[self.slug])

    @property
    def is_live(self) -> bool:
        return self.state in LIVE_STATES

    @property
    def has_ended(self) -> bool:
        return self.state in (TournamentState.FINISHED, TournamentState.CANCELLED)


class Entry(models.Model):
    """A team's place in a tournament; it pins one version of the team's agent."""

    TRANSITIONS = ENTRY_TRANSITIONS

    tournament = models.ForeignKey(Tournament, on_delete=models.CASCADE, related_name="entries")
    team = models.ForeignKey("agents.Team", on_delete=models.PROTECT, related_name="entries")
    agent = models.ForeignKey("agents.Agent", on_delete=models.PROTECT, related_name="entries")
    number = models.PositiveSmallIntegerField()
    state = models.CharField(max_length=12, choices=EntryState.choices, default=EntryState.ACTIVE)
    reason = models.CharField(max_length=200, blank=True, default="")

    class Meta:
        ordering = ["tournament", "number"]
        constraints = [
            models.UniqueConstraint(fields=["tournament", "team"], name="team_enters_once"),
            models.UniqueConstraint(fields=["tournament", "number"], name="entry_number_is_unique"),
            models.CheckConstraint(
                condition=Q(state__in=EntryState.values), name="entry_state_is_known"
            ),
        ]

    def __str__(self) -> str:
        return f"{self.team} in {self.tournament}"

    @property
    def is_active(self) -> bool:
        return self.state == EntryState.ACTIVE


class Participant(models.Model):
    """Somebody who was in the team when the tournament began; who comes or goes later changes
    nothing in it."""

    entry = models.ForeignKey(Entry, on_delete=models.CASCADE, related_name="participants")
    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="participations"
    )
    is_lead = models.BooleanField(default=False)
    joined_at = models.DateTimeField()

    class Meta:
        ordering = ["entry", "joined_at", "pk"]
        constraints = [
            models.UniqueConstraint(fields=["entry", "user"], name="person_enters_once"),
        ]

    def __str__(self) -> str:
        return f"{self.user} for {self.entry}"

    @property
    def team(self) -> Team:
        return self.entry.team
