"""Pages for importing submissions: upload, review, and choosing a submission's team or student."""

from __future__ import annotations

import logging

from django.conf import settings
from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.text import slugify
from django.views.decorators.http import require_http_methods

from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.classroom.submission_import import staging, waiting_uploads
from tournament.classroom.submission_import.import_plan import plan_import
from tournament.classroom.submission_import.services import import_submissions
from tournament.core.errors import Refusal
from tournament.domain.games.selectors import game_of
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, may, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.encoding_question import asks_for_encoding, chosen_encoding, offer_change
from tournament.web.common.upload_handler import upload_limit

from .forms import AssignForm, DownloadForm
from .review_page import ImportReview

log = logging.getLogger(__name__)

NOT_STORED = "The server could not store the files, and nothing was imported. Its disk may be full."
_ANSWER_FIELDS = ("team-", "duplicate-", "newer", "unmatched", "deadline", "late", "names")


def _size_limit(request: HttpRequest) -> int:
    is_allowed = may(request, Resource.MANAGE)
    return int(settings.IMPORT_MAX_BYTES if is_allowed else settings.UPLOAD_MAX_BYTES)


@upload_limit(_size_limit)
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
@asks_for_encoding
def upload(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    data = (request.POST, request.FILES) if request.method == "POST" else ()
    form = DownloadForm(*data, was_too_large=getattr(request, "upload_too_large", False))
    if form.is_valid():
        file, encoding = form.cleaned_data["file"], chosen_encoding(request.POST)
        try:
            with staging.READ_LOCK:
                staged = staging.stage(course, file.name, file.chunks(), encoding)
            if encoding:
                page = reverse("submission_import:upload")
                ticket = waiting_uploads.keep_in(staged.folder, [file], course=course.pk, page=page)
                staged.save_encoding(encoding, ticket)
            return redirect("submission_import:review", staged.token)
        except DownloadError as error:
            form.add_error("file", str(error))
        except OSError:
            log.exception("A download could not be stored")
            form.add_error("file", NOT_STORED)
    context = {"form": form, "waiting": staging.unconfirmed(course), "hours": staging.KEEP_HOURS}
    status = 422 if form.errors else 200
    return render(request, "submission_import/upload.html", context, status=status)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def review(request: SignedInRequest, token: str) -> HttpResponse:
    """Preview an import. A POST saves the instructor's choices, and can run the import."""
    course = course_of(request)
    staged = staging.load(course, token)
    if staged is None:
        return _gone(request)
    if "discard" in request.POST:
        staged.discard()
        return redirect("submission_import:upload")
    given = {name: request.POST[name] for name in request.POST if name.startswith(_ANSWER_FIELDS)}
    answers = staged.save_answers(given) if given else staged.answers()
    if step_id := slugify(request.POST.get("change", "")):
        return redirect("submission_import:assign", token, step_id)
    problem = ""
    if seen := request.POST.get("import"):
        try:
            summary = import_submissions(
                course=course, staged=staged, answers=answers, seen=seen, by=request.user
            )
        except Refusal as refusal:
            problem = str(refusal)
        except OSError:
            log.exception("Imported submissions could not be stored")
            problem = NOT_STORED
        else:
            messages.success(request, f"Import finished: {summary}")
            return redirect("agents:instructor")
        if staging.load(course, token) is None:  # a simultaneous request imported it
            return _gone(request)
    if chosen := staged.encoding():
        offer_change(request, chosen[0], chosen[1], reverse("submission_import:upload"))
    plan = plan_import(course, staged.download, answers)
    context = {
        "plan": plan,
        "review": ImportReview(plan, staged.download, game_of(course).rule_set),
        "staged": staged,
        "problem": problem,
    }
    return render(request, "submission_import/review.html", context, status=422 if problem else 200)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def assign(request: HttpRequest, token: str, step_id: str) -> HttpResponse:
    """Let the instructor choose any team or student for one submission in the download."""
    course = course_of(request)
    staged = staging.load(course, token)
    if staged is None:
        return _gone(request)
    plan = plan_import(course, staged.download, staged.answers())
    step = next((one for one in plan.steps if one.id == step_id), None)
    if step is None:
        raise Http404("The download has no such submission.")
    data = (request.POST,) if request.method == "POST" else ()
    form = AssignForm(*data, step=step, state=plan.state)
    if form.is_valid():
        staged.save_answers({step.id: form.cleaned_data["destination"]})
        return redirect("submission_import:review", token)
    context = {"form": form, "step": step, "staged": staged}
    status = 422 if form.errors else 200
    return render(request, "submission_import/assign.html", context, status=status)


def _gone(request: HttpRequest) -> HttpResponse:
    messages.info(request, staging.GONE)
    return redirect("submission_import:upload")
