"""Normalisation of database and broker URLs that contain a password.

A password in a URL has to be percent-encoded (`%40` for `@`), but many operators do not know that.
An unencoded password is accepted as long as the URL is unambiguous.
"""

from __future__ import annotations

import re
from urllib.parse import quote, unquote

from django.core.exceptions import ImproperlyConfigured

# The part of a URL that follows the password: host, port, database name and options.
_LOCATION = re.compile(r"(\[[^]@/]*\]|[^][@:/?#]*)(:\d+)?(?P<name>/[^@/?#]+)?/?(\?[^#]*)?")
_ENCODED = re.compile("%[0-9A-Fa-f]{2}")


def encode_credentials(variable: str, url: str) -> str:
    """Return `url` with its username and password percent-encoded, unless they already are.

    Raises ImproperlyConfigured if the URL is ambiguous. The message names the environment
    `variable` but never includes the password.
    """
    scheme, _, rest = url.partition("://")
    if rest.startswith("/"):  # a file path
        return url
    ends = [at.end() for at in re.finditer("@", rest)]
    locations = [location for end in ends if (location := _LOCATION.fullmatch(rest, end))]
    locations = [location for location in locations if location["name"]] or locations
    if not locations:
        return url
    login = rest[: locations[0].start() - 1]
    user, colon, password = login.partition(":")
    if len(locations) > 1 or (_is_unencoded(login) and _ENCODED.search(login)):
        raise ImproperlyConfigured(
            f"The password in {variable} contains characters that make the URL ambiguous. "
            "Percent-encode them: % as %25, @ as %40, / as %2F, : as %3A, ? as %3F, # as %23."
        )
    if not _is_unencoded(login):
        user, password = unquote(user), unquote(password)
    return f"{scheme}://{quote(user, safe='')}{colon}{quote(password, safe='')}@{locations[0][0]}"


def _is_unencoded(login: str) -> bool:
    """Return True if `login` contains `/`, `?` or `#`, which shows that it is not URL-encoded."""
    return any(character in login for character in "/?#")
