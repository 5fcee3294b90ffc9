"""Views for creating, copying, editing and deleting the gradings of tournaments."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.grades import grading_services
from tournament.classroom.grades.comparison.regrade import effect_to_confirm
from tournament.classroom.grades.grading_texts.description import describe
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.core.errors import EditConflict, Refusal
from tournament.core.number_parsing import format_number
from tournament.core.plurals import listed
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result

from .grading_forms import GradingForm
from .regrade_card import RegradeCard
from .views import get_grading, render_grades_tab


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def new(request: SignedInRequest) -> HttpResponse:
    """Create a grading for any tournament, with the rules of the grading in `?copy=PK`."""
    if not request.GET.get("copy"):
        return redirect("tournaments:create")
    return _add(request, Grading(course=course_of(request)))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def create(request: SignedInRequest, slug: str) -> HttpResponse:
    usable = Tournament.objects.exclude(state=TournamentState.CANCELLED)
    return _grade(request, get_object_or_404(usable, slug=slug))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def create_for_series(request: SignedInRequest, pk: int) -> HttpResponse:
    return _grade(request, get_object_or_404(Series, pk=pk))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: HttpRequest, pk: int) -> HttpResponse:
    grading = get_grading(pk)
    if grading.is_manual:
        if request.method == "POST":
            messages.error(request, "This column is entered by hand, so it has no rules to save.")
        return redirect("grades:column", pk)
    return _edit(request, grading)


@require_POST
@requires(Resource.MANAGE)
def remove(request: SignedInRequest, pk: int) -> HttpResponse:
    with flash_result(request, "The column and its grades have been deleted."):
        grading_services.remove(grading=get_object_or_404(Grading, pk=pk), actor=request.user)
    return redirect("grades:gradebook")


def _grade(request: SignedInRequest, source: Tournament | Series) -> HttpResponse:
    """Show the form that adds a grading to `source`, a tournament or series.

    If `source` is already graded, redirect to its grading, unless the URL has `?add` or `?copy`.
    """
    is_wanted = request.method == "POST" or request.GET.keys() & {"add", "copy"}
    if not is_wanted and (existing := source.gradings.first()):
        return redirect(existing)
    if not is_wanted and isinstance(source, Tournament) and source.series:
        return redirect(source.series.season_url)  # a run is graded as part of its series
    start = (
        grading_services.unsaved_for if request.method == "POST" else grading_services.unsaved_after
    )
    return _add(request, start(source))


def _add(request: SignedInRequest, blank: Grading) -> HttpResponse:
    originals, blank.is_shown_to_students = grading_services.copyable(request.user), True
    if not (key := request.GET.get("copy")):
        return _edit(request, blank, originals=originals)
    original = next((one for one in originals if str(one.pk) == key), None)
    if original is None:
        raise Http404
    grading, missing = grading_services.copy_of(original, blank.course)
    if blank.name:
        grading.name = blank.name
    grading.tournament, grading.series = blank.tournament, blank.series
    grading.first_day = blank.first_day
    grading.is_shown_to_students = True
    return _edit(request, grading, original=original, missing=missing)


def _edit(request: HttpRequest, grading: Grading, **context: object) -> HttpResponse:
    form = GradingForm(request.POST or None, grading=grading)
    is_preview = "preview" in request.POST
    if is_preview:
        form.errors.clear()
    status = 422 if form.errors else 200
    is_saved = form.is_valid() and not is_preview
    since = form.first_regraded_day if is_saved else None
    reprices = is_saved and form.cleaned_data["reprices"]
    effect = (
        effect_to_confirm(grading, form.settings, since, reprices=reprices) if is_saved else None
    )
    context["regrade"] = None
    if effect and effect.digest != request.POST.get("effect"):
        context["regrade"] = RegradeCard(effect)
    elif is_saved:
        seen, before = form.cleaned_data["seen"], grading.terms
        try:
            hidden = grading_services.save(
                grading=grading, seen=seen, regrade_from=since, reprices=reprices, **form.settings
            )
        except EditConflict as conflict:
            # The form keeps the user's input, and the next save replaces the version shown.
            grading, data = get_grading(grading.pk), request.POST.copy()
            data["seen"] = grading_services.version_of(grading)
            form, status = GradingForm(data, grading=grading), 409
            context |= {"conflict": str(conflict), "lines": describe(grading)}
        except Refusal as refusal:
            messages.error(request, str(refusal))
        else:
            text = f"Marks saved. The maximum is {format_number(grading.most)}."
            if effect and effect.rows:
                text += " The grades were recalculated as previewed."
            elif grading.series_id and grading.earlier_terms and grading.terms != before:
                text += " Earlier runs keep their terms."
            if hidden:
                names = listed([one.name for one in hidden])
                text += f" The results of {names} are now hidden until you release them."
            messages.success(request, text)
            return redirect(grading)
    response = render_grades_tab(request, grading, "grades/form.html", form=form, **context)
    response.status_code = status
    return response
