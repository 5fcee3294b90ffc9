"""Forms for signing up, signing in, resetting a password, and editing or deleting an account."""

from __future__ import annotations

import hmac
import logging
from contextlib import suppress
from typing import Any

from django import forms
from django.conf import settings
from django.contrib.auth import password_validation
from django.contrib.auth.forms import AuthenticationForm, PasswordResetForm, SetPasswordForm
from django.contrib.auth.hashers import check_password
from django.core.exceptions import NON_FIELD_ERRORS, ValidationError
from django.db import transaction
from django.db.models import Q
from django.http import HttpRequest

from tournament.classroom import unproved_resets
from tournament.classroom.address_confirmation import send_confirmation
from tournament.classroom.password_reset import can_reset_password, send_password_reset
from tournament.core.background.smtp import mail_connection
from tournament.core.errors import Refusal
from tournament.domain.accounts import throttle
from tournament.domain.accounts.addresses import is_only_typed, record_proof
from tournament.domain.accounts.models import MAX_SHOWN_NAME, User, no_address
from tournament.domain.accounts.names import (
    MAX_USERNAME_LENGTH,
    clean_email,
    clean_title,
    clean_username,
    same_name_key,
)

log = logging.getLogger(__name__)


NAME_FIELDS = ["first_name", "last_name"]
FULL_NAME_HELP = "Your full name is visible only to the course staff, who use it in grade lists."


