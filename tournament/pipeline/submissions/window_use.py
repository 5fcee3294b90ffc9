"""Storing the use of a late window as ordinary `Extension` rows.

A row includes the window exactly if its team has uploaded or activated a submission between its own
deadline and the window's end. The other teams cost no rows, messages or polling.
"""

from __future__ import annotations

from datetime import datetime

from django.db.models import Max

from tournament.domain.agents.models import Agent, Choice
from tournament.domain.tournaments import deadlines, late_window
from tournament.domain.tournaments.deadline_rule import end_of
from tournament.domain.tournaments.models import Extension, Tournament
from tournament.domain.tournaments.states import TournamentState


def reschedule(draft: Tournament) -> None:
    """Count the window from the draft's present deadline. The caller must hold the draft's lock."""
    if not (draft.late_hours or draft.late_until):
        return
    end = late_window.end_after(draft.submissions_close_at, draft.late_hours, draft.course.zone)
    draft.late_until = end
    draft.save(update_fields=["late_until"])
    _update_rows(draft, {})


def update(tournament: Tournament, team: int) -> None:
    """Call this under the tournament's lock after a team's submission or change of extra time."""
    if tournament.late_until and tournament.state != TournamentState.CANCELLED:
        _update_rows(tournament, {"team": team})


def _update_rows(tournament: Tournament, of_team: dict[str, int]) -> None:
    rows = {one.team_id: one for one in tournament.extensions.filter(**of_team)}
    submitted = _last_submissions(tournament, of_team)
    teams = late_window.eligible_teams(tournament).filter(pk__in=submitted) if submitted else ()
    for team in sorted({*rows, *(one.pk for one in teams)}):
        row = rows.get(team) or Extension(tournament=tournament, team_id=team)
        own, last = row.own_until, submitted.get(team)
        is_used = last is not None and (own is None or last > end_of(own))
        may_use = row.window_until or any(one.pk == team for one in teams)
        end = tournament.late_until if is_used and may_use else None
        if end == row.window_until:
            continue
        if end or own:
            row.set_window(end)
            row.outcome = ""
            row.save()
        else:
            row.delete()


def _last_submissions(tournament: Tournament, of_team: dict[str, int]) -> dict[int, datetime]:
    """Return the time of each team's last upload or activation in the window, by team ID."""
    opens, end = deadlines.cutoff(tournament), tournament.late_until
    if opens is None or end is None:
        return {}
    found: dict[int, datetime] = {}
    for model, time in ((Agent, "uploaded_at"), (Choice, "chosen_at")):
        during = {f"{time}__gt": opens, f"{time}__lte": end_of(end)}
        rows = model.objects.filter(team__course=tournament.course_id, **of_team, **during)
        for team, last in rows.order_by().values_list("team").annotate(Max(time)):
            found[team] = max(last, found.get(team, last))
    return found
