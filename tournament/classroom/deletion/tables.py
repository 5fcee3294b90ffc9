"""The tables that have rows of a tournament or a course, in the order in which they are deleted.

A row is deleted before the rows that it refers to. Tables that are emptied in one transaction also
follow the lock order of `core.database.locks`. Nothing cascades, and a test fails if a model that
refers to a tournament or a course is missing here.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from django.apps import apps
from django.db.models import QuerySet

from tournament.domain.files.references import release

BATCH_SIZE = 900

Tables = dict[str, str]
"""Maps a model's label to the lookup path from that model to its tournament or course."""

RESULTS: Tables = {
    "tournaments.Failure": "job__tournament",
    "tournaments.AuditEvent": "tournament",
    "tournaments.Fault": "match__job__tournament",
    "tournaments.TimeoutSearch": "entry__tournament",
    "similarity.SimilarityCheck": "tournament",
    "statistics.Recount": "tournament",
    "statistics.StoredSummary": "tournament",
    "statistics.MatchFigures": "match__job__tournament",
    "replays.Gif": "match__job__tournament",
    "tournaments.Match": "job__tournament",
    "contests.Contest": "job__tournament",
    "tournaments.Job": "tournament",
}
ENTRIES: Tables = {
    "grades.CalculatedGrade": "entry__tournament",
    "tournaments.Participant": "entry__tournament",
    "tournaments.ReplacedSubmission": "entry__tournament",
    "tournaments.Entry": "tournament",
    "tournaments.Extension": "tournament",
    "tournaments.LateChoice": "tournament",
    "tournaments.Tournament_teams": "tournament",
    "tournaments.Tournament": "pk",
}
"""With `RESULTS`, the rows of a tournament other than its totals, ratings and notifications."""

PEOPLE: Tables = {
    "lti.SentGrade": "transfer__connection__course",
    "lti.SectionMember": "connection__course",
    "grades.OverrideEvent": "event__course",
    "grades.OverrideMember": "grading__course",
    "grades.Override": "grading__course",
    "grades.Grade": "grading__course",
    "grades.CalculatedGrade": "grading__course",
    "tournaments.Accommodation": "course",
    "agents.MergedAccount": "person__course",
    "agents.Membership": "course",
    "agents.TeamInvitationMail": "invitation__team__course",
    "agents.Invitation": "team__course",
    "courses.InvitationMail": "enrolment__course",
    "notices.StaffMessageMail": "staff_message__course",
    "notices.StaffMessage": "course",
    "notices.Announcement": "course",
    "courses.Enrolment": "course",
}
TOTALS: Tables = {
    "standings.EntryTotals": "entry__tournament__course",
    "standings.TeamTotals": "team__course",
    "standings.TournamentTotals": "tournament__course",
}
DERIVED: Tables = {
    "notices.NoticeMail": "notice__course",
    "notices.Notice": "course",
    "ratings.Refresh": "course",
    "ratings.TournamentRating": "tournament__course",
    "ratings.VersionRating": "course",
    "ratings.TeamRating": "course",
    "grades.Recalculation": "grading__course",
    "similarity.StarterCode": "course",
    "similarity.ReferenceSource": "earlier",
    "lti.Transfer": "connection__course",
    "lti.Connection": "course",
    "grades.Grading": "course",
}
"""With `PEOPLE` and `TOTALS`, the rows of a course that are deleted when the course is hidden."""

PRACTICE: Tables = {"practice.PracticeMatch": "practice", "practice.Practice": "pk"}
"""The rows of one practice request."""

TEAMS: Tables = {
    "agents.CourseEvent": "course",
    "agents.ImportedSubmitter": "course",
    "games.Recheck": "agent__team__course",
    "agents.Check": "agent__team__course",
    "agents.Trial": "agent__team__course",
    "agents.Choice": "team__course",
    "agents.UploadKey": "agent__team__course",
    "agents.Agent": "team__course",
    "tournaments.PlannedExtension": "series__course",
    "agents.Team": "course",
    "series.Series": "course",
    "games.CourseGame": "course",
    "games.CourseLibrary": "course",
    "similarity.ReferenceSource": "course",
    "layouts.CourseLayout": "course",
    "volunteers.Volunteer_courses": "course",
    "volunteers.Volunteer_offered_to": "course",
    "volunteers.Volunteer_exempt_in": "course",
    "volunteers.CoursePolicy": "course",
}
"""The rows of a course that are deleted last, after its tournaments and practice requests."""


def delete_rows(tables: Tables, *owners: int) -> None:
    for batch in batches(tables, owners):
        delete_batch(batch)


def batches(tables: Tables, owners: Iterable[int]) -> Iterator[QuerySet[Any]]:
    """Yield the rows of `tables` that belong to the primary keys `owners`, a batch at a time."""
    for label, lookup in tables.items():
        rows = apps.get_model(label)._default_manager.filter(**{f"{lookup}__in": owners})
        yield from in_batches(rows)


def in_batches(rows: QuerySet[Any]) -> Iterator[QuerySet[Any]]:
    """Split `rows` into queries by primary key, which lock no rows in other tables."""
    keys = sorted(rows.order_by().values_list("pk", flat=True))
    for start in range(0, len(keys), BATCH_SIZE):
        yield rows.model._default_manager.filter(pk__in=keys[start : start + BATCH_SIZE])


def delete_batch(batch: QuerySet[Any]) -> None:
    release(batch)
    # `delete()` would load the rows, and lock every table that can refer to them.
    batch._raw_delete(batch.db)
