"""Normalisation of a typed or pasted list of dates into the English that `date_parser` accepts."""

from __future__ import annotations

import re
import unicodedata

# English first, then German, French, Spanish, Italian, Portuguese and Dutch, without accents.
_MONTH_NAMES = (
    "january januar janner janvier janv enero ene gennaio janeiro januari",
    "february februar fevrier fevr febrero febbraio fevereiro februari",
    "march marz maerz mrz mars marzo marco maart mrt",
    "april avril avr abril abr aprile",
    "may mai mayo maggio maio mei",
    "june juni juin junio giugno junho",
    "july juli juillet juil julio luglio julho",
    "august aout agosto augustus",
    "september septembre septiembre settembre setembro",
    "october oktober okt octobre octubre ottobre outubro",
    "november novembre noviembre novembro",
    "december dezember dez decembre diciembre dic dicembre dezembro",
)
MONTHS = tuple(names.split()[0] for names in _MONTH_NAMES)
WEEKDAYS = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")
_WORDS = {
    **{name: names.split()[0] for names in _MONTH_NAMES for name in names.split()},
    **dict.fromkeys(("bis", "au", "al", "tot"), "to"),
    **dict.fromkeys(("und", "et", "y", "e", "en"), "and"),
    **dict.fromkeys(("vom", "von", "du", "del", "dal", "van", "de"), ""),
}
_DASHES = dict.fromkeys((*range(0x2010, 0x2016), 0x2212), "-")
_REWRITES = (
    (r"[\u0300-\u036f]", ""),  # accents
    (r"(?m)^ *[-*\u2022] +", ""),  # list bullets
    (r"(\d{4}) ?[年년] ?(\d\d?) ?[月월] ?(\d\d?) ?[日일]", r"\1-\2-\3"),
    (r"(?<![\d./-])(20\d\d)([01]\d)([0-3]\d)(?!\d)", r"\1-\2-\3"),
    (r"(?<=\d)[ t]0?0:00(?::00)?(?![\d:])", ""),  # spreadsheets add midnight to a date
    (r"(\d{4}-\d\d-\d\d)/(?=\d{4}-)", r"\1 to "),  # an ISO 8601 interval
    (r"\b1er\b", "1"),
)
_LABEL = re.compile(r"\([^\d()\n]+\)|(?:^|(?<=[,;\n]))[^\d:,;\n]+:")
# A label with one of these words may change which days are meant, so it is not ignored.
_MEANINGFUL = re.compile(
    r"\b(?:(?:{})s?|not?|but|only|every|except|exclu\w+|weeks|weekends?|weekdays?)\b".format(
        "|".join(name[:size] for name in MONTHS + WEEKDAYS for size in range(3, len(name) + 1))
    )
)


def normalise_dates(text: str) -> str:
    """Translate month names to English, and remove bullets and labels such as "(spring break)"."""
    text = unicodedata.normalize("NFKC", text).translate(_DASHES).lower()
    text = "".join(unicodedata.normalize("NFD", one) if one < "\u0250" else one for one in text)
    for pattern, replacement in _REWRITES:
        text = re.sub(pattern, replacement, text)
    text = re.sub("[a-z]+", lambda word: _WORDS.get(word[0], word[0]), text)
    text = _LABEL.sub(lambda label: label[0] if _MEANINGFUL.search(label[0]) else " ", text)
    return re.sub(" +", " ", text)
