"""Telling people what became of their wish."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.contrib import messages
from django.forms import BaseForm
from django.http import HttpRequest

from tournament.core.errors import Refusal


@contextmanager
def told(request: HttpRequest, done: str = "") -> Iterator[None]:
    """The next page says `done`, or why it was refused."""
    try:
        yield
    except Refusal as refusal:
        messages.error(request, str(refusal))
    else:
        messages.success(request, done)


def cleaned(form: BaseForm) -> dict[str, Any]:
    """The data of a small form; raises Refusal with its first error."""
    for errors in form.errors.values():
        raise Refusal(errors[0])
    return form.cleaned_data
