"""Pages for one student's or one team's grade, with its history and the override form."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse, JsonResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods

from tournament.classroom.grades import (
    disqualifications,
    override_services,
    selectors,
    team_members,
)
from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.models import Grading, Override
from tournament.classroom.grades.override_services import Target
from tournament.classroom.grades.release_guard import grade_obstacles
from tournament.core.errors import EditConflict, Refusal
from tournament.core.plurals import listed
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.permissions import Resource, require
from tournament.web.common.access import SignedInRequest, may, requires

from .gradebook_display import edited_cell
from .override_cards import ChangeCard, OverrideCard, ReleaseOffer, can_have_override
from .override_forms import OverrideForm

_NEXT_STEP = "Students see the change when you release it."


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
def student(request: SignedInRequest, pk: int, person: int) -> HttpResponse:
    grading = get_object_or_404(Grading, pk=pk)
    enrolled = Enrolment.objects.filter(course=grading.course_id).select_related("user")
    target = get_object_or_404(enrolled, pk=person)
    if "cell" in request.POST:
        return _edit_in_place(request, grading, target)
    return _grade_page(request, grading, target)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
def team(request: SignedInRequest, pk: int, team: int) -> HttpResponse:
    grading = get_object_or_404(Grading, pk=pk)
    teams = Team.objects.filter(course=grading.course_id, is_baseline=False)
    return _grade_page(request, grading, get_object_or_404(teams, pk=team))


def _edit_in_place(request: SignedInRequest, grading: Grading, person: Enrolment) -> HttpResponse:
    """Save the text of a gradebook cell. Even a refusal returns the cell as it is now."""
    require(request.user, Resource.OVERRIDES, grading.course)
    text, seen, error, status = request.POST["cell"], request.POST.get("seen", ""), "", 200
    try:
        override_services.enter(
            grading=grading, person=person, text=text, seen=seen, actor=request.user
        )
    except EditConflict as conflict:
        error, status = f"{conflict} To replace that, enter yours again.", 409
    except Refusal as refusal:
        error, status = str(refusal), 422
    exists = Grading.objects.filter(pk=grading.pk).exists()
    return JsonResponse(
        {"error": error, **(edited_cell(grading.pk, person) if exists else {})}, status=status
    )


def _grade_page(request: SignedInRequest, grading: Grading, target: Target) -> HttpResponse:
    conflict, status, data = "", 200, None
    if request.method == "POST":
        require(request.user, Resource.OVERRIDES, grading.course)
        try:
            if _submit(request, grading, target):
                return redirect(request.path)
            status = 422
        except EditConflict as error:
            conflict, status = str(error), 409
        except Refusal as error:
            messages.error(request, str(error))
            status = 422
        data = None if "remove" in request.POST else request.POST.copy()
    grading.loaded_sources = source_tournaments(grading)
    override = override_services.override_of(grading, target)
    version = override_services.version_of(override)
    if data and conflict:  # the user has now seen the other change, and may replace it
        data["seen"] = version
    is_team, preview = isinstance(target, Team), selectors.preview_for(grading, target)
    rows = preview.rows
    if isinstance(target, Team):
        its_team: Team | None = target
    else:
        its_team = rows[0].team if rows else team_of(target)
    issues = [one for one in selectors.team_issues(grading) if one.team == its_team]
    blocker = selectors.publication_blocker(grading)
    context = {
        "grading": grading,
        "target": target,
        "is_team": is_team,
        "team": its_team,
        "change_cards": [ChangeCard(row, is_team) for row in rows],
        "expects_result": not (is_team or grading.is_manual),
        "release": ReleaseOffer(rows, blocker, issues, may(request, Resource.MANAGE)),
        "obstacles": grade_obstacles(grading, preview, is_reviewed=True),
        "sanction": disqualifications.warning(grading.course_id, preview.marks),
        "recipients": _recipients(grading, target, override) if isinstance(target, Team) else "",
        "preview": preview,
        "override_card": OverrideCard(grading, target, override),
        "version": version,
        "conflict": conflict,
        "form": OverrideForm(data, grading=grading, override=override, is_team=is_team),
        "history": override_services.history(grading, target, its_team),
    }
    return render(request, "grades/override.html", context, status=status)


def _submit(request: SignedInRequest, grading: Grading, target: Target) -> bool:
    """Save or remove the override. Return False if the form has errors."""
    if "remove" in request.POST:
        seen = request.POST["remove"]
        override_services.remove(grading=grading, target=target, seen=seen, actor=request.user)
        messages.success(request, f"Removed. {_NEXT_STEP}")
        return True
    if not can_have_override(target):
        raise Refusal("Only students can be given a grade.")
    form = OverrideForm(
        request.POST, grading=grading, override=None, is_team=isinstance(target, Team)
    )
    if not form.is_valid():
        return False
    override_services.save(grading=grading, target=target, actor=request.user, **form.cleaned_data)
    messages.success(request, f"Saved. {_NEXT_STEP}")
    return True


def _recipients(grading: Grading, team: Team, override: Override | None) -> str:
    """Return a message such as "This grade goes to Ann and Bo." It also names who is left out."""
    people = team_members.recipients(grading, team, override)
    text = f"This grade goes to {listed(list(map(str, people))) or 'nobody'}."
    if others := team_members.left_out(team, people):
        text += (
            f" It leaves out {listed(list(map(str, others)))}, who joined later or took part with"
            " another team. To include them, change their own grades."
        )
    return text
