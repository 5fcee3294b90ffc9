"""Models for deadline extensions and standing accommodations."""

from __future__ import annotations

from datetime import datetime

from django.db import models
from django.db.models import Q
from django.utils import timezone

from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments.deadline_rule import Grant, latest
from tournament.domain.tournaments.models.tournament import MAX_REASON, Tournament

GRANTED = Q(accommodated_until=None, window_until=None) | Q(granted_until__isnull=False)
"""Filter for the rows that include a one-off extension."""
PERSONAL = GRANTED | Q(accommodated_until__isnull=False)
"""Filter for the rows that include a team's own extra time, and not just the late window.

A team has a row for the window only after it has used it. To find out whether a window is
open, use `late_code.py`.
"""


class Extension(models.Model):
    """An extended deadline for one team. The reason is visible only to that team and to staff.

    The row combines a one-off extension, the team's accommodation, and the tournament's late window
    if the team has used it. `until` is the latest of these deadlines, for use in queries.
    `deadlines.deadline_of` returns the team's deadline and penalty.

    Time that was given in hours is stored in `hours` or `excused_hours`, from which the matching
    moment is recalculated whenever the tournament's deadline moves. Without hours, the moment is
    fixed.
    """

    tournament = models.ForeignKey(Tournament, on_delete=models.CASCADE, related_name="extensions")
    team = models.ForeignKey("agents.Team", on_delete=models.PROTECT, related_name="extensions")
    until = models.DateTimeField()
    hours = models.PositiveSmallIntegerField(null=True)
    reason = models.CharField(max_length=MAX_REASON)
    # Set if the site itself added the row, for an upload that was still arriving at the start.
    is_on_time = models.BooleanField(default=False, db_default=False)
    # If set, the late penalty applies to the one-off extension. See also `is_waived`.
    is_penalised = models.BooleanField(default=False, db_default=False)
    # The end of an earlier extension without a penalty, which this one has replaced.
    excused_until = models.DateTimeField(null=True)
    excused_hours = models.PositiveSmallIntegerField(null=True)
    # If set, the new results also count for the opponents. Otherwise the opponents' results stand.
    counts_for_all = models.BooleanField(default=True, db_default=True)
    # The deadlines that an accommodation and the late window give the team. While either is set,
    # `granted_until` holds the end of the one-off extension, if there is one.
    accommodated_until = models.DateTimeField(null=True)
    window_until = models.DateTimeField(null=True)
    granted_until = models.DateTimeField(null=True)
    # If set, staff have waived the penalty of a team that used the late window.
    is_waived = models.BooleanField(default=False, db_default=False)
    # Set if staff gave the extension while students could see the knockout's results.
    may_change_bracket = models.BooleanField(default=False, db_default=False)
    # A message about the result. Empty until the extension has ended and the tournament has
    # started.
    outcome = models.CharField(max_length=500, blank=True, default="")

    class Meta:
        ordering = ["until", "pk"]
        constraints = [
            models.UniqueConstraint(fields=["tournament", "team"], name="team_is_extended_once"),
        ]

    def __str__(self) -> str:
        return f"extension of {self.team} in {self.tournament}"

    @property
    def one_off_until(self) -> datetime | None:
        """The end of the one-off extension, or None if the team has none."""
        return self.granted_until if self.accommodated_until or self.window_until else self.until

    @property
    def own_until(self) -> datetime | None:
        """The end of the team's own extra time, which leaves out the late window."""
        return latest(self.one_off_until, self.accommodated_until)

    @property
    def is_personal(self) -> bool:
        return self.own_until is not None

    @property
    def grant(self) -> Grant:
        return Grant(self.one_off_until, self.is_penalised, self.excused_until)

    def set_window(self, until: datetime | None) -> None:
        """Set the late window's end without saving. Pass None only if another deadline is set."""
        one_off, self.window_until = self.one_off_until, until
        self.set_deadlines(one_off, self.accommodated_until)

    def set_deadlines(self, one_off: datetime | None, accommodated: datetime | None) -> None:
        """Set the ends of the one-off extension and of the accommodation, without saving.

        Without a late window, at least one of them must be given.
        """
        self.until = max(filter(None, (one_off, accommodated, self.window_until)))
        self.accommodated_until = accommodated
        self.granted_until = one_off if accommodated or self.window_until else None
        if one_off is None:
            self.reason, self.is_penalised, self.counts_for_all = "", False, False
            self.hours, self.is_on_time, self.may_change_bracket = None, False, False


class LateChoice(models.Model):
    """A team's choice for a tournament's late window, or for its own extra time before that.

    Read it with `late_window.entrant_of`.

    Without an `agent`, the submission that is active at the window's end plays. The site stores
    such a row when a team without an entry uploads in the window.
    """

    tournament = models.ForeignKey(
        Tournament, on_delete=models.CASCADE, related_name="late_choices"
    )
    team = models.ForeignKey("agents.Team", on_delete=models.PROTECT, related_name="+")
    agent = models.ForeignKey("agents.Agent", on_delete=models.PROTECT, null=True, related_name="+")
    chosen_at = models.DateTimeField()
    is_for_extra_time = models.BooleanField(default=False, db_default=False)
    # If set, the choice keeps out only the versions up to this one, so that new code still enters.
    last_declined = models.PositiveIntegerField(null=True)

    class Meta:
        constraints = [
            models.UniqueConstraint(
                fields=["tournament", "team", "is_for_extra_time"], name="team_chooses_once"
            ),
        ]

    def __str__(self) -> str:
        return f"late choice of {self.team} in {self.tournament}"


class PlannedExtension(models.Model):
    """An extension for a run of a series whose tournament does not exist yet.

    It becomes an `Extension` when the run's draft is created. `until` follows the run's deadline if
    `hours` is set.
    """

    series = models.ForeignKey(
        "series.Series", on_delete=models.CASCADE, related_name="planned_extensions"
    )
    day = models.DateField()
    team = models.ForeignKey("agents.Team", on_delete=models.PROTECT, related_name="+")
    until = models.DateTimeField()
    hours = models.PositiveSmallIntegerField(null=True)
    reason = models.CharField(max_length=MAX_REASON)
    is_penalised = models.BooleanField(default=False)
    counts_for_all = models.BooleanField(default=False)

    class Meta:
        ordering = ["until", "pk"]
        constraints = [
            models.UniqueConstraint(fields=["series", "day", "team"], name="run_is_extended_once"),
        ]

    def __str__(self) -> str:
        return f"extension of {self.team} on {self.day}"


class Accommodation(models.Model):
    """Extra time for every deadline after `created_at`, for one student or one team.

    Only staff may see the reason, or which student has the accommodation. If several apply to a
    team, the longest counts.
    """

    course = models.ForeignKey(Course, on_delete=models.PROTECT, related_name="accommodations")
    person = models.ForeignKey(
        Enrolment, on_delete=models.CASCADE, null=True, related_name="accommodations"
    )
    team = models.ForeignKey(
        "agents.Team", on_delete=models.PROTECT, null=True, related_name="accommodations"
    )
    hours = models.PositiveSmallIntegerField()
    reason = models.CharField(max_length=MAX_REASON, blank=True, default="")
    created_at = models.DateTimeField(default=timezone.now, editable=False)

    class Meta:
        ordering = ["pk"]
        constraints = [
            models.CheckConstraint(
                condition=Q(person__isnull=True, team__isnull=False)
                | Q(person__isnull=False, team__isnull=True),
                name="accommodation_has_one_holder",
            ),
        ]

    def __str__(self) -> str:
        return f"accommodation of {self.hours} hours"
