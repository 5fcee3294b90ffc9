"""Models for accounts, their identities elsewhere, their emails, tokens and rate limits."""

from __future__ import annotations

import secrets
from typing import Any

from django.contrib.auth.models import AbstractUser, UserManager
from django.db import models
from django.utils import timezone

from tournament.core.background.mail import Mail
from tournament.core.database.fields import ExactField

from .names import MAX_USERNAME_LENGTH, clean_email, clean_username

MAX_SHOWN_NAME = 40
MAX_TOKEN_NAME = 60
_NOWHERE = "@nobody.invalid"


def no_address() -> str:
    """Return a unique placeholder for `User.email`, for a user who has no email address."""
    return secrets.token_hex(12) + _NOWHERE


class Role(models.TextChoices):
    STUDENT = "student", "Student"
    INSTRUCTOR = "instructor", "Instructor"


class Users(UserManager["User"]):
    """User manager that ignores case and surrounding spaces when it looks up a username."""

    def get_by_natural_key(self, username: str | None) -> User:
        return self.get(username=(username or "").strip().lower())

    @classmethod
    def normalize_email(cls, email: str | None) -> str:
        return clean_email(email or "")

    def create_user(
        self, username: str, email: str | None = None, password: str | None = None, **fields: Any
    ) -> User:
        """Create an account whose address the caller vouches for, as an operator's script does.

        Never pass an address that a visitor typed.
        """
        fields.setdefault("email_is_proved", True)
        return super().create_user(username, email, password, **fields)

    def is_name_taken(self, username: str) -> bool:
        return self.filter(models.Q(username=username) | models.Q(shown_key=username)).exists()


class User(AbstractUser):
    """A user account.

    Permissions come from course enrolments. `role` only records whether the user teaches any
    course.
    """

    username = models.CharField(
        max_length=MAX_USERNAME_LENGTH,
        unique=True,
        error_messages={"unique": "This username is taken. Choose another one."},
    )
    email = models.EmailField(
        "email address",
        unique=True,
        error_messages={"unique": "An account with this email address already exists."},
    )
    # Set by `addresses.record_proof`. Code that changes `email` in another way must clear it.
    email_is_proved = models.BooleanField(default=False, db_default=False, editable=False)
    role = models.CharField(max_length=10, choices=Role, default=Role.STUDENT)
    # True if the user signed up with the invite code that instructors hand out.
    invited = models.BooleanField(default=False, editable=False)
    is_demo = models.BooleanField(default=False, editable=False)
    # A placeholder represents a person on a roster until they register. Nobody can sign in as one.
    is_placeholder = models.BooleanField(default=False, db_default=False, editable=False)
    shown_name = models.CharField(max_length=MAX_SHOWN_NAME, blank=True, default="", db_default="")
    shown_key: models.CharField[str | None, str | None] = ExactField(
        max_length=160, null=True, unique=True, editable=False
    )
    mails_notices = models.BooleanField(default=False, db_default=False)
    mails_deadlines = models.BooleanField(default=False, db_default=False)

    objects = Users()

    class Meta:
        ordering = ["username"]

    def __str__(self) -> str:
        return self.shown_name or self.username

    def clean(self) -> None:
        self.username = clean_username(self.username)
        self.email = clean_email(self.email)
        self.first_name = " ".join(self.first_name.split())
        self.last_name = " ".join(self.last_name.split())

    @property
    def is_instructor(self) -> bool:
        return self.role == Role.INSTRUCTOR

    @property
    def address(self) -> str:
        """The user's email address, or "" if the user has none."""
        return "" if self.email.endswith(_NOWHERE) else self.email

    @property
    def proved_address(self) -> str:
        """The only address by which the user may be identified, or "" if none has been proved."""
        return self.address if self.email_is_proved else ""


class Identity(models.Model):
    """A user's identity at a single sign-on provider or a learning platform, matched exactly."""

    user = models.ForeignKey(User, on_delete=models.CASCADE, related_name="identities")
    provider = ExactField(max_length=255)
    uid = ExactField(max_length=255)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["provider", "uid"], name="identity_once")]

    def __str__(self) -> str:
        return f"{self.uid} at {self.provider}"


class PasswordResetMail(Mail):
    user = models.ForeignKey(User, on_delete=models.CASCADE, related_name="password_reset_mails")

    def __str__(self) -> str:
        return f"password reset email for user {self.user_id}"

    @property
    def address(self) -> str:
        return self.user.address


def new_confirmation_token() -> str:
    return secrets.token_hex(16)


class ConfirmationMail(Mail):
    """An email with the link that proves an address."""

    # None for a sign-up whose account is created only when its address is proved.
    user = models.ForeignKey(
        User, on_delete=models.CASCADE, null=True, related_name="confirmation_mails"
    )
    email = ExactField(max_length=254)
    token = ExactField(max_length=32, unique=True, default=new_confirmation_token)
    # Until the link is used: the future "account"'s fields, and the "target" URL to continue at.
    sign_up = models.JSONField(null=True)

    def __str__(self) -> str:
        return f"confirmation email {self.pk}"

    @property
    def address(self) -> str:
        return self.email

    @property
    def applicant(self) -> User:
        """The account that asked for the link. It is unsaved for a sign-up."""
        return self.user or User(**(self.sign_up or {})["account"])


class TokenScope(models.TextChoices):
    """The permissions of a personal access token. Every token has the scope `READ`."""

    READ = "read", "Read"
    SUBMIT = "submit", "Submit"
    STAFF = "staff", "Staff"


class AccessToken(models.Model):
    """A personal access token for the REST API. Only the SHA-256 of the token is stored."""

    user = models.ForeignKey(User, on_delete=models.CASCADE, related_name="access_tokens")
    name = models.CharField(max_length=MAX_TOKEN_NAME)
    sha256 = models.CharField(max_length=64, unique=True)
    can_submit = models.BooleanField(default=False)
    has_staff_rights = models.BooleanField(default=False)
    created_at = models.DateTimeField(default=timezone.now)
    expires_at = models.DateTimeField()
    last_used_at = models.DateTimeField(null=True)

    class Meta:
        ordering = ["-pk"]

    def __str__(self) -> str:
        return self.name

    @property
    def is_expired(self) -> bool:
        return self.expires_at <= timezone.now()

    @property
    def scopes(self) -> list[TokenScope]:
        granted = (True, self.can_submit, self.has_staff_rights)
        return [scope for scope, is_granted in zip(TokenScope, granted, strict=True) if is_granted]


class Attempts(models.Model):
    """A rate-limit counter: the number of attempts since a point in time.

    `key` is a hash of the action and of who attempted it, such as a client address.
    """

    key = models.CharField(max_length=64, unique=True)
    count = models.PositiveIntegerField(default=0)
    since = models.DateTimeField()

    class Meta:
        indexes = [models.Index(fields=["since"])]

    def __str__(self) -> str:
        return f"{self.count} since {self.since:%H:%M}"
