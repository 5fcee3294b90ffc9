"""Digests of the values that a form began with, which tell the fields that the user left alone.

After an edit conflict, those fields take the newer stored values, so that saving again does not
undo the other person's change.
"""

from __future__ import annotations

from collections.abc import Iterable
from hashlib import sha256

from django.forms import BaseForm, CheckboxInput


def digests_of(form: BaseForm) -> str:
    """Return the digests of an unbound form's fields, as a browser would post them."""
    digests = []
    for field in form:
        widget, value = field.field.widget, field.value()
        is_box = isinstance(widget, CheckboxInput)
        shown = "on" * bool(value) if is_box else widget.format_value(value)
        digests.append(digest(field.html_name, shown if isinstance(shown, list) else [shown]))
    return " ".join(digests)


def digest(name: str, values: Iterable[object]) -> str:
    texts = sorted(filter(None, (" ".join(str(one or "").split()) for one in values)))
    return sha256(repr((name, texts)).encode()).hexdigest()[:6]
