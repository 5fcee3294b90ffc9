"""Instructors' views for controlling a tournament and correcting its results.

Every action is a POST request that ends with a flash message and a redirect. One that would
change teams' marks first asks for confirmation.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_POST

from tournament.classroom.grades.disqualifications import surviving_overrides
from tournament.classroom.grades.grading_texts.missing_baselines import removal_warning
from tournament.classroom.series import removals
from tournament.core.obstacles import Unconfirmed
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import ComputedBy, Entry, Job, Tournament
from tournament.domain.tournaments.selectors import entry_of
from tournament.domain.tournaments.states import EntryState, JobState, TournamentState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline import controls, entry_controls, job_controls
from tournament.pipeline.errors import CannotStart, NotADraft
from tournament.pipeline.planning import late_entry
from tournament.pipeline.planning.start import revert_to_draft, start_tournament
from tournament.pipeline.planning.start_guard import OPEN_DEADLINE
from tournament.pipeline.reassignment import CannotReassign, reassign
from tournament.web.common.access import requires
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.tournament_lookups import get_tournament
from tournament.web.tournaments.action_preview import Question, confirmation_page
from tournament.web.tournaments.forms import RemoveEntryForm

ACTION_ERRORS = (IllegalTransition, CannotStart, CannotReassign, NotADraft, Unconfirmed)
_VERBS = {
    EntryState.ACTIVE: "Reinstate",
    EntryState.WITHDRAWN: "Withdraw",
    EntryState.DISQUALIFIED: "Disqualify",
}


@require_POST
@requires(Resource.MANAGE)
def control(request: HttpRequest, slug: str, action: str) -> HttpResponse:
    """Apply one of the `ACTIONS`, such as start, pause or cancel, to the tournament."""
    tournament = get_tournament(request, slug)
    act, done = ACTIONS[action]
    if action in ("start", "start-now"):
        # Asking to start now is enough to close submissions, unless the page showed otherwise.
        act = partial(act, confirmed=request.POST.get("confirmed", OPEN_DEADLINE).split())
    return _run_action(
        request, tournament, lambda: act(tournament=tournament, actor=_actor(request)), done
    )


def _start_message(tournament: Tournament) -> str:
    if tournament.state == TournamentState.STARTING:
        return "The tournament will start automatically when the checks have finished."
    return "Tournament started. The first pairings have been queued."


SuccessMessage = str | Callable[[Any], str]
"""The message for a successful action, or a function that builds it from the action's
return value.
"""

ACTIONS: dict[str, tuple[Callable[..., object], SuccessMessage]] = {
    "start": (start_tournament, _start_message),
    "start-now": (partial(start_tournament, wait=False), _start_message),
    "recall": (revert_to_draft, "Tournament reverted to draft."),
    "pause": (controls.pause, "Tournament paused. Pairings in progress will still finish."),
    "resume": (controls.resume, "Tournament resumed."),
    "cancel": (controls.cancel, "Tournament cancelled. Existing results are kept."),
    "publish": (controls.publish, "Source code published."),
    "unpublish": (partial(controls.publish, published=False), "The source code is private again."),
    "play-on-server": (
        partial(reassign, computed_by=ComputedBy.SERVER),
        "This server will play all remaining pairings.",
    ),
    "allow-volunteers": (
        partial(reassign, computed_by=ComputedBy.VOLUNTEERS),
        "All approved volunteers may now compute this tournament's matches.",
    ),
}


@require_POST
@requires(Resource.MANAGE)
def remove_entry(request: HttpRequest, slug: str, number: int) -> HttpResponse:
    tournament = get_tournament(request, slug)
    entry = _entry(tournament, number)
    form = RemoveEntryForm(request.POST)
    if not form.is_valid():
        messages.error(request, "Choose whether to withdraw or disqualify the team.")
        return redirect("tournaments:teams", slug)
    state = EntryState(form.cleaned_data["state"])
    in_all_runs = bool(tournament.series_id) and form.cleaned_data["runs"] == "all"
    remove = removals.remove if in_all_runs else entry_controls.remove_entry
    where = "all runs" if in_all_runs else "the tournament"
    reason = form.cleaned_data["reason"]
    change = partial(remove, entry=entry, state=state, reason=reason, actor=_actor(request))
    if page := _confirm_state(request, entry, state, change, all_runs=in_all_runs):
        return page

    def act() -> None:
        change()
        for warning in filter(None, (surviving_overrides(entry), removal_warning(entry))):
            messages.warning(request, warning)

    return _run_action(
        request,
        _entry_page(entry),
        act,
        f"{entry.team.name} was removed from {where}. The standings have been recalculated.",
    )


@require_POST
@requires(Resource.MANAGE)
def reinstate(request: HttpRequest, slug: str, number: int) -> HttpResponse:
    tournament = get_tournament(request, slug)
    entry = _entry(tournament, number)
    undo = removals.reinstate if entry.is_out_of_series else entry_controls.reinstate
    change = partial(undo, entry=entry, actor=_actor(request))
    page = _confirm_state(
        request, entry, EntryState.ACTIVE, change, all_runs=entry.is_out_of_series
    )
    done = f"{entry.team.name} was reinstated."
    return page or _run_action(request, _entry_page(entry), change, done)


def _confirm_state(
    request: HttpRequest,
    entry: Entry,
    state: EntryState,
    change: Callable[[], object],
    *,
    all_runs: bool,
) -> HttpResponse | None:
    run, verb, is_removal = entry.tournament, _VERBS[state], state != EntryState.ACTIVE
    where = f"all runs of {run.series}" if all_runs else run.name
    title = f"{verb} {entry.team.name} {'from' if is_removal else 'in'} {where}?"
    question = Question(title, f"{verb} team", _entry_page(entry), is_removal)
    return confirmation_page(request, question, run, change, own=entry.team, all_runs=all_runs)


@require_POST
@requires(Resource.MANAGE)
def restore_entry(request: HttpRequest, slug: str, number: int) -> HttpResponse:
    entry, text = _entry(get_tournament(request, slug), number), request.POST.get("version", "")
    version = int(text) if text.isdecimal() and len(text) < 10 else 0
    change = partial(late_entry.restore, entry=entry, version=version, actor=_actor(request))
    run, label = entry.tournament, f"Restore v{version}"
    question = Question(f"{label} of {entry.team.name}?", label, _entry_page(entry))
    own = entry.team if run.series_id else None  # a run's cell has shown the team's own marks
    if page := confirmation_page(request, question, run, change, own=own):
        return page
    with flash_result(request, f"{entry.team.name} has v{version} and its results again."):
        change()
    return redirect(question.back)


@require_POST
@requires(Resource.MANAGE)
def requeue(request: HttpRequest, pk: int) -> HttpResponse:
    job = _job(pk)
    new = request.POST.get("seeds") == "new"
    return _run_action(
        request,
        job,
        lambda: job_controls.requeue(job=job, actor=_actor(request), new_seeds=new),
        f"The pairing will be re-run{' with new seeds' if new else ''}.",
    )


@require_POST
@requires(Resource.MANAGE)
def annul_job(request: HttpRequest, pk: int) -> HttpResponse:
    job = _job(pk)
    reason = request.POST.get("reason", "").strip()
    if job.state == JobState.DONE and not reason:
        messages.error(request, "Enter a reason for annulling the pairing. Both teams will see it.")
        return redirect(job)
    change = partial(job_controls.annul_job, job=job, actor=_actor(request), reason=reason)
    question = Question("Annul the pairing?", "Annul pairing", job.get_absolute_url(), True)
    page = confirmation_page(request, question, job.tournament, change)
    return page or _run_action(request, job, change, "Pairing annulled.")


@require_POST
@requires(Resource.MANAGE)
def restore_job(request: HttpRequest, pk: int) -> HttpResponse:
    job = _job(pk)
    change = partial(job_controls.restore_job, job=job, actor=_actor(request))
    question = Question("Count the pairing again?", "Restore pairing", job.get_absolute_url())
    page = confirmation_page(request, question, job.tournament, change)
    return page or _run_action(request, job, change, "Pairing restored.")


def _run_action(
    request: HttpRequest,
    target: Tournament | Job | str,
    act: Callable[[], object],
    done: SuccessMessage,
) -> HttpResponse:
    try:
        result = act()
    except ACTION_ERRORS as error:
        messages.error(request, str(error))
    else:
        messages.success(request, done(result) if callable(done) else done)
    return redirect(target)


def _entry_page(entry: Entry) -> str:
    run = entry.tournament
    if run.series:
        return reverse("series:cell", args=[run.series.pk, str(run.night), entry.team_id])
    return reverse("tournaments:teams", args=[run.slug])


def _actor(request: HttpRequest) -> controls.Actor:
    return request.user  # type: ignore[return-value]


def _entry(tournament: Tournament, number: int) -> Entry:
    entry = entry_of(tournament, number)
    if entry is None:
        raise Http404("This team is not in the tournament.")
    return entry


def _job(pk: int) -> Job:
    job = Job.objects.select_related("tournament").filter(pk=pk).first()
    if job is None:
        raise Http404("There is no such pairing.")
    return job
