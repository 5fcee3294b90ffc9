"""Models for teams, their members and invitations, and their submissions and checks."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.core import signing
from django.db import models
from django.urls import reverse
from django.utils import timezone

from pacman_engine.trials.plan import Level
from tournament.core.background.mail import Mail
from tournament.core.background.work import Work
from tournament.core.database.fields import ExactField
from tournament.core.http.arrival_time import arrival_time
from tournament.core.sentences import (
    StoredSentence,
)
from tournament.domain.accounts.names import same_name_key
from tournament.domain.courses.models import FIRST, MAX_TEXT, Course, Enrolment

from .states import AgentState, InvitationState

MAX_TEAM_NAME = 40
MAX_NOTE = 100
INVITATION_LIFE = timedelta(days=14)
LINK_SALT = "tournament.agents.invitation"


class Ranking(models.TextChoices):
    """The staff's choice of whether a team is ranked. `ranking.py` applies it."""

    BY_MEMBERS = ""
    RANKED = "ranked"
    UNRANKED = "unranked"
    # Ranked, because it was before an upgrade. Staff have not confirmed that yet.
    UNCONFIRMED = "unconfirmed"


class Team(models.Model):
    """A group of students who submit code together. A team is deleted only with its course."""

    course = models.ForeignKey(
        Course, on_delete=models.PROTECT, default=FIRST, related_name="teams"
    )
    name = models.CharField(max_length=MAX_TEAM_NAME)
    name_key = ExactField(max_length=160, editable=False)
    slug = models.SlugField(max_length=60, unique=True)
    # The `name_key` from before the team's first rename. Roster imports still match against it.
    former_key = ExactField(max_length=160, blank=True, default="", editable=False)
    # The team's earlier slugs, oldest first. No other team gets them.
    former_slugs = models.JSONField(null=True, default=None, editable=False)
    # The person's name that a neutral `name` stands for. Only staff see it.
    private_name = models.CharField(
        max_length=MAX_TEAM_NAME, blank=True, default="", db_default="", editable=False
    )
    # Staff have chosen to show this name, although it may be a person's.
    is_name_confirmed = models.BooleanField(default=False, db_default=False, editable=False)
    # A baseline is an opponent provided by the course. It has no members and no rank.
    is_baseline = models.BooleanField(default=False)
    # A baseline's position in the course's order of strength, weakest first. See `BY_STRENGTH`.
    strength = models.PositiveSmallIntegerField(null=True, editable=False)
    # The staff provided the code of this team while it had no members. The first member who joins
    # clears the flag.
    plays_without_members = models.BooleanField(default=False, db_default=False)
    # Only baselines and teams that play without members can be retired.
    retired = models.BooleanField(default=False)
    ranking = models.CharField(
        max_length=12, choices=Ranking, default="", db_default="", editable=False
    )
    allows_practice = models.BooleanField(default=False, db_default=False)
    # The secret in the team's join link. It is empty while the link is turned off.
    join_token = ExactField(max_length=32, blank=True, default="", db_default="", editable=False)
    created_at = models.DateTimeField(auto_now_add=True)
    members = models.ManyToManyField(
        settings.AUTH_USER_MODEL, through="Membership", related_name="teams"
    )

    class Meta:
        ordering = ["name"]
        constraints = [
            models.UniqueConstraint(fields=["course", "name_key"], name="team_named_once")
        ]

    def __str__(self) -> str:
        return self.name

    def save(self, *args: Any, **kwargs: Any) -> None:
        self.name_key = same_name_key(self.name)
        super().save(*args, **kwargs)

    def get_absolute_url(self) -> str:
        return reverse("agents:team", args=[self.slug])

    @property
    def known_as(self) -> str:
        """The name that the team has in the staff's own files, such as a download."""
        return self.private_name or self.name

    @property
    def name_for_staff(self) -> str:
        return f"{self.name} ({self.private_name})" if self.private_name else self.name


BY_STRENGTH = (models.F("strength").asc(nulls_last=True), "pk")
"""The order of baselines, weakest first. New ones come last until they are given a position."""
COMPETES = models.Q(memberships__isnull=False) | models.Q(plays_without_members=True, retired=False)
"""Filter for the teams in `PLAYS` that are not baselines."""
PLAYS = COMPETES | models.Q(is_baseline=True, retired=False)
"""Filter for the teams that enter automatically when a tournament is open to all teams.

Any other team plays only if an instructor selects it.
"""


class Membership(models.Model):
    """A user's membership of a team, at most one per course. The team lead may remove members."""

    course = models.ForeignKey(Course, on_delete=models.PROTECT, default=FIRST, related_name="+")
    team = models.ForeignKey(Team, on_delete=models.PROTECT, related_name="memberships")
    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="memberships"
    )
    is_lead = models.BooleanField(default=False)
    joined_at = models.DateTimeField(auto_now_add=True)

    class Meta:
        ordering = ["joined_at", "pk"]
        constraints = [models.UniqueConstraint(fields=["course", "user"], name="one_team_a_course")]

    def __str__(self) -> str:
        return f"{self.user} in {self.team}"

    def save(self, *args: Any, **kwargs: Any) -> None:
        self.course_id = self.team.course_id
        super().save(*args, **kwargs)


