"""The proof that an email address belongs to an account, and the search that relies on it.

Anyone can type any address, so an address identifies an account only once it has been proved.
"""

from __future__ import annotations

from django.db import transaction
from django.db.models import Q

from tournament.core.database.locks import lock_rows

from .models import User, no_address
from .names import clean_email


def account_with(address: str) -> User | None:
    """Return the account that has proved this address."""
    wanted = clean_email(address)
    found = User.objects.filter(email=wanted).first()
    # Compare again in Python, because some databases treat "zoë" and "zoe" as equal.
    return found if found and wanted and found.proved_address == wanted else None


def is_only_typed(address: str) -> bool:
    """Return True if an account has this address without having proved it."""
    return User.objects.filter(email=clean_email(address), email_is_proved=False).exists()


@transaction.atomic
def record_proof(user: User, address: str) -> bool:
    """Make `address` the user's proved address. Return False if another account has proved it.

    An account that only typed the address loses it, and keeps its username and password.
    """
    lock_rows(User.objects.filter(Q(pk=user.pk) | Q(email=address)))
    others = User.objects.filter(email=address).exclude(pk=user.pk)
    if others.filter(email_is_proved=True).exists():
        return False
    others.update(email=no_address())
    user.email, user.email_is_proved = address, True
    user.save(update_fields=["email", "email_is_proved"])
    return True
