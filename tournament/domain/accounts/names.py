"""One written form for every name, so that two names that look the same are the same.

Characters that nobody sees: which of them belong to the letters and pictures around them.

Persian and Indic words are spelled with joiners, many emoji are several that are joined, and a
selector chooses among the forms of a character.
"""

from __future__ import annotations

import re
import unicodedata
from itertools import count

from django.core.exceptions import ValidationError
from django.utils.text import slugify

UNSEEN = re.compile(
    "[\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b-\u200f\u202a-\u202e\u2060-\u206f"
    "\u2800\u3164\ufe00-\ufe0f\ufeff\uffa0\ufff0-\ufff8"
    "\U0001bca0-\U0001bca3\U0001d173-\U0001d17a\U000e0000-\U000e001f\U000e0080-\U000e0fff]"
)
"""What Unicode has drawn as nothing, but for the tags of flags; and Braille without a dot."""
_SELECTOR = re.compile("[\u180b-\u180d\u180f\ufe00-\ufe0f\U000e0100-\U000e01ef]")
_JOINERS = "\u200c\u200d"
_KEYCAP = "\u20e3"
_FLAG = re.compile("\U0001f3f4[\U000e0030-\U000e0039\U000e0061-\U000e007a]{3,6}\U000e007f")
_JOINED = re.compile(
    "ARABIC|SYRIAC|MANDAIC|MONGOLIAN|NKO|ADLAM|DEVANAGARI|BENGALI|GURMUKHI|GUJARATI|ORIYA|TAMIL"
    "|TELUGU|KANNADA|MALAYALAM|SINHALA|KHMER|MYANMAR|TIBETAN|BALINESE|JAVANESE"
)
"""Scripts in which a joiner changes how a word is written."""
_VIRAMA = 9


def without_stray_selectors(text: str) -> str:
    """The text without selectors that have nothing to choose: it looks the same."""
    return _SELECTOR.sub(lambda found: found[0] if _selects(text, found.start()) else "", text)


def all_seen(text: str) -> bool:
    """Whether each character is seen, or belongs to one that is."""
    text = _FLAG.sub("\U0001f3f4", text)
    return all(_is_seen(text, at) for at in range(len(text)))


def is_picture(character: str) -> bool:
    """Whether it is an emoji or another symbol, also one that is newer than this Python."""
    if "\U0001f000" <= character <= "\U0001faff" or character == "\u2194":
        return True
    return unicodedata.category(character) == "So" and not UNSEEN.match(character)


def _selects(text: str, at: int) -> bool:
    before, after = text[at - 1 : at], text[at + 1 : at + 2]
    if not before:
        return False
    return after == _KEYCAP or is_picture(before) or unicodedata.category(before) == "Lo"


def _is_seen(text: str, at: int) -> bool:
    character = text[at]
    if character in _JOINERS:
        return _joins(text[:at], text[at + 1 : at + 2])
    if _SELECTOR.match(character):
        return _selects(text, at)
    if UNSEEN.match(character):
        return False
    return character.isprintable() or is_picture(character)


def _joins(before: str, after: str) -> bool:
    """Whether a joiner has something to do between what stands before and the next character."""
    last = _SELECTOR.sub("", before[-2:])[-1:]
    if not last:
        return False
    if after and is_picture(last) and is_picture(after):
        return True
    script = _script(last)
    is_end = not after.strip() and unicodedata.combining(last) == _VIRAMA
    return bool(_JOINED.fullmatch(script)) and (is_end or _script(after) == script)


def _script(character: str) -> str:
    """The first word of a letter's or mark's name."""
    if not character or unicodedata.category(character)[0] not in "LM":
        return ""
    return unicodedata.name(character, "").partition(" ")[0]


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