class Invitation(models.Model):
    """An invitation to join a team, either for a specific user or for anyone who has the link."""

    team = models.ForeignKey(Team, on_delete=models.CASCADE, related_name="invitations")
    invitee = models.ForeignKey(
        settings.AUTH_USER_MODEL,
        on_delete=models.CASCADE,
        null=True,
        blank=True,
        related_name="invitations",
    )
    email = models.EmailField(blank=True, default="")
    invited_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.SET_NULL, null=True, related_name="+"
    )
    state = models.CharField(max_length=10, choices=InvitationState, default=InvitationState.OPEN)
    created_at = models.DateTimeField(auto_now_add=True)
    expires_at = models.DateTimeField()
    answered_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        ordering = ["-created_at", "-pk"]
        indexes = [models.Index(fields=["team", "state"])]

    def __str__(self) -> str:
        return f"{self.invitee or self.email} into {self.team}"

    @property
    def is_open(self) -> bool:
        return self.state == InvitationState.OPEN and self.expires_at > arrival_time()

    @property
    def address(self) -> str:
        """The email address of the invited person; empty if their account has none."""
        return self.invitee.address if self.invitee else self.email

    @property
    def link(self) -> str:
        """The URL for accepting the invitation. It never changes, and is a bearer token."""
        token = signing.Signer(salt=LINK_SALT).sign(str(self.pk))
        return settings.SITE_URL + reverse("agents:invitation", args=[token])

    @staticmethod
    def of_link(token: str) -> int | None:
        """Return the invitation's primary key, or None if the token's signature is invalid."""
        try:
            return int(signing.Signer(salt=LINK_SALT).unsign(token))
        except signing.BadSignature:
            return None


class TeamInvitationMail(Mail):
    invitation = models.OneToOneField(Invitation, on_delete=models.CASCADE, related_name="mail")

    def __str__(self) -> str:
        return f"email for invitation {self.invitation_id}"

    @property
    def address(self) -> str:
        return self.invitation.address


class Agent(models.Model):
    """A submission: one version of a team's code, kept in the file store under its SHA-256."""

    team = models.ForeignKey(Team, on_delete=models.PROTECT, related_name="agents")
    version = models.PositiveIntegerField()
    sha256 = models.CharField(max_length=64)
    filename = models.CharField(max_length=100)
    # The uploader's description of this version. Only the team and the staff see it.
    note = models.CharField(max_length=MAX_NOTE, blank=True, default="", db_default="")
    size = models.PositiveIntegerField(help_text="Bytes of the archive in the store.")
    state = models.CharField(max_length=10, choices=AgentState, default=AgentState.CHECKING)
    uploaded_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.SET_NULL, null=True, related_name="+"
    )
    uploaded_at = models.DateTimeField(default=timezone.now)
    # The code needs a module that the sandbox lacks, so it can play only in native tournaments.
    native_only = models.BooleanField(default=False)
    # An instructor has made the source code public.
    published = models.BooleanField(default=False, db_default=False, db_index=True)
    # The time of its first publication, after which other teams may use its code.
    published_at = models.DateTimeField(null=True, default=None, editable=False)
    consent_at = models.DateTimeField()
    # The instructor who provided the code on behalf of the team, at `consent_at`. `uploaded_by` is
    # then empty, because it names an author. `uploaded_at` may be backdated to a deadline.
    added_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.SET_NULL, null=True, related_name="+"
    )
    is_imported = models.BooleanField(default=False, db_default=False)

    class Meta:
        ordering = ["-version"]
        constraints = [
            models.UniqueConstraint(fields=["team", "version"], name="agent_version_once")
        ]
        indexes = [
            models.Index(fields=["team", "state", "version"], name="agent_by_state"),
            models.Index(fields=["team", "uploaded_at"], name="agent_by_time"),
        ]

    def __str__(self) -> str:
        return f"{self.team} v{self.version}"

    def get_absolute_url(self) -> str:
        return reverse("agents:agent", args=[self.pk])

    @property
    def level(self) -> Level | None:
        """The level reached so far in trial matches, or None. Only for the team and the staff."""
        trial: Trial | None = getattr(self, "trial", None)
        if trial is None or not trial.level:
            return None
        level = Level(**trial.level)
        was_cut_short = trial.is_over and not level.is_final
        return replace(level, is_final=True, is_minimum=True) if was_cut_short else level


class UploadKey(models.Model):
    """A client's idempotency key, with the submission that its upload created or repeated.

    `digest` is the SHA-256 of the team's primary key and the key.
    """

    agent = models.ForeignKey(Agent, on_delete=models.CASCADE, related_name="+")
    digest = models.CharField(max_length=64, unique=True)

    def __str__(self) -> str:
        return f"upload key {self.digest[:8]}"


