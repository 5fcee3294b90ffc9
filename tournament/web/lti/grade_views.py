"""Previewing and sending a grading's grades, or the totals if the URL names no grading."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_safe

from tournament.classroom.grades.gradebook.exports import TOTAL_TITLE
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.sending_guard import OVERLAP
from tournament.classroom.lti import grade_plan, status, transfers
from tournament.classroom.lti.grade_plan import Selection
from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.learning_platform import get_platform, sent_grades

from .course_total_card import CourseTotalCard
from .send_preview import MAX_ROWS, SendPreview
from .transfer_card import TransferCard

REFRESH_SECONDS = 3


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def send(request: SignedInRequest, pk: int | None = None) -> HttpResponse:
    given = request.POST or request.GET
    selection = _selection(request, pk, given)
    get_platform(request)
    context = _context(selection)
    try:
        plan = grade_plan.preview(selection, given.getlist("column"), reads_others=not request.POST)
    except Refusal as refusal:
        return render(request, "lti/send.html", context | {"obstacle": str(refusal)})
    if request.method == "POST":
        with flash_result(request):
            transfers.start(
                plan=plan,
                seen=request.POST.get("seen", ""),
                ticked=request.POST.getlist("tick"),
                confirmed=request.POST.getlist("confirm") + [OVERLAP] * (OVERLAP in request.POST),
                by=request.user,
            )
            return redirect(context["sent_url"])
    context |= {"plan": plan, "preview": SendPreview(plan), "totals": CourseTotalCard(plan)}
    code = 422 if request.POST else 200
    return render(request, "lti/send.html", context | {"obstacle": ""}, status=code)


@never_cache
@require_safe
@requires(Resource.STAFF)
def sent(request: HttpRequest, pk: int | None = None) -> HttpResponse:
    selection = _selection(request, pk, QueryDict())
    context = _context(selection)
    if not (progress := sent_grades(request, pk).get(pk)):
        return redirect(context["up_url"])
    card = TransferCard(progress)
    page = Paginator(card.gaps, MAX_ROWS).get_page(request.GET.get("page"))
    people = selection.course.enrolments.select_related("user").in_bulk([g.person for g in page])
    rows = [(people[gap.person], gap) for gap in page if gap.person in people]
    context |= {"sent": progress, "card": card, "page": page, "gaps": rows}
    response = render(request, "lti/sent.html", context)
    if card.is_advancing:
        response["Refresh"] = REFRESH_SECONDS
    return response


def _selection(request: HttpRequest, pk: int | None, given: QueryDict) -> Selection:
    """Select grading `pk`, or the totals if it is None, for sending to the learning platform.

    `missing=zero` in `given` counts missing grades as zero. Totals default to the last choice.
    """
    grading = None if pk is None else get_object_or_404(Grading, pk=pk)
    course = course_of(request)
    if "missing" in given:
        return Selection(course, grading, given["missing"] == "zero")
    return Selection(course, grading, not grading and status.counted_missing_as_zero(course))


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
