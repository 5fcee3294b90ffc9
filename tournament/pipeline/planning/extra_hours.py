"""Keeping extra time that was given in hours at the same distance from a deadline that moves."""

from __future__ import annotations

from django.db.models import Q

from tournament.core.sentences import mention
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.deadline_rule import hours_after
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.planning import accommodations
from tournament.pipeline.submissions import window_use


def follow_deadline(tournament: Tournament) -> None:
    """Recalculate the extra time after a change of the deadline or the course's time zone.

    The caller must hold the tournament's lock.
    """
    recalculate_extensions(tournament)
    accommodations.apply(tournament, has_moved=True)
    window_use.reschedule(tournament)


def recalculate_extensions(tournament: Tournament) -> None:
    """Recalculate when extensions given in hours end, counting from the deadline or the start."""
    deadline = tournament.submissions_close_at or deadlines.common_deadline(tournament)
    if deadline is None:
        return
    in_hours = Q(hours__isnull=False) | Q(excused_hours__isnull=False)
    for one in tournament.extensions.filter(in_hours).select_related("team"):
        zone, before = tournament.course.zone, one.until
        if one.hours:
            until = hours_after(deadline, one.hours, zone)
            one.set_deadlines(until, one.accommodated_until)
        if one.excused_hours:
            one.excused_until = hours_after(deadline, one.excused_hours, zone)
        one.save()
        if one.until != before:
            ends = deadlines.format_moment(one.until, zone)
            message = mention(one.team) + f" has extra time until {ends}."
            record(tournament=tournament, action=Action.EXTEND, sentence=message)
