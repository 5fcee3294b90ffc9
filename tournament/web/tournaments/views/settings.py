"""The form for a new tournament, and the *Settings* tab that edits it later."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from django.contrib import messages
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import ENTERED, TournamentState
from tournament.domain.tournaments.visibility_settings import visibility_settings
from tournament.pipeline import controls
from tournament.pipeline.errors import NotADraft
from tournament.pipeline.planning.drafts import update_draft
from tournament.pipeline.planning.setting_choices import stored_settings
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result, validated_data
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.grades.marks_form import MarksForm
from tournament.web.tournaments.form_layout import FormLayout
from tournament.web.tournaments.form_summary import form_summary
from tournament.web.tournaments.forms import TournamentForm
from tournament.web.tournaments.frame import render_tab
from tournament.web.tournaments.imported_tournament import recall
from tournament.web.tournaments.new_tournament import NewTournament
from tournament.web.tournaments.preset_switch import FROM, switched
from tournament.web.tournaments.presets import OFFERED, PRESETS
from tournament.web.tournaments.release_fields import VisibilityForm
from tournament.web.tournaments.settings_cards import DetailsCard, ManageCard, SourceCodeCard


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def create(request: SignedInRequest) -> HttpResponse:
    """Create a tournament from `?preset=KEY`, the settings of `?like=SLUG` or an imported file."""
    data: QueryDict | None = request.POST.copy() if request.method == "POST" else None
    key = request.GET.get("preset", "")
    key = key if key in PRESETS else next(iter(PRESETS))
    preset, copied = PRESETS[key], _copied_settings(request)
    if copied:
        preset = replace(preset, name=f"Copy of {copied.pop('name')}"[:38])
    if imported := recall(request):
        preset, copied = imported
    if data is not None and data.get("preview", "").startswith(FROM):
        new = switched(data, course=course_of(request), preset=preset)
    else:
        new = NewTournament(data, course=course_of(request), preset=preset, copied=copied)
    if data is not None and "preview" not in data and new.is_valid():
        with flash_result(request, "Tournament created."):
            source = new.save(request.user)
            for warning in (*new.form.game_warnings, *new.form.warnings_about_dates()):
                messages.warning(request, warning)
            return redirect(source)
    summary = form_summary(new.form, new.marks if new.is_graded else None)
    context = form_context(request, new.form, summary, new.marks)
    if context["is_preview"]:
        new.marks.errors.clear()
    context |= {
        "new": new,
        "marks": new.marks,
        "presets": OFFERED,
        "chosen": "" if copied else key,
    }
    is_refused = data is not None and not context["is_preview"]
    return render(request, "tournaments/new.html", context, status=422 if is_refused else 200)


def form_context(
    request: HttpRequest, form: TournamentForm, summary: str, marks: MarksForm | None = None
) -> dict[str, Any]:
    """Return the context of `tournaments/_form.html`. A preview hides all but schedule errors."""
    is_preview = "preview" in request.POST
    if is_preview:
        form.drop_errors_for_preview()
        for rate in form.rate_forms:
            rate.errors.clear()
    layout = FormLayout(form, marks, is_preview)
    return {"form": form, "summary": summary, "is_preview": is_preview, "layout": layout}


@require_safe
@requires(Resource.MANAGE)
def settings(request: SignedInRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    if tournament.state != TournamentState.DRAFT:
        return _settings_tab(request, tournament, None)
    form = TournamentForm(course=tournament.course_id, tournament=tournament)
    return _settings_tab(request, tournament, form)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: SignedInRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    if request.method != "POST":
        return redirect("tournaments:settings", slug)
    form = TournamentForm(request.POST, course=tournament.course_id, tournament=tournament)
    is_draft = tournament.state == TournamentState.DRAFT
    if is_draft and (not form.is_valid() or "preview" in request.POST):
        return _settings_tab(request, tournament, form)
    with flash_result(request, "Settings saved."):
        if tournament.state == TournamentState.STARTING:
            raise Refusal(
                "This tournament is waiting to start. Revert it to a draft before editing."
            )
        try:
            if not is_draft:
                raise NotADraft
            form.save_rates()  # first, so that the notice of a new window has the new rate
            warnings = update_draft(tournament=tournament, actor=request.user, **form.values())
        except NotADraft as error:
            raise Refusal(
                "Nothing was saved. This tournament is no longer a draft, so its format and rules"
                " cannot be edited. To play with other settings, copy it on the Settings tab."
            ) from error
        for warning in (*form.game_warnings, *warnings):
            messages.warning(request, warning)
    return redirect(tournament)


@require_POST
@requires(Resource.MANAGE)
def set_visibility(request: SignedInRequest, slug: str) -> HttpResponse:
    tournament = get_tournament(request, slug)
    form = VisibilityForm(request.POST, initial=visibility_settings(tournament))
    form.fields["results"].required = True
    with flash_result(request, "Release saved. It applies wherever these results appear."):
        controls.set_visibility(tournament=tournament, actor=request.user, **validated_data(form))
    return redirect(tournament)


def _settings_tab(
    request: HttpRequest, tournament: Tournament, form: TournamentForm | None
) -> HttpResponse:
    entries = tournament.entries.filter(ENTERED, team__is_baseline=False)
    published = list(entries.values_list("agent__published", flat=True))
    context: dict[str, Any] = {
        "form": form,
        "details": DetailsCard(tournament),
        "manage": ManageCard(tournament),
        "source_code": SourceCodeCard(tournament, published),
    }
    if form:
        context |= form_context(request, form, form_summary(form))
    else:
        context["visibility"] = VisibilityForm(initial=visibility_settings(tournament))
    response = render_tab(request, tournament, "settings", "tournaments/settings.html", **context)
    response.status_code = 422 if form and context["layout"].form_with_errors else 200
    return response


def _copied_settings(request: HttpRequest) -> dict[str, Any]:
    slug = request.GET.get("like")
    like = course_of(request).tournaments.filter(slug=slug).first() if slug else None
    not_copied = ("submissions_close_at", "starts_itself", "frozen_at", "public_at")
    copied = stored_settings(like) if like else {}
    if copied.get("results") == "frozen":  # a new tournament has no freeze
        copied["results"] = "hidden"
    return {name: value for name, value in copied.items() if name not in not_copied}
