"""Pages for one student's or one team's grade, with its history and the override form."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_safe

from tournament.domain.permissions import Resource
from tournament.web.common.access import requires


@require_safe
@requires(Resource.STAFF)
def student(request: HttpRequest, pk: int, person: int) -> HttpResponse:
    return redirect("grades:detail", pk)
