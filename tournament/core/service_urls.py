"""Addresses of other programs as operators type them, with a password inside.

A password stands in an address encoded, `%40` for `@`. Most people do not know that, and need not:
where only one reading is possible it is taken.
"""

from __future__ import annotations

import re
from urllib.parse import quote, unquote

from django.core.exceptions import ImproperlyConfigured

# What may follow the password: host, port, name of a database, options.
_PLACE = re.compile(r"(\[[^]@/]*\]|[^][@:/?#]*)(:\d+)?(?P<name>/[^@/?#]+)?/?(\?[^#]*)?")
_ENCODED = re.compile("%[0-9A-Fa-f]{2}")


def encoded(variable: str, url: str) -> str:
    """The address with its user and password encoded, whichever way they were written.

    Raises ImproperlyConfigured, without a word of the password, where it can be read in two ways.
    """
    scheme, _, rest = url.partition("://")
    if rest.startswith("/"):  # a file
        return url
    ends = [at.end() for at in re.finditer("@", rest)]
    places = [place for end in ends if (place := _PLACE.fullmatch(rest, end))]
    places = [place for place in places if place["name"]] or places
    if not places:
        return url
    login = rest[: places[0].start() - 1]
    user, colon, password = login.partition(":")
    if len(places) > 1 or (_is_bare(login) and _ENCODED.search(login)):
        raise ImproperlyConfigured(
            f"The password in {variable} contains characters that make the URL ambiguous. "
            "Percent-encode them: % as %25, @ as %40, / as %2F, : as %3A, ? as %3F, # as %23."
        )
    if not _is_bare(login):
        user, password = unquote(user), unquote(password)
    return f"{scheme}://{quote(user, safe='')}{colon}{quote(password, safe='')}@{places[0][0]}"


def _is_bare(login: str) -> bool:
    """Whether it has characters that end the login in an address, so that nobody encoded it."""
    return any(character in login for character in "/?#")
