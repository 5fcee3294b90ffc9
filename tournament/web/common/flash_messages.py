"""Helpers that report the outcome of a form submission as a flash message."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.contrib import messages
from django.forms import BaseForm
from django.http import HttpRequest

from tournament.core.errors import Refusal


@contextmanager
def flash_result(request: HttpRequest, success_message: str = "") -> Iterator[None]:
    """Flash `success_message` if the block succeeds, or the error if it raises `Refusal`."""
    try:
        yield
    except Refusal as refusal:
        messages.error(request, str(refusal))
    else:
        messages.success(request, success_message)


def validated_data(form: BaseForm) -> dict[str, Any]:
    """Return the form's cleaned data, or raise `Refusal` with the form's first error."""
    for errors in form.errors.values():
        raise Refusal(errors[0])
    return form.cleaned_data
