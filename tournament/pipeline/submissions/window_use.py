"""Storing the use of a late window as ordinary `Extension` rows.

A team's `Extension` covers the window only if the team has a `LateChoice` in force, or if the
tournament started early and the team submitted between that start and the deadline. Other teams
need no rows, messages or polling.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Max

from tournament.domain.agents.models import Agent, Choice
from tournament.domain.tournaments import deadlines, late_window
from tournament.domain.tournaments.deadline_rule import end_of
from tournament.domain.tournaments.models import Extension, Tournament
from tournament.domain.tournaments.states import TournamentState


def reschedule(draft: Tournament) -> None:
    """Recalculate the late window's end from the draft's deadline. The caller locks the draft."""
    if not (draft.late_hours or draft.late_until):
        return
    end = late_window.end_after(draft.submissions_close_at, draft.late_hours, draft.course.zone)
    draft.late_until = end
    draft.save(update_fields=["late_until"])
    _update_rows(draft, {})


def update(tournament: Tournament, team: int) -> None:
    """Record whether the team uses the late window, after it submits or its extra time changes.

    The caller must hold the tournament's lock.
    """
    update_teams(tournament, [team])


def update_teams(tournament: Tournament, teams: Sequence[int]) -> None:
    if tournament.late_until and tournament.state != TournamentState.CANCELLED:
        _update_rows(tournament, {"team__in": teams})


def _update_rows(tournament: Tournament, of_team: dict[str, Sequence[int]]) -> None:
    rows = {one.team_id: one for one in tournament.extensions.filter(**of_team)}
    submitted = _last_submissions(tournament, of_team, tournament.late_until)
    early = _last_submissions(tournament, of_team, tournament.submissions_close_at)
    choices = tournament.late_choices.filter(is_for_extra_time=False, **of_team)
    active = {*submitted, *choices.values_list("team", flat=True)}
    teams = late_window.eligible_teams(tournament).filter(pk__in=active) if active else ()
    eligible = {one.pk for one in teams}
    for team in sorted({*rows, *eligible}):
        row = rows.get(team) or Extension(tournament=tournament, team_id=team)
        own, end = row.own_until, None
        if row.window_until or team in eligible:
            is_early = team in early and (own is None or early[team] > end_of(own))
            if _has_choice(tournament, row, submitted.get(team)) or is_early:
                end = tournament.late_until
        if end == row.window_until:
            continue
        if end or own:
            row.set_window(end)
            row.outcome = ""
            row.save()
        else:
            row.delete()


def _has_choice(tournament: Tournament, row: Extension, submitted: datetime | None) -> bool:
    """Return True if the team has a `LateChoice`, its decision to use the late window.

    Create the `LateChoice` if the team submitted in the window and has no other entry.
    """
    choice = late_window.choice_of(tournament, row.team_id, row)
    if (choice and choice.agent) or not submitted:
        return choice is not None
    is_late = late_window.is_in_window(tournament, row, submitted)
    if not is_late or late_window.kept_entrant(tournament, row.team_id, row).expected:
        return choice is not None
    fields = {"agent": None, "chosen_at": submitted}
    tournament.late_choices.update_or_create(
        team_id=row.team_id, is_for_extra_time=False, defaults=fields
    )
    return True


def _last_submissions(
    tournament: Tournament, of_team: dict[str, Sequence[int]], end: datetime | None
) -> dict[int, datetime]:
    """Return the time of each team's last upload or activation from the cutoff to `end`."""
    opens = deadlines.cutoff(tournament)
    if opens is None or end is None or end_of(end) <= opens:
        return {}
    found: dict[int, datetime] = {}
    for model, time in ((Agent, "uploaded_at"), (Choice, "chosen_at")):
        during = {f"{time}__gt": opens, f"{time}__lte": end_of(end)}
        rows = model.objects.filter(team__course=tournament.course_id, **of_team, **during)
        for team, last in rows.order_by().values_list("team").annotate(Max(time)):
            found[team] = max(last, found.get(team, last))
    return found
