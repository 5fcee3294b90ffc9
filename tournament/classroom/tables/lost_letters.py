"""Recognition of letters that a spreadsheet program replaced with question marks.

Excel does this when it saves as "CSV", to every letter that the computer's code page lacks.
"""

from __future__ import annotations

import re

LOST_LETTERS = (
    "some letters seem to have been replaced with “?” when the file was saved. Save the original"
    " again as “CSV UTF-8” or .xlsx"
)
_DAMAGED_WORD = re.compile(r"\?\w|\A\?{2,}\Z")


def has_lost_letters(text: str) -> bool:
    """Return True if the text has a question mark that neither ends a question nor is in a URL."""
    words = text.split() if "?" in text else ()
    return any(_DAMAGED_WORD.search(word) for word in words if "=" not in word)
