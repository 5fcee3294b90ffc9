"""Views for joining a course, either through an invitation link or by self-enrolment."""

from __future__ import annotations

from django.contrib import messages
from django.contrib.auth import login
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.addresses import claim_own_entries
from tournament.classroom.courses import invitations, members
from tournament.domain.accounts.addresses import record_proof
from tournament.domain.accounts.models import User
from tournament.domain.agents.enrolled_people import (
    invitation_text,
    unclaimed_entries,
    unclaimed_entries_for,
)
from tournament.domain.courses import enrolment
from tournament.domain.courses.models import Enrolment
from tournament.domain.permissions import Resource
from tournament.web.accounts.forms import SignUpForm
from tournament.web.common.access import SignedInRequest, requires, sign_in_reason
from tournament.web.common.current_course import course_of, urlconf_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.platform_sign_in import platform_sign_in


def _sign_in_reason(token: str) -> str:
    entry = unclaimed_entries().filter(token=token).first()
    return invitation_text(entry) if entry else ""


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@sign_in_reason(_sign_in_reason)
def open_invitation(request: HttpRequest, token: str) -> HttpResponse:
    """Show a course invitation, or accept it on POST.

    Accepting creates an account if the visitor is not signed in.
    """
    own = Enrolment.objects.filter(token=token, user=request.user.pk or 0, has_left=False).first()
    if own:
        messages.success(request, f"{invitation_text(own)} You have now joined.")
        page = "agents:my_team" if own.role == "student" else "agents:instructor"
        return redirect(reverse(page, urlconf_of(own.course.slug)))
    entry = unclaimed_entries().filter(token=token).first()
    if entry is None:
        return render(request, "courses/join.html", {"words": members.INVITATION_USED}, status=404)
    form = SignUpForm(
        request.POST or None,
        initial={"email": entry.email},
        is_invited=True,
        proved_address=entry.email,
    )
    del form.fields["first_name"], form.fields["last_name"]
    if request.method == "POST" and (request.user.is_authenticated or form.is_valid()):
        with flash_result(request):
            _accept(request, entry, form)
        return redirect(request.path)
    context = {"place": entry, "words": invitation_text(entry), "form": form, "next": request.path}
    context["has_account"] = User.objects.filter(email=entry.email).exists()
    context["platform"] = platform_sign_in(request, request.path, entry.course)
    return render(request, "courses/join.html", context, status=422 if form.errors else 200)


def _accept(request: HttpRequest, entry: Enrolment, form: SignUpForm) -> None:
    """Claim the entry. The link proves the entry's address, if the account has that address."""
    if request.user.is_authenticated:
        members.claim_roster_entry(entry=entry, user=request.user)
        if request.user.email == entry.email:
            record_proof(request.user, entry.email)
        return claim_own_entries(request.user)
    user = form.save(commit=False)
    user.first_name, user.last_name = entry.first_name, entry.last_name
    with transaction.atomic():
        enrolment.lock(entry.course_id)
        user.save()
        members.claim_roster_entry(entry=entry, user=user)
        form.finish()
    claim_own_entries(user)
    return login(request, user)


@require_POST
@requires(Resource.ACCOUNT)
def resend_invitation(request: SignedInRequest) -> HttpResponse:
    """Resend the course invitations of a user who is on a roster but signed up without one."""
    message = f"If {request.user.address} is on a roster, we are sending its invitation there."
    with flash_result(request, message):
        for entry in unclaimed_entries_for(request.user):
            invitations.invite(course=entry.course_id, people=[entry.pk])
    return redirect("agents:my_team")


@require_POST
@requires(Resource.ACCOUNT)
def enrol(request: SignedInRequest) -> HttpResponse:
    with flash_result(request, f"You have joined {course_of(request)}."):
        claim_own_entries(request.user)
        enrolment.enrol(course=course_of(request), user=request.user)
    return redirect("agents:my_team")
