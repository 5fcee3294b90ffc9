"""The view that corrects which students count for a team. Its form is on each student's page."""

from __future__ import annotations

from typing import Any

from django import forms
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.views.decorators.http import require_http_methods

from tournament.classroom.people import participants
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Entry
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result, validated_data
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.courses.views.participation import report


class ParticipantsForm(forms.Form):
    in_later_runs = forms.BooleanField(required=False)

    def __init__(self, *args: Any, entry: Entry) -> None:
        super().__init__(*args)
        self.fields["add"] = forms.ModelChoiceField(
            participants.students(entry.tournament.course_id),
            required=False,
            error_messages={"invalid_choice": "Only a student of this course can be added."},
        )
        self.fields["remove"] = forms.TypedMultipleChoiceField(
            choices=[(pk, pk) for pk in entry.participants.values_list("user", flat=True)],
            coerce=int,
            required=False,
            error_messages={"invalid_choice": "Only a participant of this team can be removed."},
        )


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: SignedInRequest, slug: str, number: int) -> HttpResponse:
    tournament = get_tournament(request, slug)
    entries = tournament.entries.filter(team__is_baseline=False).select_related("team")
    entry = get_object_or_404(entries, number=number)
    if request.method == "POST":
        with flash_result(request):
            given = validated_data(ParticipantsForm(request.POST, entry=entry))
            report(request, participants.correct(entry=entry, actor=request.user, **given))
    return redirect("tournaments:teams", tournament.slug)
