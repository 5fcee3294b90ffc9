"""Linking an account to a roster entry, and merging a student's two accounts."""

from __future__ import annotations

from django import forms
from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom.accounts import find_person
from tournament.classroom.courses import members
from tournament.classroom.grades import calculated
from tournament.classroom.people import merging
from tournament.classroom.people.merge_plan import Plan, Side, account_name, plan_merge
from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result

from .person import get_person


class MergeForm(forms.Form):
    """The confirmation of a merge, with one choice for each conflict between the accounts."""

    seen = forms.CharField(widget=forms.HiddenInput)

    def __init__(self, plan: Plan, data: dict[str, str] | None = None) -> None:
        super().__init__(data, initial={"seen": plan.digest})
        for item in plan.questions:
            self.fields[item.key] = forms.ChoiceField(
                label=item.label,
                choices=[(Side.KEPT.value, item.kept), (Side.DUPLICATE.value, item.duplicate)],
                widget=forms.RadioSelect,
                error_messages={"required": "Choose which one to keep."},
            )


@require_safe
@requires(Resource.MANAGE)
def find_duplicate(request: HttpRequest, pk: int) -> HttpResponse:
    """Redirect to the search for a duplicate on the person's page."""
    person = get_person(request, pk)
    search = request.GET.get("q", person.last_name or person.user.last_name)
    return redirect(reverse("course:person", args=[pk], query={"q": search}, fragment="merge"))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def merge(request: SignedInRequest, pk: int, other: int) -> HttpResponse:
    """Preview the merge of person `other` into person `pk`, or carry it out on POST."""
    kept, duplicate = get_person(request, pk), get_person(request, other)
    can_swap = duplicate.user.is_active and not duplicate.has_left
    if request.method != "POST" and can_swap and (kept.has_left or not kept.user.is_active):
        return redirect("course:merge", other, pk)
    try:
        plan = plan_merge(kept, duplicate)
    except Refusal as refusal:
        messages.error(request, str(refusal))
        return redirect(kept)
    form = MergeForm(plan, request.POST.dict() if request.method == "POST" else None)
    if form.is_valid():
        with flash_result(request):
            seen = form.cleaned_data["seen"]
            return _merge(request, plan, form.cleaned_data, seen)
        return redirect(request.path)
    context = {
        "plan": plan,
        "form": form,
        "kept": account_name(kept),
        "duplicate": account_name(duplicate),
        "can_swap": can_swap or (kept.user.is_placeholder and duplicate.user.is_placeholder),
    }
    return render(request, "courses/merge.html", context, status=422 if form.errors else 200)


@require_POST
@requires(Resource.MANAGE)
def link_account(request: SignedInRequest, pk: int) -> HttpResponse:
    """Link a roster entry to the existing account that the instructor names.

    If another account has claimed the entry but has nothing else in the course, the entry moves to
    the named account. If more than the entry would move, the instructor sees a merge preview.
    """
    entry = get_person(request, pk)
    with flash_result(request):
        user = find_person(request.POST.get("account", ""))
        own = entry.course.enrolments.filter(user=user).first()
        if own and own != entry and not entry.user.is_placeholder:
            plan = plan_merge(own, entry)
            if not plan.moves_only_roster_entry:
                return redirect("course:merge", own.pk, entry.pk)
            return _merge(request, plan, {}, plan.digest)
        members.claim_roster_entry(entry=entry, user=user, by=request.user)
        calculated.enqueue(entry.course_id)
        messages.success(request, f"The account is now linked to {entry}.")
    return redirect(entry)


def _merge(
    request: SignedInRequest, plan: Plan, answers: dict[str, str], seen: str
) -> HttpResponse:
    merging.merge(
        kept=plan.kept, duplicate=plan.duplicate, answers=answers, seen=seen, actor=request.user
    )
    messages.success(
        request,
        f"Merged the account {account_name(plan.duplicate)} into {account_name(plan.kept)}."
        " If this changes a released grade, release the grades again.",
    )
    return redirect(plan.kept)
