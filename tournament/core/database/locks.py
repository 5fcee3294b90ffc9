"""The one order in which transactions lock rows, so that two of them never wait for each other.

A transaction locks rows where it asks for it (`select_for_update`), where it updates or deletes
them, and, on databases that lock rows, where it adds a row that refers to them: an event locks its
tournament, its job and its actor. Within a table rows are locked by ascending key. What a
transaction has locked already it may lock again at any time.

`tests/tournament/core/database/locking.py` watches every transaction of the site's tests.
"""

from __future__ import annotations

from typing import Any

from django.db.models import QuerySet

ORDER = (
    "tournaments.MasterSeat",
    "tournaments.QueueSweep",
    # People and teams of a course change one at a time.
    "courses.Course",
    # Hosts early: whoever decides about them holds them, so that they get nothing meanwhile.
    "volunteers.Host",
    "volunteers.Device",
    "volunteers.Volunteer",
    "volunteers.AppVersion",
    "volunteers.AppFile",
    "volunteers.Workunit",
    "volunteers.WorkunitFile",
    "volunteers.Result",
    "volunteers.ProjectEvent",
    # A decision about a host plays jobs again.
    "tournaments.Tournament",
    "tournaments.Job",
    "tournaments.Failure",
    "tournaments.AuditEvent",
    "tournaments.Fault",
    "replays.Gif",
    "tournaments.Match",
    "contests.Contest",
    "layouts.CourseLayout",
    "agents.Team",
    "agents.Check",
    "agents.Agent",
    "agents.Trial",
    "agents.Choice",
    "practice.Practice",
    # People late: whatever somebody does refers to them.
    "accounts.User",
    "accounts.Identity",
    "accounts.PasswordResetMail",
    "agents.Membership",
    "agents.TeamInvitationMail",
    "agents.Invitation",
    "courses.InvitationMail",
    "accounts.Attempts",
    # What a tournament comes to is kept at the end of every change of it.
    "standings.SiteTotals",
    "notices.NoticeMail",
    "notices.Notice",
    "ratings.Refresh",
    "ratings.TournamentRating",
    "ratings.VersionRating",
    "ratings.TeamRating",
)
"""Models whose rows are locked, first to last."""

GUARDED = {
    "courses.Enrolment": "courses.Course",
    "series.Series": "courses.Course",
    "grades.Grading": "courses.Course",
    "grades.Grade": "courses.Course",
    "tournaments.Extension": "tournaments.Tournament",
    "tournaments.Entry": "tournaments.Tournament",
    "tournaments.Participant": "tournaments.Tournament",
    "practice.PracticeMatch": "practice.Practice",
    "standings.EntryTotals": "standings.SiteTotals",
    "standings.TeamTotals": "standings.SiteTotals",
    "standings.TournamentTotals": "standings.SiteTotals",
}
"""Rows that only those lock who hold a row of another table: nobody else waits for them."""

_MASTER = frozenset({"volunteers.Workunit", "volunteers.Result"})
EXCEPTIONS = {
    # The master of volunteers locks hosts late. Where that meets the order, the database ends one
    # of the two transactions, and `transactions.atomically` runs it again.
    "volunteers.Host": _MASTER,
    "volunteers.Device": _MASTER,
    "volunteers.Volunteer": _MASTER,
    # Several jobs may be put back one after the other. Who holds one of these waits for nothing.
    "tournaments.Fault": frozenset({"accounts.User", "standings.SiteTotals"}),
    "replays.Gif": frozenset({"accounts.User", "standings.SiteTotals"}),
    "tournaments.Match": frozenset({"accounts.User", "standings.SiteTotals"}),
    # Totals refer to teams. Whoever has locked a team waits for none of these but its own people.
    "agents.Team": frozenset({"accounts.User", "standings.SiteTotals"}),
}
"""By model, after which others it may be locked all the same."""


def hold(rows: QuerySet[Any]) -> None:
    """Locks these rows until the end of the transaction."""
    list(rows.select_for_update().order_by("pk").values_list("pk"))
