"""Rate limits for sign-in, sign-up and password reset attempts.

The counters are database rows, so all web processes share them. Usernames and addresses are stored
only as hashes.
"""

from __future__ import annotations

import hashlib
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta
from ipaddress import IPv6Address, IPv6Network

from django.conf import settings
from django.db import transaction
from django.http import HttpRequest
from django.utils import timezone

from .models import Attempts

_MAX_CLOCK_SKEW = timedelta(
    minutes=1
)  # a counter that starts later than this means the clock was set back


@dataclass(frozen=True)
class Limit:
    """A rate limit: at most `tries` attempts at the action `kind` within `window`.

    Attempts are counted separately for each subject, such as a username or an IP address.
    """

    kind: str
    tries: int
    window: timedelta = timedelta(minutes=15)

    def key(self, subject: str) -> str:
        return hashlib.sha256(f"{self.kind}|{subject}".encode()).hexdigest()


SIGN_IN_PER_NAME_AND_IP = Limit("sign-in of a name from a place", 5)
SIGN_IN_PER_NAME = Limit("sign-in of a name", 30)
SIGN_IN_PER_IP = Limit("sign-in from a place", 100)
RESET_PER_IP = Limit("password reset from a place", 10)
RESET_PER_EMAIL = Limit("password reset for an address", 3)
CONFIRMATION_PER_EMAIL = Limit("confirmation of an address", 3, timedelta(hours=1))
CONFIRMATION_PER_USER = Limit("confirmation for an account", 6, timedelta(hours=1))
SIGN_UP_PER_IP = Limit("sign-up from a place", 200, timedelta(hours=1))


def client_address(request: HttpRequest) -> str:
    """Return the client's IP address, as seen by our reverse proxy if there is one.

    For IPv6, return the /64 network, because a client can use any number of addresses within it.
    """
    header = request.META.get("HTTP_X_FORWARDED_FOR", "")
    if not settings.SECURE_PROXY_SSL_HEADER or not header:
        header = request.META.get("REMOTE_ADDR", "")
    address = header.rpartition(",")[2].strip()
    with suppress(ValueError):
        ipv6 = IPv6Address(address)
        if ipv6.ipv4_mapped:  # a dual-stack server sees IPv4 clients in this form
            return str(ipv6.ipv4_mapped)
        if not ipv6.is_loopback:
            return str(IPv6Network((ipv6, 64), strict=False))
    return address


def retry_after(*tried: tuple[Limit, str]) -> timedelta | None:
    """Return the time until another attempt is allowed, or None if no limit is reached.

    Each argument is a (limit, subject) pair. The first limit that is reached decides.
    """
    now = timezone.now()
    limits = {limit.key(subject): limit for limit, subject in tried}
    for row in Attempts.objects.filter(key__in=limits):
        left = row.since + limits[row.key].window - now
        if (
            row.count >= limits[row.key].tries
            and timedelta(0) < left <= limits[row.key].window + _MAX_CLOCK_SKEW
        ):
            return left
    return None


@transaction.atomic
def record_attempt(*tried: tuple[Limit, str]) -> None:
    """Count one attempt against each (limit, subject) pair. Expired counters restart from zero."""
    now = timezone.now()
    for limit, subject in tried:
        row, _ = Attempts.objects.select_for_update().get_or_create(
            key=limit.key(subject), defaults={"since": now}
        )
        if not -_MAX_CLOCK_SKEW <= now - row.since < limit.window:
            row.count, row.since = 0, now
        row.count += 1
        row.save()


def reset(*tried: tuple[Limit, str]) -> None:
    """Reset the given (limit, subject) counters, and delete every counter over a day old."""
    keys = [limit.key(subject) for limit, subject in tried]
    Attempts.objects.filter(key__in=keys).delete()
    Attempts.objects.filter(since__lt=timezone.now() - timedelta(days=1)).delete()
