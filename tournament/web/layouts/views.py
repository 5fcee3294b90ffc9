"""Views for listing, adding, retiring and downloading a course's layouts."""

from __future__ import annotations

import io
import zipfile
from typing import Any

from django.contrib import messages
from django.core.exceptions import ValidationError
from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from pacman_engine.teams.upload.unzip import Member
from tournament.core.plurals import counted
from tournament.domain.games.selectors import game_of
from tournament.domain.layouts import services
from tournament.domain.layouts.batches import add_layouts
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.layouts.selectors import built_in_layouts, listed_layouts, tournaments_using
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, may, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.encoding_question import asks_for_encoding, chosen_encoding
from tournament.web.common.flash_messages import flash_result
from tournament.web.layouts.forms import LayoutForm, batch_files
from tournament.web.layouts.layout_card import LayoutCard
from tournament.web.layouts.maze_cards import MazeCards
from tournament.web.layouts.svg import Drawing

_BATCH = "Each layout will be named after its file. Files that cannot be used will be skipped."


@require_safe
@requires(Resource.STANDINGS)
def index(request: HttpRequest) -> HttpResponse:
    """List the course's own layouts and the built-in ones. Only instructors see retired layouts."""
    may_manage = may(request, Resource.MANAGE)
    rows = list(course_of(request).layouts.select_related("added_by"))
    played = tournaments_using(
        [row.name for row in rows], drafts=may_manage, course=course_of(request)
    )
    cards = [
        LayoutCard(row.layout, row, tuple(played[row.name]), may_manage)
        for row in listed_layouts(rows, retired=may_manage)
    ]
    context = {
        "own": cards,
        "shipped": [LayoutCard(layout) for layout in built_in_layouts(rows)],
        "mazes": MazeCards.of(game_of(course_of(request)), request.GET.get("seed", "")),
        "may_manage": may_manage,
    }
    return render(request, "layouts/list.html", context)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
@asks_for_encoding
def add(request: SignedInRequest) -> HttpResponse:
    if request.method != "POST":
        return render(request, "layouts/form.html", {"form": LayoutForm(course=course_of(request))})
    if files := batch_files(request.FILES):
        return _add_batch(request, files)
    form = LayoutForm(request.POST, request.FILES, course=course_of(request))
    if form.is_valid() and _try_to_add(request, form):
        return redirect("layouts:list")
    return render(request, "layouts/form.html", _preview_context(form), status=422)


def _add_batch(request: SignedInRequest, files: list[Member]) -> HttpResponse:
    encoding = chosen_encoding(request.POST)
    batch = add_layouts(files, actor=request.user, course=course_of(request), encoding=encoding)
    level = messages.SUCCESS if batch.added else messages.ERROR
    messages.add_message(request, level, f"{counted(len(batch.added), 'layout')} added.")
    for note in batch.notes:
        messages.warning(request, note)
    return redirect("layouts:list" if batch.added else "layouts:add")


def _try_to_add(request: SignedInRequest, form: LayoutForm) -> bool:
    assert form.layout is not None  # noqa: S101 - the form is valid
    name = form.cleaned_data["name"]
    try:
        services.add_layout(name=name, layout=form.layout, actor=request.user, course=form.course)
    except ValidationError as error:
        form.add_error("name", error)
        return False
    messages.success(request, f"Layout {name} added. You can now use it in tournaments.")
    for remark in form.remarks:
        messages.warning(request, remark)
    return True


@require_POST
@requires(Resource.MANAGE)
def preview(request: HttpRequest) -> HttpResponse:
    if batch_files(request.FILES):
        return render(
            request,
            "layouts/_preview.html",
            {"form": LayoutForm(course=course_of(request)), "say": _BATCH},
        )
    return render(
        request,
        "layouts/_preview.html",
        _preview_context(LayoutForm(request.POST, request.FILES, course=course_of(request))),
    )


def _preview_context(form: LayoutForm) -> dict[str, Any]:
    form.is_valid()
    text = form["text"].value() or ""
    feedback = [*form.errors.get("text", ()), *form.remarks, "This layout is fair to both sides."]
    return {"form": form, "drawing": Drawing(text) if text.strip() else None, "say": feedback[0]}


@require_POST
@requires(Resource.MANAGE)
def control(request: HttpRequest, pk: int, action: str) -> HttpResponse:
    layout = get_object_or_404(CourseLayout, pk=pk)
    if action == "remove":
        with flash_result(request, f"Layout {layout} deleted."):
            services.remove(layout)
    elif action == "retire":
        with flash_result(request, f"Layout {layout} retired. New tournaments cannot use it."):
            services.retire(layout)
    else:
        services.retire(layout, retired=False)
        messages.success(request, f"Layout {layout} restored. New tournaments can use it again.")
    return redirect("layouts:list")


@require_safe
@requires(Resource.STANDINGS)
def download(request: HttpRequest, name: str) -> HttpResponseBase:
    """Serve one of the course's own layouts as a `.lay` file."""
    # Compare the names again in Python, because some databases ignore accents.
    found = course_of(request).layouts.filter(name=name)
    row = next((one for one in found if one.name == name), None)
    if row is None:
        raise Http404("There is no such layout.")
    return _attachment(f"{row.text}\n".encode(), f"{row.name}.lay", "text/plain")


@require_safe
@requires(Resource.STANDINGS)
def download_all(request: HttpRequest) -> HttpResponseBase:
    """Serve a ZIP archive of the course's own layouts, except the retired ones."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive:
        for row in course_of(request).layouts.filter(retired=False):
            archive.writestr(f"{row.name}.lay", f"{row.text}\n")
    return _attachment(packed.getvalue(), "layouts.zip", "application/zip")


def _attachment(data: bytes, name: str, content_type: str) -> FileResponse:
    return FileResponse(
        io.BytesIO(data), as_attachment=True, filename=name, content_type=content_type
    )
