"""The view with which staff correct which team a student was on in a tournament."""

from __future__ import annotations

from functools import partial

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.views.decorators.http import require_POST

from tournament.classroom.grades.comparison.action_effects import effect_on_students
from tournament.classroom.people import participants
from tournament.classroom.people.participation import played
from tournament.core.plurals import counted
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result, validated_data
from tournament.web.courses.person_forms import ParticipationForm, team_options
from tournament.web.tournaments.action_preview import Question, preview_page

from .person import get_person


@require_POST
@requires(Resource.MANAGE)
def correct(request: SignedInRequest, pk: int) -> HttpResponse:
    course, person = course_of(request), get_person(request, pk)
    form = ParticipationForm(
        request.POST, tournaments=played(person), teams=team_options(course.pk)
    )
    back = person.get_absolute_url()
    with flash_result(request):
        given = validated_data(form)
        run = get_object_or_404(course.tournaments, pk=given["tournament"])
        assign = partial(
            participants.assign,
            person=person,
            tournament=run,
            team=get_object_or_404(course.teams, pk=given["team"]) if given["team"] else None,
            in_later_runs=given.get("in_later_runs", False),
            actor=request.user,
        )
        question = Question(f"Correct the participation of {person}?", "Correct", back)
        if page := preview_page(request, question, partial(effect_on_students, run, assign)):
            return page
        report(request, assign())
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