class Choice(models.Model):
    """A team's choice of its active submission. If `agent` is None, the newest version is active.

    A later upload becomes active as soon as it passes its check (see `active_version`).
    """

    team = models.ForeignKey(Team, on_delete=models.PROTECT, related_name="choices")
    agent = models.ForeignKey(Agent, on_delete=models.PROTECT, null=True, related_name="+")
    chosen_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.SET_NULL, null=True, related_name="+"
    )
    chosen_at = models.DateTimeField(default=timezone.now)

    class Meta:
        ordering = ["-pk"]

    def __str__(self) -> str:
        return f"{self.agent or 'the newest version'} plays for {self.team}"


class Check(Work):
    """The background task that checks a submission. `report` is updated while the check runs."""

    agent = models.OneToOneField(Agent, on_delete=models.CASCADE, related_name="check_row")
    report = models.JSONField(default=dict)
    gif_sha256 = models.CharField(max_length=64, blank=True, default="")

    def __str__(self) -> str:
        return f"check of {self.agent}"


class Trial(Work):
    """Full-length trial matches for a submission that passed its check."""

    agent = models.OneToOneField(Agent, on_delete=models.CASCADE, related_name="trial")
    report = models.JSONField(default=dict)  # in the format of `pacman_engine.trials.plan`
    # A copy of the report's `level`, so that lists of submissions need not load the reports.
    level = models.JSONField(null=True, default=None)
    # The CPU time that the trial has used, which decides whose turn it is.
    worker_seconds = models.FloatField(default=0.0, db_default=0.0)
    # The retention period after which the replays and logs were removed.
    pruned_after_days = models.PositiveIntegerField(null=True, default=None)

    def __str__(self) -> str:
        return f"trial matches of {self.agent}"


class ImportedSubmitter(models.Model):
    """The outcome of the last import for one submitter in a learning platform's downloads.

    `key` and `name` are SHA-256 digests, because the original values identify a person.
    """

    course = models.ForeignKey(Course, on_delete=models.PROTECT, related_name="+")
    key = models.CharField(max_length=64)
    name = models.CharField(max_length=64)
    # None if the instructor skipped the submission.
    team = models.ForeignKey(Team, on_delete=models.PROTECT, null=True, related_name="+")
    sha256 = models.CharField(max_length=64)
    submitted_at = models.DateTimeField(null=True)
    # Maps the ID of each enrolment that matched to the ID of that person's team, or None.
    people = models.JSONField(default=dict)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["course", "key"], name="submitter_once")]

    def __str__(self) -> str:
        return f"submitter {self.key[:8]}"

    @staticmethod
    def digest(value: str | list[str]) -> str:
        """Return the SHA-256 under which a submitter's key or list of names is stored."""
        return hashlib.sha256(ascii(value).encode()).hexdigest()


class MergedAccount(models.Model):
    """A duplicate account or roster entry that was merged into `person`.

    The row keeps the roster details that the merge replaced, so that files which still contain them
    are matched to `person`.
    """

    person = models.ForeignKey(Enrolment, on_delete=models.CASCADE, related_name="merges")
    # None if the duplicate was a roster entry without an account, or if the account was deleted.
    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.SET_NULL, null=True, related_name="merges"
    )
    email = models.CharField(max_length=254, blank=True)
    login = models.CharField(max_length=MAX_TEXT, blank=True)
    number = models.CharField(max_length=MAX_TEXT, blank=True)
    roster_team = models.CharField(max_length=MAX_TEXT, blank=True)
    merged_at = models.DateTimeField(default=timezone.now)

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return self.user.username if self.user else self.email or self.login or self.number

    @property
    def identifiers(self) -> list[tuple[str, str]]:
        """The duplicate's (enrolment field, value) pairs, such as ("login", "jo42")."""
        pairs = [("email", self.email), ("login", self.login), ("number", self.number)]
        pairs.append(("email", self.user.address if self.user else ""))
        return [(name, value) for name, value in pairs if value]


class PendingDeletion(models.Model):
    """A closed account, which is erased once the courses that have its grades are archived."""

    user = models.OneToOneField(
        settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="pending_deletion"
    )
    # The IDs of those courses. They are no foreign keys, so that the row outlives a deleted course.
    courses = models.JSONField()
    requested_at = models.DateTimeField(default=timezone.now)

    def __str__(self) -> str:
        return f"deletion of user {self.user_id}"


class CourseEvent(StoredSentence):
    """An entry in a course's append-only activity log. Each tournament has a log of its own."""

    course = models.ForeignKey(Course, on_delete=models.PROTECT, related_name="events")
    at = models.DateTimeField(default=timezone.now, editable=False)
    actor = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="+")
    sentence = models.CharField(max_length=500)
    agent = models.ForeignKey(Agent, on_delete=models.PROTECT, null=True, related_name="+")

    class Meta:
        ordering = ["-at", "-pk"]

    def __str__(self) -> str:
        return self.sentence
