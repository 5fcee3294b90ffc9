"""One written form for every name, so that two names that look the same are the same."""

from __future__ import annotations

import re
import unicodedata
from itertools import count

from django.core.exceptions import ValidationError
from django.utils.text import slugify

from .unseen import UNSEEN, all_seen, is_picture, without_stray_selectors

USERNAME = re.compile(r"[a-z0-9](?:[a-z0-9._-]{0,28}[a-z0-9])?")
MAX_USERNAME = 30


def clean_username(text: str) -> str:
    """NFKC, lower case, 1 to 30 of a-z 0-9 . _ -; raises ValidationError with what to change."""
    name = unicodedata.normalize("NFKC", text).strip().lower()
    if not USERNAME.fullmatch(name):
        raise ValidationError(
            "Use 1 to 30 letters (a to z), digits, dots, dashes or underscores."
            " Start and end with a letter or a digit.",
            code="username",
        )
    return name


def clean_email(text: str) -> str:
    """The one form an address is stored and compared in."""
    return unicodedata.normalize("NFKC", text).strip().lower()


def clean_title(text: str, *, longest: int) -> str:
    """A name for people to read: NFKC, single spaces, with a letter, digit or emoji in it.

    Of invisible characters it has only those that belong to its letters and emoji. Raises
    ValidationError with what to change.
    """
    plain = without_stray_selectors(unicodedata.normalize("NFKC", text))
    name = " ".join(unicodedata.normalize("NFKC", plain).split())
    if not all_seen(name):
        raise ValidationError(
            "This name contains invisible characters. Type it again without them.", code="invisible"
        )
    if not any(c.isalnum() or is_picture(c) for c in name):
        raise ValidationError("Use at least one letter or digit.", code="empty")
    if len(name) > longest:
        raise ValidationError(f"Use at most {longest} characters.", code="long")
    return name


def same_name_key(name: str) -> str:
    """Names with the same key count as the same name, whatever is not seen in them."""
    return unicodedata.normalize("NFKC", UNSEEN.sub("", name)).casefold()


def free_slug(name: str, taken: set[str], otherwise: str, longest: int = 50) -> str:
    """The name as a part of an address that is not among `taken`, to which it is added."""
    stem = slugify(name)[:longest] or otherwise
    slugs = (f"{stem}-{number}" if number > 1 else stem for number in count(1))
    taken.add(slug := next(one for one in slugs if one not in taken))
    return slug
