"""Views that add and edit a manual grading."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods

from tournament.classroom.grades.manual import services
from tournament.classroom.grades.manual.import_plan import Plan
from tournament.classroom.grades.models import Grading
from tournament.core.database.transactions import atomically
from tournament.core.errors import EditConflict, Refusal
from tournament.core.obstacles import Unconfirmed
from tournament.core.plurals import counted
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.encoding_question import asks_for_encoding

from .column_forms import ColumnForm
from .column_preview import preview_of
from .weights_form import ask_for_weight


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def add(request: SignedInRequest) -> HttpResponse:
    return _column_page(request, None)


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: SignedInRequest, pk: int) -> HttpResponse:
    grading = get_object_or_404(Grading, pk=pk)
    return _column_page(request, grading) if grading.is_manual else redirect("grades:edit", pk)


@asks_for_encoding
def _column_page(request: SignedInRequest, grading: Grading | None) -> HttpResponse:
    form = ColumnForm(request.POST or None, request.FILES or None, grading)
    if grading is None:
        ask_for_weight(form, course_of(request).pk)
    context: dict[str, Any] = {"form": form, "column": grading}
    context["confirmed"] = confirmed = request.POST.getlist("confirm")
    context["obstacles"] = []
    status = 422 if form.is_bound else 200
    if form.is_valid():
        if grading:
            context["obstacles"] = services.revaluation(grading, form.cleaned_data["maximum"])
        try:
            saved, imported = atomically(lambda: _save(request, form, grading, confirmed))
        except services.Unresolved as unresolved:
            plan, data = unresolved.plan, form.cleaned_data
            context |= {"plan": plan, "preview": preview_of(plan, data["confirmed"])}
            status = 200 if data["preview"] and not plan.problems else 422
        except Unconfirmed:
            pass  # The page shows the obstacles.
        except Refusal as refusal:
            context["problem"] = str(refusal)
            if grading and isinstance(refusal, EditConflict):
                form.replace("seen", services.version_of(grading))
        else:
            messages.success(request, _outcome(saved, imported, is_new=grading is None))
            return redirect("grades:gradebook")
    return render(request, "grades/column.html", context, status=status)


def _save(
    request: SignedInRequest, form: ColumnForm, grading: Grading | None, confirmed: list[str]
) -> tuple[Grading, Plan | None]:
    """Save a manual grading, and import any grades. An unconfirmed import raises an exception.

    Call this in a transaction, so that the exception also undoes the save.
    """
    data = form.cleaned_data
    fields = {"name": data["name"], "maximum": data["maximum"], "actor": request.user}
    if grading:
        grading = services.update(grading=grading, seen=data["seen"], confirmed=confirmed, **fields)
    else:
        grading = services.create(course=course_of(request), weight=data.get("weight"), **fields)
    if form.sheet is None:
        return grading, None
    return grading, services.import_grades(
        grading=grading,
        sheet=form.sheet,
        actor=request.user,
        answers=form.answers,
        confirmed=data["confirmed"],
        previews=data["preview"],
    )


def _outcome(grading: Grading, plan: Plan | None, *, is_new: bool) -> str:
    sentences = [f"{'Added' if is_new else 'Saved'} “{grading}”."]
    if plan:
        sentences += [f"Imported {counted(len(plan.changes), 'grade')}.", plan.source, *plan.notes]
        if plan.unknown:
            sentences.append(f"Skipped {counted(len(plan.unknown), 'row')} without a student.")
    return " ".join(sentences)
