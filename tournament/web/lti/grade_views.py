"""Previewing and sending a column's grades, or the totals if the URL names no column."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_safe

from tournament.classroom.grades.gradebook.exports import TOTAL_TITLE
from tournament.classroom.grades.models import Grading
from tournament.classroom.lti import grade_plan, transfers
from tournament.classroom.lti.grade_plan import Selection
from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.learning_platform import get_connection

from .send_preview import MAX_ROWS, SendPreview
from .transfer_card import TransferCard

REFRESH_SECONDS = 3


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def send(request: SignedInRequest, pk: int | None = None) -> HttpResponse:
    given = request.POST or request.GET
    selection = _selection(request, pk, given.get("missing") == "zero")
    context = _context(selection)
    try:
        plan = grade_plan.preview(selection, given.get("column", ""))
    except Refusal as refusal:
        return render(request, "lti/send.html", context | {"obstacle": str(refusal)})
    if request.method == "POST":
        with flash_result(request):
            seen, ticked = request.POST.get("seen", ""), request.POST.getlist("tick")
            transfers.start(plan=plan, seen=seen, ticked=ticked, by=request.user)
            return redirect(context["sent_url"])
    context |= {"plan": plan, "preview": SendPreview(plan), "obstacle": ""}
    return render(request, "lti/send.html", context, status=422 if request.POST else 200)


@never_cache
@require_safe
@requires(Resource.STAFF)
def sent(request: HttpRequest, pk: int | None = None) -> HttpResponse:
    selection = _selection(request, pk)
    context = _context(selection)
    if not (progress := transfers.progress(selection.connection).get(pk)):
        return redirect(context["up_url"])
    transfer = progress.transfer
    others = transfer.grades.exclude(state=transfers.State.CONFIRMED)
    others = others if transfer.is_over else others.filter(state=transfers.State.LEFT_OUT)
    page = Paginator(others.select_related("person__user").order_by("pk"), MAX_ROWS)
    context |= {
        "sent": progress,
        "card": TransferCard(progress, context["send_url"]),
        "page": page.get_page(request.GET.get("page")),
    }
    response = render(request, "lti/sent.html", context)
    if not (transfer.is_over or transfer.failing_since):
        response["Refresh"] = REFRESH_SECONDS
    return response


def _selection(request: HttpRequest, pk: int | None, missing_as_zero: bool = False) -> Selection:
    grading = None if pk is None else get_object_or_404(Grading, pk=pk)
    return Selection(get_connection(request), grading, missing_as_zero)


def _context(selection: Selection) -> dict[str, Any]:
    grading = selection.grading
    arguments = [grading.pk] if grading else []
    return {
        "selection": selection,
        "name": grading.name if grading else TOTAL_TITLE,
        "up": grading.name if grading else "Gradebook",
        "up_url": grading.get_absolute_url() if grading else reverse("grades:gradebook"),
        "send_url": reverse("grades:send", args=arguments),
        "sent_url": reverse("grades:sent", args=arguments),
    }
