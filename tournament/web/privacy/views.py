"""Views that let users download their personal data and delete their account."""

from __future__ import annotations

from django.contrib import messages
from django.contrib.auth import logout
from django.http import HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_safe

from tournament.classroom.privacy.deletion import request_deletion
from tournament.classroom.privacy.export import write_personal_data
from tournament.classroom.privacy.kept_grades import graded_enrolments
from tournament.core.errors import Refusal
from tournament.core.files.downloads import build_temp_file, download
from tournament.core.plurals import listed
from tournament.domain.permissions import Resource
from tournament.web.accounts.forms import DeleteForm
from tournament.web.common.access import SignedInRequest, requires


@never_cache
@require_safe
@requires(Resource.ACCOUNT)
def download_data(request: SignedInRequest) -> HttpResponseBase:
    return download(
        request,
        lambda: build_temp_file(lambda file: write_personal_data(file, request.user)),
        name=f"{request.user.username}.zip",
        kind="application/zip",
    )


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.ACCOUNT)
def delete_account(request: SignedInRequest) -> HttpResponse:
    form = DeleteForm(request.user, request.POST or None)
    if form.is_valid():
        try:
            message = request_deletion(user=request.user)
        except Refusal as refusal:
            form.add_error(None, str(refusal))
        else:
            logout(request)
            messages.success(request, message)
            return redirect("home")
    graded_in = listed([str(one.course) for one in graded_enrolments(request.user)])
    context = {"form": form, "graded_in": graded_in}
    return render(request, "accounts/delete.html", context, status=422 if form.errors else 200)
