"""The page on which an instructor corrects who took part for a team."""

from __future__ import annotations

from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods

from tournament.classroom.people import participants
from tournament.core.plurals import counted
from tournament.domain.courses.models import Enrolment
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Entry
from tournament.results.exports import people
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.tournament_lookups import get_tournament


class ParticipantsForm(forms.Form):
    add = forms.TypedChoiceField(label="Add a student", coerce=int, required=False)
    remove = forms.TypedMultipleChoiceField(
        label="Remove", coerce=int, required=False, widget=forms.CheckboxSelectMultiple
    )
    in_later_runs = forms.BooleanField(
        required=False, help_text="Runs that have not started are not affected."
    )

    def __init__(self, *args: Any, entry: Entry, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        tournament = entry.tournament
        by_entry, known = people.participants(tournament), people.enrolled(tournament)
        teams = {one.user_id: one.team for rows in by_entry.values() for one in rows}
        self.current = {
            one.user_id: _label(known[one.user_id]) if one.user_id in known else str(one.user)
            for one in by_entry.get(entry.pk, [])
        }
        self.students = participants.students(tournament.course_id).in_bulk()
        groups: dict[str, list[tuple[int, str]]] = {"Did not take part": []}
        for pk, one in self.students.items():
            if one.user_id not in self.current:
                team = teams.get(one.user_id)
                group = f"Move from {team}" if team else "Did not take part"
                groups.setdefault(group, []).append((pk, _label(one)))
        options = [group for group in groups.items() if group[1]]
        self.fields["add"].choices = [("", "Nobody"), *options]  # type: ignore[attr-defined]
        self.fields["remove"].choices = list(self.current.items())  # type: ignore[attr-defined]
        if not self.current:
            del self.fields["remove"]
        if later := participants.later_runs(tournament).count():
            label = f"Also correct the {counted(later, 'later run')} of this series"
            self.fields["in_later_runs"].label = label
        else:
            del self.fields["in_later_runs"]

    def clean_add(self) -> Enrolment | None:
        return self.students.get(self.cleaned_data["add"])


def _label(person: Enrolment) -> str:
    """Return the person's name, with the username to tell two accounts of one name apart."""
    name, user = str(person), person.user
    return name if user.is_placeholder or name == user.username else f"{name} ({user.username})"


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: SignedInRequest, slug: str, number: int) -> HttpResponse:
    tournament = get_tournament(request, slug)
    entries = tournament.entries.filter(team__is_baseline=False).select_related("team")
    entry = get_object_or_404(entries, number=number)
    form = ParticipantsForm(request.POST if request.method == "POST" else None, entry=entry)
    if form.is_valid():
        with flash_result(request):
            outcome = participants.correct(entry=entry, actor=request.user, **form.cleaned_data)
            _report(request, outcome)
        return redirect(request.path)
    context = {"tournament": tournament, "entry": entry, "form": form}
    status = 400 if form.errors else 200
    return render(request, "tournaments/participants.html", context, status=status)


def _report(request: SignedInRequest, outcome: participants.Outcome) -> None:
    if changed := len(outcome.changed):
        messages.success(
            request,
            f"Corrected the participants of {counted(changed, 'tournament')}. Published"
            " grades change when you publish them again.",
        )
    else:
        messages.warning(request, "Nothing was changed. Choose a student to add or remove.")
    if outcome.skipped:
        messages.warning(
            request,
            "The student was not added to these runs, because the team did not play or the student"
            f" took part for a third team: {', '.join(map(str, outcome.skipped))}.",
        )
