"""Models for tournaments, their entries and their participants."""

from __future__ import annotations

from copy import copy
from datetime import UTC, datetime
from typing import TYPE_CHECKING

from django.conf import settings
from django.core.validators import MaxValueValidator, MinValueValidator
from django.db import models
from django.db.models import Q
from django.urls import reverse
from django.utils import timezone

from pacman_engine.rules import MODERN
from pacman_engine.rules.options import MAX_RULES_NAME_LENGTH
from tournament.core.database.fields import ExactField
from tournament.core.obstacles import Obstacle
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.bracket import DRAW_RULE
from tournament.domain.tournaments.formats import (
    DRAW_POINTS,
    WIN_POINTS,
    RankedBy,
    Schedule,
    System,
)
from tournament.domain.tournaments.settings_table import (
    DEFAULT_LENGTH,
    MAX_LENGTH,
    MAX_NAME,
    MAX_ROUNDS,
    MIN_LENGTH,
    Backend,
    ComputedBy,
)
from tournament.domain.tournaments.states import (
    ENTRY_TRANSITIONS,
    LIVE_STATES,
    TOURNAMENT_TRANSITIONS,
    EntryState,
    TournamentState,
)
from tournament.domain.tournaments.visibility import Visibility

if TYPE_CHECKING:
    from tournament.domain.agents.models import Team

MAX_REASON = 200
HIDDEN = datetime(2000, 1, 1, tzinfo=UTC)
"""A `shown_until` value so far in the past that it hides all results."""


