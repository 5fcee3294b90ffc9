"""Finding, creating and linking the account and roster entry of a user arriving from a platform.

An account is found only by the platform's issuer and user ID. Other details can match a student's
unclaimed roster entry, and a launch proves its address. They never sign anyone in to an account or
give a staff role, because some platforms let users edit them.
"""

from __future__ import annotations

from dataclasses import dataclass

from django.db import transaction

from tournament.classroom.addresses import claim_own_entries
from tournament.classroom.courses.members import claim_roster_entry
from tournament.classroom.sso import services as sso
from tournament.classroom.sso.claims import Claims
from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.accounts.addresses import account_with, is_only_typed, record_proof
from tournament.domain.accounts.models import Identity, User
from tournament.domain.accounts.name_search import Likeness, NameIndex, likeness
from tournament.domain.agents.enrolled_people import merges, unclaimed_entries
from tournament.domain.courses.enrolment import ARCHIVED, NO_LONGER_IN, exclusion_reason, lock
from tournament.domain.courses.models import Course, CourseRole, Enrolment

from .messages import Member, Role
from .models import IDENTITY_PREFIX, Platform

_DETAILS = ("first_name", "last_name", "email", "login", "number")


@dataclass(frozen=True)
class Visitor:
    """A platform's user who has launched into a course on this site."""

    platform: Platform
    member: Member
    course: Course

    def account(self) -> User | None:
        """Return the linked account, or None if it is a merged duplicate with no course left."""
        user = owner_of(self.platform, self.member)
        is_merged = user and merges(self.course).filter(user=user).exists()
        if user and is_merged and not user.enrolments.filter(has_left=False).exists():
            return None
        return user

    def entry(self) -> Enrolment | None:
        known = self.course.enrolments.filter(lti_id=self.member.user_id).select_related("user")
        return known.order_by("has_left", "-on_roster", "pk").first() or self._unmatched_entry()

    def _unmatched_entry(self) -> Enrolment | None:
        member = self.member
        listed = self.course.enrolments.filter(on_roster=True, lti_id="").select_related("user")
        for field in ("login", "email", "number"):
            value = getattr(member, field)
            candidates = listed.filter(**{field: value}) if value else []
            if fitting := [one for one in candidates if _fits(member, one, field)]:
                return fitting[0] if len(fitting) == 1 else None
        return None

    def check_admission(self) -> None:
        """Raise Refusal if a new account would not get into the course."""
        entry = self.entry()
        if self.course.archived_at:
            raise Refusal(ARCHIVED.format(self.course))
        if entry and entry.has_left:
            raise Refusal(NO_LONGER_IN.format(self.course))
        if self.member.role == Role.GUEST and not entry:
            raise Refusal(f"Only the students and staff of this {self.platform} course can join.")

    def has_account(self) -> bool:
        """Return True if an account has the visitor's roster entry or proved address."""
        entry = self.entry()
        return bool((entry and not entry.user.is_placeholder) or account_with(self.member.email))

    def may_have_account(self) -> bool:
        """Return True if the visitor may have an account that `has_account` cannot find.

        Either too little is known about the visitor, or an account has typed their address, or a
        student with the same name is enrolled.
        """
        is_unknown = not self.entry() and (self.member.is_staff or not self.member.email)
        return is_unknown or is_only_typed(self.member.email) or self._has_namesake()

    def may_own(self, entry: Enrolment, user: User) -> bool:
        """Return True if the roster entry seems to be the visitor's. They must still accept it."""
        is_listed = self.course.enrolments.filter(user=user, on_roster=True).exists()
        is_alike = likeness(self.member.name, entry.full_name) >= Likeness.MORE_WORDS
        has_address = bool(entry.email) and entry.email in (self.member.email, user.proved_address)
        is_open = entry.user.is_placeholder and not is_listed
        return entry.user == user or (is_open and (is_alike or has_address))

    def can_link(self, user: User) -> bool:
        """Return False if the account is known to belong to another user of the platform."""
        own = self.course.enrolments.filter(user=user).exclude(lti_id="").first()
        if own:
            return own.lti_id == self.member.user_id
        others = user.identities.filter(provider=_provider(self.platform))
        return not others.exclude(uid=self.member.user_id).exists()

    @transaction.atomic
    def link(self, user: User) -> None:
        """Link the visitor's platform identity to `user`, the account they are signed in to."""
        lock_rows(Course.objects.all())
        if self.account() not in (None, user) or not self.can_link(user):
            raise Refusal(f"One of these accounts is already linked in {self.platform}.")
        lock_rows(User.objects.filter(pk=user.pk))
        self._store_identity(user)

    @transaction.atomic
    def create_account(self) -> User:
        lock_rows(Course.objects.all())  # so that two tabs create one account
        if user := self.account():
            return user
        member = self.member
        user = sso.create_account(self._address(), member.first_name, member.last_name)
        self._store_identity(user)
        if member.role != Role.STUDENT:  # a site with one course enrols every new account
            user.enrolments.all().delete()
        return user

    def join(self, user: User) -> Enrolment | None:
        """Return the user's enrolment, after claiming a roster entry or enrolling a student.

        The platform's staff are never enrolled automatically. An instructor must add them.
        """
        own = self.course.enrolments.filter(user=user, has_left=False).first()
        if own and (own.lti_id == self.member.user_id or self.course.archived_at):
            return own
        with transaction.atomic():
            lock(self.course)
            return self._join(user)

    def prove_address(self, user: User, *, is_new: bool) -> None:
        """Prove the account's address if the platform sent it. Call this after `join`."""
        if (is_new or not user.email_is_proved) and user.email == self._address():
            record_proof(user, user.email)
            claim_own_entries(user, except_in=self.course)

    def warning(self, user: User, person: Enrolment | None, *, is_new: bool) -> str:
        """Return a warning for a user who has just launched, such as not being staff, or ""."""
        if person is None:
            return self._not_staff(user)
        if person.role != CourseRole.STUDENT:
            return ""
        entries = filter(None, [self.entry(), self._unmatched_entry()])
        is_invited = any(one.user.is_placeholder and one.role != person.role for one in entries)
        if self.member.is_staff or is_invited:
            return self._not_staff(user)
        if not is_new or self.member.email:
            return ""
        text = f"{self.platform} did not send your email address, so you will get no email."
        if not person.on_roster and unclaimed_entries().filter(course=self.course).exists():
            text += " You could not be found on the roster. Tell your instructor your username."
        return text

    def _not_staff(self, user: User) -> str:
        return (
            f"Your account, {user.username}, is not on the staff of {self.course}. Open your"
            " invitation link, or ask an instructor to sync the roster and tick your name."
        )

    def _join(self, user: User) -> Enrolment | None:
        own, entry = self.course.enrolments.filter(user=user).first(), self.entry()
        if own and own.has_left:
            raise Refusal(exclusion_reason(self.course, user))
        if entry and self._may_claim(entry) and not (own and own.on_roster):
            claim_roster_entry(entry=entry, user=user)
        elif own is None:
            self.check_admission()
            if self.member.role != Role.STUDENT:
                return None
        own, _ = Enrolment.objects.get_or_create(course=self.course, user=user)
        own.lti_id = self.member.user_id
        for field in () if own.on_roster else _DETAILS:
            setattr(own, field, getattr(self.member, field))
        own.save()
        return own

    def _may_claim(self, entry: Enrolment) -> bool:
        """Return True if the visitor may claim the roster entry, which must be unclaimed.

        To claim a staff entry, the visitor must be staff in the platform and have the entry's LTI
        ID.
        """
        is_confirmed = entry.lti_id == self.member.user_id and self.member.is_staff
        is_open = entry.user.is_placeholder and not entry.has_left
        return is_open and (entry.role == CourseRole.STUDENT or is_confirmed)

    def _has_namesake(self) -> bool:
        """Return True if a student with the visitor's name is enrolled without an LTI ID."""
        strays = self.course.enrolments.filter(
            lti_id="", role=CourseRole.STUDENT, has_left=False, user__is_active=True
        )
        names = NameIndex(
            (one, name)
            for one in strays.select_related("user")
            for name in {one.full_name, one.user.get_full_name()}
        )
        return bool(names.find(self.member.name, Likeness.MORE_WORDS))

    def _address(self) -> str:
        """Return the visitor's address, or "" if the roster has it for another platform user."""
        others = self.course.enrolments.exclude(lti_id__in=["", self.member.user_id])
        listed = others.filter(email=self.member.email, on_roster=True, has_left=False)
        return "" if listed.exists() else self.member.email

    def _store_identity(self, user: User) -> None:
        provider, uid = _provider(self.platform), self.member.user_id
        user.identities.filter(provider=provider).exclude(uid=uid).delete()
        Identity.objects.update_or_create({"user": user}, provider=provider, uid=uid)


def owner_of(platform: Platform, member: Member) -> User | None:
    return sso.owner_of(Claims(_provider(platform), member.user_id))


def has_only_platform_sign_in(user: User) -> bool:
    """Return True if the user would be locked out once the platform closes their course."""
    providers = list(user.identities.values_list("provider", flat=True))
    is_platform = [one.startswith(IDENTITY_PREFIX) for one in providers]
    return not user.has_usable_password() and bool(providers) and all(is_platform)


def _provider(platform: Platform) -> str:
    return IDENTITY_PREFIX + platform.issuer


def _fits(member: Member, entry: Enrolment, field: str) -> bool:
    """Return True if a roster entry that shares the identifier `field` may be this member's.

    Moodle lets users type their own student number, so for a number the names must also agree.
    """
    pairs = [(getattr(member, name), getattr(entry, name)) for name in ("email", "login")]
    is_contradicted = any(all(pair) and pair[0] != pair[1] for pair in pairs)
    if not (member.name and (name := f"{entry.first_name} {entry.last_name}".strip())):
        return field != "number" or not is_contradicted
    found = likeness(member.name, name)
    return found >= Likeness.MORE_WORDS if field == "number" else bool(found) or not is_contradicted
