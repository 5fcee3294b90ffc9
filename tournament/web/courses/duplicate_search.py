"""The search for a student's other account, on the student's page."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from tournament.domain.agents import enrolled_people
from tournament.domain.courses.models import CourseRole, Enrolment

MAX_CANDIDATES = 20


@dataclass(frozen=True)
class Candidate:
    person: Enrolment
    team_name: str | None

    @property
    def details(self) -> str:
        user = self.person.user
        account = "not registered" if user.is_placeholder else user.username
        details = [account, self.person.shown_address, self.team_name or "no team"]
        return " · ".join(filter(None, details))


@dataclass(frozen=True)
class DuplicateSearch:
    """A search and its results. Before the first search, `words` is a suggestion."""

    words: str
    was_searched: bool = False
    found: Sequence[Candidate] = ()
    has_more: bool = False


def search_duplicates(person: Enrolment, search: str | None) -> DuplicateSearch:
    """Search for the person's other account, but only if `search` is given."""
    if search is None:
        return DuplicateSearch(person.last_name or person.user.last_name)
    search = search.strip()[:100]
    course = person.course_id
    everyone = enrolled_people.people(course) | enrolled_people.people(course, "left")
    others = everyone.filter(role=CourseRole.STUDENT).exclude(pk=person.pk)
    if search:
        others = others.filter(pk__in=enrolled_people.matching(others, search))
    found = [Candidate(one, vars(one)["team_name"]) for one in others[: MAX_CANDIDATES + 1]]
    return DuplicateSearch(
        search,
        was_searched=True,
        found=found[:MAX_CANDIDATES],
        has_more=len(found) > MAX_CANDIDATES,
    )