class SignUpForm(forms.ModelForm):
    """The registration form, which also asks for an invite code if the site requires one.

    `is_invited` exempts the visitor from `REGISTRATION`. `proved_address` is an address that the
    visitor is known to own, so they can take it from an account that only typed it. With
    `can_wait`, an emailed link can prove that, and the caller must check `needs_proof`.
    """

    password = forms.CharField(
        widget=forms.PasswordInput(attrs={"autocomplete": "new-password"}),
        strip=False,
        max_length=200,
        help_text="Use at least 8 characters, and avoid passwords that are easy to guess.",
    )
    invite_code = forms.CharField(
        max_length=100, help_text="The code that your instructor gave to the class."
    )

    class Meta:
        model = User
        fields = ["username", "email", *NAME_FIELDS]
        labels = {"username": "Username", "email": "Email address"}
        help_texts = {
            "username": f"1 to {MAX_USERNAME_LENGTH} letters, digits, dots, dashes or underscores."
            " Other students can see your username.",
            "last_name": FULL_NAME_HELP,
        }

    def __init__(
        self,
        *args: Any,
        is_invited: bool = False,
        proved_address: str = "",
        can_wait: bool = False,
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        self._proved_address, self._is_proved = clean_email(proved_address), False
        self._can_wait = can_wait and settings.HAS_MAIL_SERVER
        self.contested_address = ""  # the address, if another account has only typed it
        self.registration = "open" if is_invited else settings.REGISTRATION
        self.fields["username"].widget.attrs.update(autocomplete="username", autocapitalize="none")
        self.fields["email"].widget.attrs["autocomplete"] = "email"
        if self.registration != "invite":
            del self.fields["invite_code"]
        if self.registration == "domain":
            domains = " or ".join(f"@{domain}" for domain in settings.REGISTRATION_DOMAINS)
            self.fields["email"].help_text = f"Use an address that ends in {domains}."

    @property
    def needs_proof(self) -> bool:
        """True if the account can be created only once its address has been proved."""
        return self.registration == "domain" or bool(self.contested_address)

    def clean_username(self) -> str:
        name = clean_username(self.cleaned_data["username"])
        if User.objects.is_name_taken(name):
            raise ValidationError("This username is taken. Choose another one.")
        return name

    def clean_email(self) -> str:
        email = clean_email(self.cleaned_data["email"])
        domain = email.rpartition("@")[2]
        if self.registration == "domain" and domain not in settings.REGISTRATION_DOMAINS:
            raise ValidationError("Use your university email address.", code="domain")
        self._is_proved = email == self._proved_address
        if not is_only_typed(email):
            return email
        if not (self._is_proved or self._can_wait):
            raise ValidationError(
                "An account with this email address already exists. If it is not yours, use"
                " another address, or ask your instructor for a personal invitation link."
            )
        self.contested_address = "" if self._is_proved else email
        return no_address()  # The other account loses the address only when the proof is recorded.

    def clean(self) -> None:
        super().clean()
        if self.needs_proof and not settings.HAS_MAIL_SERVER:
            raise ValidationError(
                "This site cannot send the email that would confirm your address. Ask your"
                " instructor for the course's link or for your personal invitation link."
            )

    def clean_invite_code(self) -> str:
        code = self.cleaned_data["invite_code"].strip()
        if not hmac.compare_digest(code.encode(), settings.REGISTRATION_INVITE_CODE.encode()):
            raise ValidationError(
                "This invite code is not correct. Ask your instructor for the code."
            )
        return code

    def _post_clean(self) -> None:
        super()._post_clean()
        if "username" in self.errors or "email" in self.errors:
            # The model's validation repeats the field error as a non-field error.
            self.errors.pop(NON_FIELD_ERRORS, None)
        password = self.cleaned_data.get("password")
        if password:
            try:
                password_validation.validate_password(password, self.instance)
            except ValidationError as error:
                self.add_error("password", error)

    def save(self, commit: bool = True) -> User:
        """Create the account. Without `commit`, save it yourself and then call `finish`."""
        self.instance.set_password(self.cleaned_data["password"])
        self.instance.invited = "invite_code" in self.cleaned_data
        user: User = super().save(commit)
        if commit:
            self.finish()
        return user

    def finish(self) -> None:
        """Record that the saved account's address is proved, or else send it a link."""
        if self._is_proved:
            record_proof(self.instance, self._proved_address)
        else:
            transaction.on_commit(self._send_link, robust=True)

    def _send_link(self) -> None:
        with suppress(Refusal):  # the account page can send it later
            send_confirmation(self.instance)


class ConfirmationForm(forms.Form):
    """Asks for the applicant's password, unless the browser is known to be the applicant's."""

    password = forms.CharField(
        label="The account's password",
        widget=forms.PasswordInput(attrs={"autocomplete": "current-password"}),
        strip=False,
        max_length=200,
    )

    def __init__(self, applicant: User, *args: Any, is_known: bool) -> None:
        super().__init__(*args)
        self._applicant = applicant
        if is_known:
            del self.fields["password"]

    def clean_password(self) -> None:
        limit = (throttle.SIGN_IN_PER_NAME, self._applicant.username)
        if throttle.retry_after(limit) is not None:
            raise ValidationError("Too many failed attempts. Try again in 15 minutes.")
        if not check_password(self.cleaned_data["password"], self._applicant.password):
            throttle.record_attempt(limit)
            raise ValidationError("Incorrect password.")


class NameForm(forms.ModelForm):
    """A form for the user's display name and for the full name that appears in grade lists."""

    class Meta:
        model = User
        fields = ["shown_name", *NAME_FIELDS]
        labels = {"shown_name": "Display name"}
        help_texts = {
            "shown_name": "You can use any alphabet. Leave blank to show your username.",
            "last_name": FULL_NAME_HELP,
        }

    def clean_shown_name(self) -> str:
        name = self.cleaned_data["shown_name"]
        name = name and clean_title(name, max_length=MAX_SHOWN_NAME)
        key = same_name_key(name)
        others = User.objects.exclude(pk=self.instance.pk).filter(
            Q(shown_key=key) | Q(username=key)
        )
        # Compare again in Python, because some databases treat "zoë" and "zoe" as equal.
        if any(key in names for names in others.values_list("shown_key", "username")):
            raise ValidationError("Someone else already uses this name. Choose another one.")
        self.instance.shown_key = key or None
        return name


class SignInForm(AuthenticationForm):
    """A sign-in form that accepts a username or an email address and throttles failed attempts."""

    error_messages = {
        "invalid_login": "Incorrect username or password. Try again, or reset your password.",
        "inactive": "This account has been deactivated. Contact your instructor.",
        "slow": "Too many failed attempts. Try again in %(minutes)s min, or reset your password.",
    }

    def __init__(self, request: HttpRequest | None = None, *args: Any, **kwargs: Any) -> None:
        super().__init__(request, *args, **kwargs)
        self.fields["username"].label = "Username or email address"
        # Allow more characters than a username has, because the field also accepts email addresses.
        self.fields["username"].max_length = 254
        self.fields["username"].widget.attrs.update(maxlength=254)
        self.fields["username"].validators = []

    def clean_username(self) -> str:
        name = self.cleaned_data["username"].strip().lower()
        if "@" not in name:
            return name
        user = User.objects.filter(email=clean_email(name)).only("username").first()
        return user.username if user else name

    def clean(self) -> dict[str, Any]:
        throttle_keys = self._throttle_keys()
        wait_time = throttle.retry_after(*throttle_keys)
        if wait_time is not None:
            minutes = int(wait_time.total_seconds() // 60) + 1
            raise ValidationError(
                self.error_messages["slow"], code="slow", params={"minutes": minutes}
            )
        try:
            cleaned = super().clean()
        except ValidationError:
            throttle.record_attempt(*throttle_keys)
            raise
        throttle.reset(throttle_keys[0], throttle_keys[1])
        return cleaned

    def _throttle_keys(self) -> list[tuple[throttle.Limit, str]]:
        name = self.cleaned_data.get("username", "")
        ip_address = throttle.client_address(self.request) if self.request else ""
        return [
            (throttle.SIGN_IN_PER_NAME_AND_IP, f"{name}|{ip_address}"),
            (throttle.SIGN_IN_PER_NAME, name),
            (throttle.SIGN_IN_PER_IP, ip_address),
        ]


class ThrottledPasswordResetForm(PasswordResetForm):
    """A rate-limited form that sends a password reset link to an email address."""

    request: HttpRequest | None = None

    def clean_email(self) -> str:
        email = clean_email(self.cleaned_data["email"])
        ip_address = throttle.client_address(self.request) if self.request else ""
        throttle_keys = [(throttle.RESET_PER_EMAIL, email), (throttle.RESET_PER_IP, ip_address)]
        if throttle.retry_after(*throttle_keys) is not None:
            raise ValidationError(
                "Too many reset emails have been requested. Try again in 15 minutes."
            )
        _require_mail_server()
        throttle.record_attempt(*throttle_keys)
        return email

    def save(self, *args: Any, **kwargs: Any) -> None:
        for user in filter(
            can_reset_password, User.objects.filter(email=self.cleaned_data["email"])
        ):
            send_password_reset(user)


def _require_mail_server() -> None:
    """Raise `ValidationError` if the mail server is unreachable.

    Call this before looking up the user, so that the response does not reveal who has an account.
    """
    try:
        with mail_connection():
            return
    except OSError as error:
        log.warning("cannot connect to the mail server: %s", error)
        raise ValidationError(
            "The site cannot send email right now. Try again later, or ask your instructor."
        ) from error


def label_new_password(form: forms.Form) -> None:
    """Give the forms that change and reset a password the same wording."""
    first, second = form.fields["new_password1"], form.fields["new_password2"]
    first.help_text = "Use at least 8 characters, and avoid passwords that are easy to guess."
    second.label, second.help_text = "Confirm new password", ""


class NewPasswordForm(SetPasswordForm):  # type: ignore[type-arg]
    """The form behind a reset link. It also asks whose account it is, if that is in doubt."""

    def __init__(self, user: User, *args: Any, **kwargs: Any) -> None:
        super().__init__(user, *args, **kwargs)
        label_new_password(self)
        self.has_another_owner = unproved_resets.has_another_owner(user)
        if unproved_resets.must_be_recognised(user):
            self.fields["is_mine"] = forms.BooleanField(
                label=f"I created the account {user.username} myself",
                help_text="It is in a team, whose members can read the code that it submits.",
            )

    def clean(self) -> dict[str, Any] | None:
        if self.has_another_owner:
            raise ValidationError("This account's password cannot be reset by email.")
        return super().clean()


class EmailForm(forms.Form):
    email = forms.EmailField(label="New email address", max_length=254)
    password = forms.CharField(
        label="Current password",
        widget=forms.PasswordInput(attrs={"autocomplete": "current-password"}),
        strip=False,
    )

    def __init__(self, user: User, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.user = user

    def clean_password(self) -> str:
        if not self.user.check_password(self.cleaned_data["password"]):
            raise ValidationError("Incorrect password.")
        return self.cleaned_data["password"]

    def clean_email(self) -> str:
        email = clean_email(self.cleaned_data["email"])
        if User.objects.filter(email=email).exclude(pk=self.user.pk).exists():
            raise ValidationError("An account with this email address already exists.")
        return email


class DeleteForm(forms.Form):
    """Confirms deleting an account. Asks for the password, or the username if there is none."""

    proof = forms.CharField(label="Current password", widget=forms.PasswordInput, strip=False)

    def __init__(self, user: User, *args: Any) -> None:
        super().__init__(*args)
        self.user = user
        if not user.has_usable_password():
            self.fields["proof"] = forms.CharField(
                label=f"Type your username ({user.username}) to confirm"
            )

    def clean_proof(self) -> None:
        proof = self.cleaned_data["proof"]
        if self.user.has_usable_password() and not self.user.check_password(proof):
            raise ValidationError("Incorrect password.")
        if not self.user.has_usable_password() and proof != self.user.username:
            raise ValidationError("This does not match your username.")
