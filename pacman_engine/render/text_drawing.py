"""Text rendering with Pillow's built-in font."""

from __future__ import annotations

import unicodedata
from functools import cache, lru_cache

from PIL import Image, ImageDraw, ImageFont

_TRANSLITERATIONS = str.maketrans(
    {"ß": "ss", "æ": "ae", "Æ": "Ae", "ø": "o", "Ø": "O", "œ": "oe", "đ": "d", "ł": "l", "Ł": "L"}
)
MAX_TEXT_LENGTH = 80


def printable(text: str) -> str:
    """Reduce text to the ASCII that the font supports, dropping accents and other scripts."""
    words = " ".join(text[: 4 * MAX_TEXT_LENGTH].translate(_TRANSLITERATIONS).split())
    plain = unicodedata.normalize("NFKD", words)
    return "".join(letter for letter in plain if " " <= letter <= "~").strip()[:MAX_TEXT_LENGTH]


@cache
def _font(size: int) -> ImageFont.FreeTypeFont | ImageFont.ImageFont:
    return ImageFont.load_default(size)


def text_width(text: str, size: int) -> int:
    """Return the width in pixels."""
    return round(_font(size).getlength(text))


def truncate_to_width(text: str, size: int, width: int) -> str:
    if text_width(text, size) <= width:
        return text
    while text and text_width(text + "…", size) > width:
        text = text[:-1]
    return text.rstrip() + "…"


@lru_cache(maxsize=256)  # the move counter has the same texts in every match
def text_mask(text: str, size: int, width: int, height: int, align: str = "l") -> Image.Image:
    """Return a greyscale mask of one line of text, centred vertically in a `width` x `height` box.

    `align` is "l" (left), "m" (middle) or "r" (right). The mask must not be modified.
    """
    mask = Image.new("L", (width, height), 0)
    x = {"l": 0, "m": width // 2, "r": width}[align]
    # Centre the capital letters in the box, rather than the full line height.
    baseline = height / 2 + size * 0.36
    ImageDraw.Draw(mask).text((x, baseline), text, fill=255, font=_font(size), anchor=f"{align}s")
    return mask
