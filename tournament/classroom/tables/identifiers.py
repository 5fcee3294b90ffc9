"""Email addresses, logins and student numbers, as people and spreadsheets write them."""

from __future__ import annotations

import re

from django.core.exceptions import ValidationError
from django.core.validators import validate_email

from tournament.domain.accounts.names import clean_email

IDENTIFIERS = {"email": "email address", "login": "login", "number": "student number"}
"""Labels of the fields that identify a person, most reliable first."""
_SPREADSHEET_NUMBER = re.compile(r"'?(\d+|\d{1,3}(?:[.,' ]\d{3})+)(?:[.,]00?)?")


def without_leading_zeros(identifier: str) -> str:
    """Strip leading zeros from a number, as a spreadsheet does. Leave other text unchanged."""
    return (identifier.lstrip("0") or "0") if identifier.isdecimal() else identifier


def extract_email(text: str) -> str:
    """Return the first email address in the text, or "" if there is none or it is invalid."""
    found = re.search(r"(?:^|[<:,;]) ?([^\s<>:,;]+@[^\s<>,;]+)", clean_email(text))
    address = found[1].strip("'\".") if found else ""
    try:
        validate_email(address)
    except ValidationError:
        return ""
    return address if len(address) <= 254 else ""


def without_number_format(identifier: str) -> str:
    """Remove the separators and zeros that spreadsheets change. Leave other text unchanged."""
    found = _SPREADSHEET_NUMBER.fullmatch(identifier)
    return without_leading_zeros(re.sub(r"\D", "", found[1])) if found else identifier
