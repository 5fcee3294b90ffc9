"""The recipients and the suggested text of an email to one of the dashboard's lists."""

from __future__ import annotations

from dataclasses import dataclass
from hashlib import sha256

from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments.deadlines import format_moment
from tournament.results.agent_status import failing_in_public
from tournament.results.notices.staff_messages import unreachable_reason

from . import rows
from .filters import ALONE, CRASHING, EXTENDED, Filter
from .progress import CourseProgress


@dataclass(frozen=True)
class Recipient:
    """A person on a list. `problem` is the reason why they cannot be emailed, or ""."""

    person: Enrolment
    team: str
    problem: str


@dataclass(frozen=True)
class Recipients:
    """The recipients of an email to a dashboard list.

    The sender is warned of teams with no members, and of those that crashed only in hidden results.
    """

    reachable: list[Recipient]
    unreachable: list[Recipient]
    empty_teams: list[str]
    crashing_in_hidden_results: list[str]

    @property
    def digest(self) -> str:
        """A hash of the reachable people's IDs, to detect a change before the email is sent."""
        return sha256(str(sorted(one.person.pk for one in self.reachable)).encode()).hexdigest()

    @property
    def addresses(self) -> str:
        return ", ".join(one.person.address for one in self.reachable)


def recipients_of(course: Course, progress: CourseProgress, shown: Filter) -> Recipients:
    teams = progress.teams_in(shown.key)
    members = rows.members_of(course, [team.pk for team in teams])
    if shown.key == ALONE:
        people = [(person, "") for person in rows.students_without_team(course)]
    else:
        people = [(person, team.name) for team in teams for person in members[team.pk]]
    found = [Recipient(person, team, unreachable_reason(person)) for person, team in people]
    crashing = {team.agent: team.name for team in teams if team.agent and shown.key == CRASHING}
    public = failing_in_public(list(crashing))
    return Recipients(
        reachable=[one for one in found if not one.problem],
        unreachable=[one for one in found if one.problem],
        empty_teams=[team.name for team in teams if not members[team.pk]],
        crashing_in_hidden_results=[name for key, name in crashing.items() if key not in public],
    )


def suggested_email(course: Course, progress: CourseProgress, shown: Filter) -> dict[str, str]:
    """Return the initial subject and text of an email to the list `shown`."""
    paragraphs = ["Hello,", shown.text]
    upcoming = progress.upcoming
    # A tournament for selected teams may be unknown to the recipients, and may not concern them.
    if upcoming and upcoming.submissions_close_at and upcoming.all_ready and shown.key != EXTENDED:
        closes = format_moment(upcoming.submissions_close_at, course.zone)
        has_extension = any(team.extended_until for team in progress.teams_in(shown.key))
        unless = ", unless your team has extra time" if has_extension else ""
        paragraphs.append(f"Submissions for {upcoming} close on {closes}{unless}.")
    paragraphs.append(f"My team: {course.link}my-team/")
    return {
        "subject": f"{course}: {shown.subject or 'A message from the course staff'}",
        "text": "\n\n".join(filter(None, paragraphs)),
    }
