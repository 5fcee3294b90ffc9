"""Views for reading a course's rules, and for editing the instructor's text below them."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_safe

from tournament.classroom.courses.lifecycle import change_rules, rules_digest
from tournament.core.errors import Refusal
from tournament.core.plurals import listed
from tournament.domain.courses.models import Course
from tournament.domain.games.libraries import load_library
from tournament.domain.games.selectors import game_layouts, game_of
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.markdown import render_untrusted
from tournament.web.courses.forms import RulesForm
from tournament.web.courses.upcoming_terms import upcoming_terms
from tournament.web.play.game_description import GameDescription

_MAX_LISTED = 20


@require_safe
@requires(Resource.STANDINGS)
def show(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    game = game_of(course)
    library = load_library(game.library)
    context = {
        "game": GameDescription(game),
        "layouts": listed([layout.name for layout in game_layouts(game)], _MAX_LISTED),
        "modules": listed(library.modules, _MAX_LISTED) if library else "",
        "upcoming": upcoming_terms(course, game, current_access(request).team),
        "rules": render_untrusted(course.rules or "", top_level=3),
    }
    return render(request, "courses/rules.html", context)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: SignedInRequest) -> HttpResponse:
    """Render the editor with a preview. A POST saves the text, unless it asks for the preview."""
    course = course_of(request)
    initial = {"text": course.rules, "replaces": rules_digest(course)}
    form = RulesForm(request.POST or None, initial=initial)
    if form.is_valid() and "preview" not in request.POST:
        try:
            change_rules(course=course, by=request.user, **form.cleaned_data)
        except Refusal as refusal:
            latest = rules_digest(Course.objects.get(pk=course.pk))
            form = RulesForm({**form.cleaned_data, "replaces": latest})
            form.add_error(None, str(refusal))
        else:
            messages.success(request, "Course rules saved.")
            return redirect("course:rules")
    context = {"form": form, "preview": render_untrusted(form["text"].value() or "", top_level=3)}
    return render(request, "courses/rules_form.html", context, status=422 if form.errors else 200)