class Tournament(models.Model):
    """A competition between a course's teams. All that affects results is fixed at the start."""

    TRANSITIONS = TOURNAMENT_TRANSITIONS

    course = models.ForeignKey(
        Course, on_delete=models.PROTECT, default=FIRST, related_name="tournaments"
    )
    name = models.CharField(max_length=MAX_NAME)
    # Prevents duplicate names that look the same (see `accounts.names`).
    name_key = ExactField(max_length=160, editable=False)
    slug = models.SlugField(max_length=90, unique=True)
    state = models.CharField(
        max_length=10, choices=TournamentState.choices, default=TournamentState.DRAFT
    )
    all_ready = models.BooleanField(default=True)
    teams = models.ManyToManyField("agents.Team", blank=True, related_name="+")
    # With `all_ready`, the primary keys of the baselines that take part. None means all baselines
    # that are not retired.
    baselines = models.JSONField(null=True, blank=True, default=None)
    counts = models.BooleanField(default=True)
    rules = models.CharField(max_length=MAX_RULES_NAME_LENGTH, default=MODERN.name)
    # The SHA-256 of the course's library at the start, or empty.
    library = models.CharField(max_length=64, blank=True, default="", db_default="", editable=False)
    limits = models.JSONField(default=dict, blank=True)
    backend = models.CharField(max_length=10, choices=Backend.choices)
    computed_by = models.CharField(
        max_length=10, choices=ComputedBy.choices, default=ComputedBy.DEADLINE
    )
    # Versions that also affect results, pinned at the start. Empty if the backend does not use
    # them.
    image = models.CharField(max_length=64, blank=True, default="", editable=False)
    wasmtime = models.CharField(max_length=20, blank=True, default="", editable=False)
    engine_version = models.CharField(max_length=20, blank=True, default="", editable=False)
    rules_version = models.CharField(max_length=20, blank=True, default="", editable=False)
    layouts = models.JSONField(default=list)
    length = models.PositiveIntegerField(
        default=DEFAULT_LENGTH,
        validators=[MinValueValidator(MIN_LENGTH), MaxValueValidator(MAX_LENGTH)],
    )
    rounds = models.PositiveSmallIntegerField(
        default=1, validators=[MinValueValidator(1), MaxValueValidator(MAX_ROUNDS)]
    )
    system = models.CharField(max_length=12, choices=System, default=System.ROUND_ROBIN)
    group_size = models.PositiveSmallIntegerField(default=Schedule.group_size)
    finalists = models.PositiveSmallIntegerField(default=Schedule.finalists)
    # The source of a knockout's seeds (see `seed_sources.py`). Slugs are never reused, so a deleted
    # tournament is noticed.
    seeded_from = models.CharField(max_length=90, blank=True, default="", db_default="")
    # Set while nobody has chosen that source, so that it follows what the course grades.
    has_default_seeds = models.BooleanField(default=False, db_default=False, editable=False)
    top = models.PositiveSmallIntegerField(null=True, blank=True)
    third_place = models.BooleanField(default=False, db_default=False)
    ranked_by = models.CharField(
        max_length=8, choices=RankedBy, default=RankedBy.PAIRINGS, db_default=RankedBy.PAIRINGS
    )
    # The points for a pairing or for a match, whichever ranks the teams.
    win_points = models.FloatField(default=WIN_POINTS, db_default=WIN_POINTS)
    draw_points = models.FloatField(default=DRAW_POINTS, db_default=DRAW_POINTS)
    # Approximate number of jobs still to be paired. The tournament cannot finish until this is 0.
    unpaired = models.PositiveIntegerField(default=0, editable=False)
    submissions_close_at = models.DateTimeField(null=True, blank=True)
    # The length of the late window, and its end, which follows the deadline until the start.
    late_hours = models.PositiveSmallIntegerField(null=True, blank=True)
    late_until = models.DateTimeField(null=True, editable=False)
    starts_itself = models.BooleanField(default=False)
    # The deadline for which reminders have already been sent.
    reminded_of = models.DateTimeField(null=True, editable=False)
    series = models.ForeignKey(
        "series.Series", on_delete=models.PROTECT, null=True, blank=True, related_name="nights"
    )
    night = models.DateField(null=True, blank=True)
    # Jobs that finish after this time are visible only to staff until `public_at`. None means that
    # all results are public.
    shown_until = models.DateTimeField(null=True, blank=True)
    public_at = models.DateTimeField(null=True, blank=True)
    # Set while the results are public only by default, so that grading the tournament hides them.
    hides_if_graded = models.BooleanField(default=False, db_default=False, editable=False)
    # Every match's seed is derived from this secret. It is hidden until the end, so that nobody can
    # play a match in advance.
    secret = models.CharField(max_length=64, editable=False)
    # Set by the `run` command, which plays a new tournament whenever its submissions change. The
    # random choices of a pairing then depend only on the secret and on the two teams, and results
    # are copied from earlier tournaments where possible. The secret is never published.
    incremental = models.BooleanField(default=False, db_default=False, editable=False)
    created_by = models.ForeignKey(
        settings.AUTH_USER_MODEL,
        on_delete=models.PROTECT,
        null=True,
        blank=True,
        related_name="+",
    )
    created_at = models.DateTimeField(default=timezone.now, editable=False)
    # The time when the start was requested, if it had to wait for checks. Later uploads do not
    # count.
    start_asked_at = models.DateTimeField(null=True, editable=False)
    # The keys of the obstacles that the person who requested that start has confirmed.
    confirmed = models.JSONField(null=True, editable=False)
    # What the automatic start waits for or, after the start, the timed release. See `obstacles`.
    waits_for = models.JSONField(null=True, editable=False)
    started_at = models.DateTimeField(null=True, editable=False)
    finished_at = models.DateTimeField(null=True, editable=False)

    shows_all = False
    restored: ReplacedSubmission | None = None

    class Meta:
        ordering = ["-created_at", "-pk"]
        indexes = [models.Index(fields=["state", "finished_at"], name="tournament_by_state")]
        constraints = [
            models.UniqueConstraint(fields=["course", "name_key"], name="tournament_named_once"),
            models.UniqueConstraint(fields=["series", "night"], name="night_runs_once"),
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
    def main_url(self) -> str:
        """The URL of this tournament's staff page, or of its season page if it is in a series."""
        if self.series_id:
            return reverse("series:season", args=[self.series_id])
        return self.get_absolute_url()

    @property
    def obstacles(self) -> list[Obstacle]:
        """The obstacles to the start or the release, as the master process last found them."""
        return [Obstacle(*map(one.get, Obstacle._fields)) for one in self.waits_for or ()]

    @property
    def is_live(self) -> bool:
        return self.state in LIVE_STATES

    @property
    def has_ended(self) -> bool:
        return self.state in (TournamentState.FINISHED, TournamentState.CANCELLED)

    @property
    def schedule(self) -> Schedule:
        return Schedule(*(getattr(self, name) for name in vars(Schedule())))

    @property
    def is_knockout(self) -> bool:
        return self.system == System.KNOCKOUT

    @property
    def has_qualification(self) -> bool:
        return self.is_knockout and bool(self.top)

    @property
    def draw_rule(self) -> str:
        return DRAW_RULE if self.is_knockout else ""

    @property
    def has_feed(self) -> bool:
        """True while pages must poll for new results.

        That includes a finished knockout with hidden results, which the projector view can reveal.
        """
        is_finished = self.state == TournamentState.FINISHED
        return self.is_live or (self.is_knockout and is_finished and self.withholds)

    @property
    def unplayed_layouts_note(self) -> str:
        if self.system != System.BASELINES or len(self.layouts) <= 2 * self.rounds:
            return ""
        return (
            f"Every team plays the same {2 * self.rounds} of the {len(self.layouts)} layouts."
            f" Covering all of them takes {-(-len(self.layouts) // 2)} rounds."
        )

    @property
    def visibility(self) -> Visibility:
        moments = self.started_at, self.finished_at, timezone.now()
        return Visibility(self.shown_until, self.state, *moments, self.shows_all)

    @property
    def withholds(self) -> bool:
        return self.visibility.withholds

    @property
    def is_hidden(self) -> bool:
        return self.visibility.is_hidden

    @property
    def cutoff(self) -> datetime | None:
        return self.visibility.cutoff

    def shows(self, moment: datetime | None) -> bool:
        return self.visibility.shows(moment)

    @property
    def follows_weekly_rule(self) -> bool:
        """True if the weekly rule of the tournament's series will release its hidden results."""
        series = self.series
        due = series.next_publication_at if series else None
        if series is None or due is None or self.state == TournamentState.CANCELLED:
            return False
        if self.public_at and (self.public_at != series.public_at or self.public_at <= due):
            return False
        return not self.events.filter(action=Action.WEEKLY_PUBLICATION).exists()

    def in_full(self) -> Tournament:
        """Return a copy of this tournament that also shows hidden results.

        The copy is meant for staff pages and for scheduling further jobs.
        """
        whole = copy(self)
        whole.shows_all = True
        return whole

    def as_restored(self, earlier: ReplacedSubmission) -> Tournament:
        """Return a copy whose standings and marks count the replaced submission `earlier` again."""
        preview = self.in_full()
        preview.restored = earlier
        return preview

    def in_public(self) -> Tournament:
        """Return a copy of this tournament that omits hidden results, even for staff."""
        public = copy(self)
        public.shows_all = False
        return public


class Entry(models.Model):
    """A team's entry in a tournament, pinned to one of the team's submissions."""

    TRANSITIONS = ENTRY_TRANSITIONS

    tournament = models.ForeignKey(Tournament, on_delete=models.CASCADE, related_name="entries")
    team = models.ForeignKey("agents.Team", on_delete=models.PROTECT, related_name="entries")
    agent = models.ForeignKey("agents.Agent", on_delete=models.PROTECT, related_name="entries")
    number = models.PositiveSmallIntegerField()  # in a knockout, the seed
    # Set if that seed is known to come from a rank, and not from a random choice.
    has_earned_seed = models.BooleanField(default=False, db_default=False, editable=False)
    state = models.CharField(max_length=12, choices=EntryState.choices, default=EntryState.ACTIVE)
    reason = models.CharField(max_length=MAX_REASON, blank=True, default="")
    # Set if the team was removed from all runs of the series, so that it enters no further run.
    is_out_of_series = models.BooleanField(default=False, db_default=False, editable=False)
    group = models.PositiveSmallIntegerField(default=0)
    # These two fields reveal results that may be hidden, so both record when they took effect.
    in_final_since = models.DateTimeField(null=True)
    byes = models.JSONField(default=list)  # [round, ISO time] for each round with no opponent
    # Set for a submission that entered after the start. Its random choices need a secret that
    # nobody has seen, and it may need numpy, which the tournament's image may lack.
    secret = models.CharField(max_length=64, blank=True, default="", editable=False)
    image = models.CharField(max_length=64, blank=True, default="", editable=False)
    # Set if the submission entered after the start and its pairings count only for this team.
    one_sided = models.BooleanField(default=False, db_default=False, editable=False)
    # Set if the team itself joined in that way, so it is in no other team's schedule.
    joined_late = models.BooleanField(default=False, db_default=False, editable=False)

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

    def add_bye(self, number: int) -> None:
        self.byes.append([number, timezone.now().isoformat()])

    def byes_in(self, tournament: Tournament) -> list[int]:
        """Return the rounds in which this entry had a bye, except those that are still hidden."""
        return [number for number, at in self.byes if tournament.shows(datetime.fromisoformat(at))]


class ReplacedSubmission(models.Model):
    """An entry's earlier submission, whose pairings still count for its opponents.

    The fields have the values that the entry had while this submission played.
    """

    entry = models.ForeignKey(Entry, on_delete=models.CASCADE, related_name="replaced")
    agent = models.ForeignKey("agents.Agent", on_delete=models.PROTECT, related_name="+")
    secret = models.CharField(max_length=64, blank=True, default="", editable=False)
    image = models.CharField(max_length=64, blank=True, default="", editable=False)

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return f"{self.agent} in {self.entry.tournament}"


class Participant(models.Model):
    """A user who was in the team when the tournament started. Later team changes have no effect."""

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
