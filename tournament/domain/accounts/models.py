from __future__ import annotations

import secrets

from django.contrib.auth.models import AbstractUser, UserManager
from django.db import models

from tournament.core.background.mail import Mail
from tournament.core.database.fields import ExactField

from .names import MAX_USERNAME, clean_email, clean_username

MAX_SHOWN_NAME = 40
_NOWHERE = "@nobody.invalid"


def no_address() -> str:
    """What stands in `User.email`, which is unique, for somebody who has none."""
    return secrets.token_hex(12) + _NOWHERE


class Role(models.TextChoices):
    STUDENT = "student", "Student"
    INSTRUCTOR = "instructor", "Instructor"


class Users(UserManager["User"]):
    """Finds people by user name in any spelling of it."""

    def get_by_natural_key(self, username: str | None) -> User:
        return self.get(username=(username or "").strip().lower())

    @classmethod
    def normalize_email(cls, email: str | None) -> str:
        return clean_email(email or "")


class User(AbstractUser):
    """A person with an account. Rights come from courses; `role` says whether they teach any."""

    username = models.CharField(
        max_length=MAX_USERNAME,
        unique=True,
        error_messages={"unique": "This username is taken. Choose another one."},
    )
    email = models.EmailField(
        "email address",
        unique=True,
        error_messages={"unique": "An account with this email address already exists."},
    )
    role = models.CharField(max_length=10, choices=Role, default=Role.STUDENT)
    # Signed up with the code that instructors give out.
    invited = models.BooleanField(default=False, editable=False)
    is_demo = models.BooleanField(default=False, editable=False)
    # Stands for somebody of a roster until they come; nobody signs in with it.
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
        """The name that others see."""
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
        """Where mail reaches them; empty if nowhere."""
        return "" if self.email.endswith(_NOWHERE) else self.email


class Identity(models.Model):
    """As whom a university knows somebody: by provider and identifier, letter for letter."""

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


class Attempts(models.Model):
    """How often something was tried from one place since a time; `key` is a hash."""

    key = models.CharField(max_length=64, unique=True)
    count = models.PositiveIntegerField(default=0)
    since = models.DateTimeField()

    class Meta:
        indexes = [models.Index(fields=["since"])]

    def __str__(self) -> str:
        return f"{self.count} since {self.since:%H:%M}"
