"""The view with which staff correct which team a student was on in a tournament."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.views.decorators.http import require_POST

from tournament.classroom.people import participants
from tournament.classroom.people.participation import played
from tournament.core.plurals import counted
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result, validated_data
from tournament.web.courses.person_forms import ParticipationForm, team_options

from .person import get_person


@require_POST
@requires(Resource.MANAGE)
def correct(request: SignedInRequest, pk: int) -> HttpResponse:
    course, person = course_of(request), get_person(request, pk)
    form = ParticipationForm(
        request.POST, tournaments=played(person), teams=team_options(course.pk)
    )
    with flash_result(request):
        given = validated_data(form)
        outcome = participants.assign(
            person=person,
            tournament=get_object_or_404(course.tournaments, pk=given["tournament"]),
            team=get_object_or_404(course.teams, pk=given["team"]) if given["team"] else None,
            in_later_runs=given.get("in_later_runs", False),
            actor=request.user,
        )
        report(request, outcome)
    return redirect(person)


def report(request: HttpRequest, outcome: participants.Outcome) -> None:
    if changed := len(outcome.changed):
        messages.success(
            request,
            f"Corrected the participants of {counted(changed, 'tournament')}. Released"
            " grades change when you release them again.",
        )
    else:
        messages.warning(request, "Nothing was changed, because the participants already match.")
    if outcome.skipped:
        messages.warning(
            request,
            "The student was not added to these runs, because the team did not play or the student"
            f" took part for a third team: {', '.join(map(str, outcome.skipped))}.",
        )
