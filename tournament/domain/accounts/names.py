"""Validation and normalisation of names, so that names that look the same compare as equal.

Invisible characters are rejected, except where they change how their neighbours are displayed:

- Zero-width joiners and non-joiners are part of the spelling of Persian and Indic words.
- Zero-width joiners combine several emoji into one.
- A variation selector chooses between the forms of a character.
"""

from __future__ import annotations

import re
import unicodedata
from itertools import count

from django.core.exceptions import ValidationError
from django.utils.text import slugify

from tournament.core.database.folding import fold

INVISIBLE = re.compile(
    "[\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b-\u200f\u202a-\u202e\u2060-\u206f"
    "\u2800\u3164\ufe00-\ufe0f\ufeff\uffa0\ufff0-\ufff8"
    "\U0001bca0-\U0001bca3\U0001d173-\U0001d17a\U000e0000-\U000e001f\U000e0080-\U000e0fff]"
)
"""Unicode's invisible characters, except for the tags in flag emoji, plus the blank
Braille cell.
"""
_SELECTOR = re.compile("[\u180b-\u180d\u180f\ufe00-\ufe0f\U000e0100-\U000e01ef]")
_JOINERS = "\u200c\u200d"
_KEYCAP = "\u20e3"
_FLAG = re.compile("\U0001f3f4[\U000e0030-\U000e0039\U000e0061-\U000e007a]{3,6}\U000e007f")
_JOINING_SCRIPTS = re.compile(
    "ARABIC|SYRIAC|MANDAIC|MONGOLIAN|NKO|ADLAM|DEVANAGARI|BENGALI|GURMUKHI|GUJARATI|ORIYA|TAMIL"
    "|TELUGU|KANNADA|MALAYALAM|SINHALA|KHMER|MYANMAR|TIBETAN|BALINESE|JAVANESE"
)
"""Scripts in which a joiner changes how a word is written."""
_VIRAMA = 9


def without_stray_selectors(text: str) -> str:
    """Remove Unicode variation selectors that have no effect on how `text` looks."""
    return _SELECTOR.sub(lambda found: found[0] if _selects(text, found.start()) else "", text)


def is_all_visible(text: str) -> bool:
    """Return True if every character is visible or modifies a visible character."""
    text = _FLAG.sub("\U0001f3f4", text)
    return all(_is_visible(text, at) for at in range(len(text)))


def is_symbol(character: str) -> bool:
    """Return True for an emoji or other symbol, including emoji too new for this Python version."""
    if "\U0001f000" <= character <= "\U0001faff" or character == "\u2194":
        return True
    return unicodedata.category(character) == "So" and not INVISIBLE.match(character)


def _selects(text: str, at: int) -> bool:
    before, after = text[at - 1 : at], text[at + 1 : at + 2]
    if not before:
        return False
    return after == _KEYCAP or is_symbol(before) or unicodedata.category(before) == "Lo"


def _is_visible(text: str, at: int) -> bool:
    character = text[at]
    if character in _JOINERS:
        return _joins(text[:at], text[at + 1 : at + 2])
    if _SELECTOR.match(character):
        return _selects(text, at)
    if INVISIBLE.match(character):
        return False
    return character.isprintable() or is_symbol(character)


def _joins(before: str, after: str) -> bool:
    """Return True if a zero-width (non-)joiner has an effect between `before` and `after`."""
    last = _SELECTOR.sub("", before[-2:])[-1:]
    if not last:
        return False
    if after and is_symbol(last) and is_symbol(after):
        return True
    script = _script(last)
    is_end = not after.strip() and unicodedata.combining(last) == _VIRAMA
    return bool(_JOINING_SCRIPTS.fullmatch(script)) and (is_end or _script(after) == script)


def _script(character: str) -> str:
    """Return the script of a letter or mark (the first word of its Unicode name), or else ""."""
    if not character or unicodedata.category(character)[0] not in "LM":
        return ""
    return unicodedata.name(character, "").partition(" ")[0]


USERNAME = re.compile(r"[a-z0-9](?:[a-z0-9._-]{0,28}[a-z0-9])?")
MAX_USERNAME_LENGTH = 30


def clean_username(text: str) -> str:
    """Normalise a username to lower-case NFKC, and raise ValidationError if it is invalid.

    A valid username has 1 to 30 characters from a-z, 0-9, ".", "_" and "-".
    """
    name = unicodedata.normalize("NFKC", text).strip().lower()
    if not USERNAME.fullmatch(name):
        raise ValidationError(
            "Use 1 to 30 letters (a to z), digits, dots, dashes or underscores."
            " Start and end with a letter or a digit.",
            code="username",
        )
    return name


def clean_email(text: str) -> str:
    return unicodedata.normalize("NFKC", text).strip().lower()


def clean_title(text: str, *, max_length: int) -> str:
    """Normalise a display name to NFKC with single spaces, and raise ValidationError if invalid.

    The name must contain a letter, digit or emoji. Invisible characters are allowed only as part of
    a word or an emoji.
    """
    plain = without_stray_selectors(unicodedata.normalize("NFKC", text))
    name = " ".join(unicodedata.normalize("NFKC", plain).split())
    if not is_all_visible(name):
        raise ValidationError(
            "This name contains invisible characters. Type it again without them.", code="invisible"
        )
    if not any(c.isalnum() or is_symbol(c) for c in name):
        raise ValidationError("Use at least one letter or digit.", code="empty")
    if len(name) > max_length:
        raise ValidationError(f"Use at most {max_length} characters.", code="long")
    return name


def same_name_key(name: str) -> str:
    """Return a key for detecting duplicate names. The key ignores case and invisible characters."""
    return unicodedata.normalize("NFKC", INVISIBLE.sub("", name)).casefold()


def unique_slug(name: str, taken: set[str], fallback: str, max_length: int = 50) -> str:
    """Return a URL slug for `name` that is not in `taken`, and add the slug to `taken`.

    `fallback` is used if `name` has no characters that are valid in a slug.
    """
    stem = slugify(name)[:max_length] or fallback
    slugs = (f"{stem}-{number}" if number > 1 else stem for number in count(1))
    taken.add(slug := next(one for one in slugs if one not in taken))
    return slug


def natural_sort_key(name: str) -> str:
    """Return a sort key that orders numbers by value, so that Team 2 precedes Team 10."""
    return re.sub(r"\d+", lambda number: number[0].zfill(9), fold(name))
