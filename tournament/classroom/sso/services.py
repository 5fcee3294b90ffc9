"""Finding, creating and linking the account for a single sign-on identity.

An account is found only by provider and user identifier, never by email address.
"""

from __future__ import annotations

import secrets

from django.db import transaction
from django.db.models import F, Q
from django.db.models.functions import Lower

from tournament.classroom.addresses import claim_entries, settle_links
from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.accounts.addresses import account_with, record_proof
from tournament.domain.accounts.models import Identity, User, no_address
from tournament.domain.agents.enrolled_people import unclaimed_entries
from tournament.domain.courses.models import Course, Enrolment

from .claims import Claims


def sign_in(claims: Claims, *, has_no_account: bool = False) -> User | None:
    """Return the account for a single sign-on identity, creating the account if necessary.

    Returns None if the identity is new but an existing account has its email address. That account
    may belong to the same person. Once the person has also signed in to that account, `connect` can
    link the identity to it. If the person says that it is not theirs (`has_no_account`), only an
    account that has proved the address stands in the way.

    Raises Refusal if the identity's account is deactivated.
    """
    user = _get_or_create_account(claims, has_no_account)
    if user is not None:
        claim_roster_entries(claims, user)
    return user


def has_proved_holder(claims: Claims) -> bool:
    return any(map(account_with, claims.emails))


def owner_of(claims: Claims) -> User | None:
    identities = Identity.objects.filter(provider=claims.provider).select_related("user")
    identity = identities.filter(uid=claims.uid_as_sent or claims.uid).first()
    if identity is None and claims.uid_as_sent:
        # Stored identifiers can be in any case, and one person may have an account for each
        # spelling. The exact spelling has priority, then the most recently used account.
        matches = identities.alias(lower=Lower("uid")).filter(lower=claims.uid)
        recent_first = matches.order_by(F("user__last_login").desc(nulls_last=True), "pk")
        identity = next((match for match in recent_first if match.uid.isascii()), None)
    return identity.user if identity else None


def connect(claims: Claims, user: User) -> None:
    """Link a single sign-on identity to an existing account.

    The person must have authenticated both as `user` and with the provider. Raises Refusal if the
    identity belongs to another account, or if `user` already has one from this provider.
    """
    owner = owner_of(claims)
    if owner != user and user.identities.filter(provider=claims.provider).exists():
        raise Refusal("This account is already linked to a different university account.")
    key = {"provider": claims.provider, "uid": claims.uid}
    if (owner or Identity.objects.get_or_create({"user": user}, **key)[0].user) != user:
        raise Refusal("That university account is already linked to another account on this site.")
    if user.email in claims.emails:
        record_proof(user, user.email)
    claim_roster_entries(claims, user)


def claim_roster_entries(claims: Claims, user: User) -> None:
    """Link the user to their unclaimed roster entries, matched by email and then by login."""
    settle_links(user, claims.emails)
    for condition in (Q(email__in=claims.emails), Q(login=claims.login) & ~Q(login="")):
        claim_entries(user, unclaimed_entries().filter(condition))


def is_missing_from_rosters(user: User) -> bool:
    """Return True if the user is on no roster while some roster entries still lack an account."""
    has_entry = Enrolment.objects.filter(user=user, on_roster=True).exists()
    return not has_entry and unclaimed_entries().exists()


@transaction.atomic
def _get_or_create_account(claims: Claims, has_no_account: bool) -> User | None:
    # A new account may join a course. The locks also stop two browser tabs from creating two
    # accounts.
    lock_rows(Course.objects.all())
    user = owner_of(claims)
    if user is not None and not user.is_active:
        raise Refusal("This account has been deactivated. Contact your instructor.")
    holders = User.objects.filter(email__in=claims.emails).exclude(pk=user.pk if user else 0)
    lock_rows(User.objects.filter(Q(email__in=claims.emails) | Q(pk=user.pk if user else 0)))
    for former in holders.filter(identities__provider=claims.provider):
        # The university has reassigned this address, so its former holder's password resets must
        # not go to it.
        User.objects.filter(pk=former.pk).update(email=no_address(), email_is_proved=False)
    if user is None:
        if (holders.filter(email_is_proved=True) if has_no_account else holders).exists():
            return None
        user = create_account(next(iter(claims.emails), ""), claims.first_name, claims.last_name)
        Identity.objects.create(user=user, provider=claims.provider, uid=claims.uid)
    if claims.emails and user.proved_address not in claims.emails:
        address = user.email if user.email in claims.emails else claims.emails[0]
        if not record_proof(user, address):
            user.email, user.email_is_proved = no_address(), False
            user.save(update_fields=["email", "email_is_proved"])
    return user


def create_account(proved_address: str, first_name: str, last_name: str) -> User:
    """Create an account without a password, for an identity from another site.

    Usernames are public, so the account gets a random one that reveals nothing about the person.
    It gets no address if `proved_address` is empty, or if another account has proved it.
    """
    lock_rows(User.objects.filter(email=proved_address))
    names = iter(lambda: f"player-{secrets.randbelow(900_000) + 100_000}", "")
    user = User.objects.create_user(
        username=next(name for name in names if not User.objects.filter(username=name).exists()),
        email=no_address(),
        email_is_proved=False,
        first_name=first_name,
        last_name=last_name,
    )
    if proved_address:
        record_proof(user, proved_address)
    return user
