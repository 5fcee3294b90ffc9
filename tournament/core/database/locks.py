"""The order in which transactions must lock rows to avoid deadlocks.

A transaction locks a row when it calls `select_for_update` on it, updates it or deletes it. On
databases with row locks, inserting a row also locks the rows that it refers to. For example, a new
audit event locks its tournament, job and actor.

Within one table, rows are locked in ascending primary key order. A transaction may lock a row that
it already holds again at any time.

`tests/tournament/core/database/lock_order_checker.py` checks every transaction in the site's tests
against this order.
"""

from __future__ import annotations

from typing import Any

from django.db.models import QuerySet

ORDER = (
    "tournaments.MasterSeat",
    "tournaments.QueueSweep",
    # The course lock serialises changes to a course's people and teams.
    "courses.Course",
    "lti.Platform",
    "lti.OneTimeToken",
    # Volunteers' hosts come early. Blocking or trusting a host locks its row first, so that the
    # host gets no work in the meantime.
    "volunteers.Host",
    "volunteers.Device",
    "volunteers.Volunteer",
    "volunteers.AppVersion",
    "volunteers.AppFile",
    "volunteers.Workunit",
    "volunteers.WorkunitFile",
    "volunteers.Result",
    "volunteers.ProjectEvent",
    # Blocking a host can requeue jobs, so tournaments come after hosts.
    "tournaments.Tournament",
    "tournaments.Job",
    "tournaments.Failure",
    "tournaments.AuditEvent",
    "tournaments.Fault",
    "tournaments.TimeoutSearch",
    "similarity.SimilarityCheck",
    "statistics.Recount",
    "statistics.MatchFigures",
    "replays.Gif",
    "tournaments.Match",
    "contests.Contest",
    "layouts.CourseLayout",
    "games.Recheck",
    "agents.Team",
    "agents.Check",
    "agents.Agent",
    "agents.Trial",
    "agents.Choice",
    "agents.UploadKey",
    "practice.Practice",
    # Users come late, because almost every action inserts a row that refers to a user.
    "accounts.User",
    "accounts.Identity",
    "accounts.AccessToken",
    "accounts.PasswordResetMail",
    "accounts.ConfirmationMail",
    "agents.Membership",
    "agents.TeamInvitationMail",
    "agents.Invitation",
    "courses.InvitationMail",
    "notices.StaffMessageMail",
    "accounts.Attempts",
    # The stored totals of the standings are updated at the end of every change to a tournament.
    "standings.SiteTotals",
    "notices.NoticeMail",
    "notices.Notice",
    "ratings.Refresh",
    "ratings.TournamentRating",
    "ratings.VersionRating",
    "ratings.TeamRating",
    "grades.Recalculation",
    "lti.Transfer",
    "files.ReleasedFile",
)
"""Labels of the models whose rows get locked, in the required locking order."""

GUARDED = {
    "courses.Enrolment": "courses.Course",
    "courses.DeletedCourse": "courses.Course",
    "courses.DeletedTournament": "courses.Course",
    "agents.CourseEvent": "courses.Course",
    "agents.ImportedSubmitter": "courses.Course",
    "agents.MergedAccount": "courses.Course",
    "agents.PendingDeletion": "courses.Course",
    "notices.Announcement": "courses.Course",
    "notices.StaffMessage": "courses.Course",
    "volunteers.CoursePolicy": "courses.Course",
    "games.CourseGame": "courses.Course",
    "games.CourseLibrary": "courses.Course",
    "series.Series": "courses.Course",
    "grades.Grading": "courses.Course",
    "grades.Grade": "courses.Course",
    "grades.Override": "courses.Course",
    "grades.OverrideMember": "courses.Course",
    "grades.OverrideEvent": "courses.Course",
    "grades.CalculatedGrade": "courses.Course",
    "similarity.StarterCode": "courses.Course",
    "similarity.ReferenceSource": "courses.Course",
    "lti.Connection": "courses.Course",
    "lti.SectionMember": "courses.Course",
    "lti.SentGrade": "courses.Course",
    "tournaments.Extension": "tournaments.Tournament",
    "tournaments.LateChoice": "tournaments.Tournament",
    "tournaments.Accommodation": "courses.Course",
    "tournaments.PlannedExtension": "courses.Course",
    "tournaments.ReplacedSubmission": "tournaments.Tournament",
    "tournaments.Entry": "tournaments.Tournament",
    "statistics.StoredSummary": "tournaments.Tournament",
    "tournaments.Participant": "tournaments.Tournament",
    "practice.PracticeMatch": "practice.Practice",
    "standings.EntryTotals": "standings.SiteTotals",
    "standings.TeamTotals": "standings.SiteTotals",
    "standings.TournamentTotals": "standings.SiteTotals",
}
"""Maps a model to its guard, another model of which a row must be locked first.

A transaction that holds the guard's row never has to wait for a guarded row, so the guarded models
need no place in `ORDER`.
"""

_MASTER = frozenset({"volunteers.Workunit", "volunteers.Result"})
EXCEPTIONS = {
    # The master process locks a BOINC workunit and its results first, and only then updates the
    # hosts and their owners. If that causes a deadlock, the database aborts one of the two
    # transactions and `transactions.atomically` retries it.
    "volunteers.Host": _MASTER,
    "volunteers.Device": _MASTER,
    "volunteers.Volunteer": _MASTER,
    # Blocking a host requeues several jobs in one transaction. The first job's audit event and
    # totals lock the actor and the site totals before the next job's faults, GIFs and matches are
    # deleted. This is safe because other writers of those rows either lock the job first, or never
    # go on to lock a user or the totals.
    "tournaments.Fault": frozenset({"accounts.User", "standings.SiteTotals"}),
    "replays.Gif": frozenset({"accounts.User", "standings.SiteTotals"}),
    "statistics.MatchFigures": frozenset({"accounts.User", "standings.SiteTotals"}),
    "tournaments.Match": frozenset({"accounts.User", "standings.SiteTotals"}),
    # Skipping a run keeps its teams' extra time, and then deletes its draft, which has no recounts.
    "statistics.Recount": frozenset({"agents.Team", "accounts.User"}),
    # `update_totals` inserts rows that refer to teams while it holds the site totals, and often the
    # actor of an audit event. A transaction that changes a team never goes on to lock the totals.
    # It may wait for a user's row, such as that of a member who joins or leaves.
    "agents.Team": frozenset({"accounts.User", "standings.SiteTotals"}),
}
"""Exceptions to `ORDER`: maps a model to the later models that may be locked before it."""


def lock_rows(rows: QuerySet[Any]) -> None:
    """Lock `rows` in primary key order until the end of the transaction."""
    list(rows.select_for_update().order_by("pk").values_list("pk"))
