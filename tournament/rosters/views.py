"""The page that takes a list, shows what was understood, and imports it."""

from __future__ import annotations

from contextlib import suppress

from django.contrib import messages
from django.core.signing import BadSignature
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from tournament.accounts.permissions import Resource, requires
from tournament.accounts.requests import SignedInRequest
from tournament.agents.refusals import Refusal
from tournament.courses.addresses import course_of

from .columns import doubts
from .forms import ListForm, ReviewForm
from .lines import Do
from .services import import_roster

SHOWN = 500
"""Lines of each kind on the page."""


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def page(request: SignedInRequest) -> HttpResponse:
    with suppress(BadSignature):  # there is no list yet
        return _review(request, ReviewForm(request.POST))
    form = ListForm(request.POST, request.FILES) if request.method == "POST" else ListForm()
    if form.is_valid():
        return _review(request, ReviewForm.of(form.cleaned_data["table"]))
    return render(request, "rosters/list.html", {"form": form}, status=422 if form.errors else 200)


def _review(request: SignedInRequest, form: ReviewForm) -> HttpResponse:
    if form.is_valid() and "import" in request.POST:
        try:
            return _import(request, form)
        except Refusal as refusal:
            form.add_error(None, str(refusal))
    plan = form.plan(course_of(request))
    context = {
        "form": form,
        "plan": plan,
        "notes": [*form.sheet.notes, *doubts(form.sheet, form.meanings)],
        "odd": list(plan.notes.items())[:SHOWN],
        "steps": sorted(plan.steps, key=lambda step: (not step.words, not step.line.is_staff))[
            :SHOWN
        ],
        "questions": [line for line in plan.lines if line.choices][:SHOWN],
        "skipped": [line for line in plan.lines if line.do == Do.SKIP and not line.choices],
        "lacks_addresses": any(not step.line.email for step in plan.steps),
    }
    return render(request, "rosters/review.html", context, status=422 if form.errors else 200)


def _import(request: SignedInRequest, form: ReviewForm) -> HttpResponse:
    course, remove = course_of(request), form.cleaned_data["remove"]
    done = import_roster(
        course=course,
        plan=lambda: form.plan(course),
        seen=request.POST["import"],
        by=request.user,
        invite=form.cleaned_data["invite"],
        remove=remove,
    )
    left = f", {len(done.missing)} taken out" if remove else ""
    messages.success(request, f"Imported: {len(done.new)} new, {len(done.changed)} changed{left}.")
    return redirect("agents:people")
