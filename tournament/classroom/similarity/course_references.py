"""The reference solutions of a course: its stored zips, and other courses' submissions.

Nothing is copied from another course, so whatever is deleted there is gone here too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cached_property, partial

from django.db.models import Exists, OuterRef, Q, QuerySet

from tournament.classroom.privacy.deletion import FORMER_TEAM_SLUG
from tournament.core.cache import cached
from tournament.core.files import store
from tournament.domain.accounts.models import User
from tournament.domain.agents.active_version import active_versions
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import TEACHING, Course, Enrolment

from .code_selection import MAX_CHARACTERS
from .fingerprints import Files
from .library_code import library_digests
from .models import ReferenceSource
from .reference_zips import SolutionZip
from .references import References, Solutions
from .sources import code_and_samples, code_of

_TOO_LONG = "The submission has too much code to be compared in full."


class CourseSolutions:
    """Another course's active student submissions, except those uploaded by deleted accounts."""

    def __init__(self, course: int) -> None:
        self._course = course

    @cached_property
    def _agents(self) -> dict[int, Agent]:
        teams = Team.objects.filter(course=self._course, is_baseline=False)
        teams = teams.exclude(slug__startswith=FORMER_TEAM_SLUG)
        active = active_versions(teams, Agent.objects.filter(state=AgentState.READY))
        kept = active.exclude(uploaded_by__is_active=False, uploaded_by__is_placeholder=False)
        return {agent.pk: agent for agent in kept.order_by("pk")}

    @property
    def version(self) -> object:
        return list(self._agents)

    def names(self) -> dict[int, str]:
        return {key: agent.team.name for key, agent in self._agents.items()}

    def teams(self) -> dict[int, int]:
        return {key: agent.team_id for key, agent in self._agents.items()}

    def paths(self) -> dict[int, list[str]]:
        return {}

    def left_out(self) -> list[tuple[str, str]]:
        """Return the files that are too long to compare in full. Only large archives are read."""
        large = (agent for agent in self._agents.values() if agent.size > MAX_CHARACTERS)
        return [
            (f"{agent.team.name}/{path}", _TOO_LONG)
            for agent in large
            for path in cached(f"similar-cut-{agent.pk}", agent.sha256, partial(_cut, agent))
        ]

    def code(self, numbers: Collection[int] | None = None) -> Iterator[tuple[int, Files]]:
        libraries = library_digests(self._course)
        for key in self._agents if numbers is None else numbers:
            code, samples = code_and_samples(self._agents[key], libraries)
            yield key, {**code.files, **samples}


def _cut(agent: Agent) -> list[str]:
    return code_of(agent).cut


def sources_of(course: int) -> QuerySet[ReferenceSource]:
    """Return the course's sources of reference solutions.

    Another course is a source only while the user who added it teaches that course.
    """
    teaches = Exists(_teaching().filter(course=OuterRef("earlier"), user=OuterRef("added_by")))
    rows = ReferenceSource.objects.filter(Q(earlier=None) | Q(teaches), course=course)
    return rows.select_related("earlier")


def references_of(course: int) -> References:
    return References({row.pk: (str(row), solutions_of(row)) for row in sources_of(course)})


def earlier_teams(references: References) -> dict[str, int]:
    """Map each reference solution taken from another course to the ID of its team."""
    return {
        f"{source}-{number}": team
        for source, (_, solutions) in references.sources.items()
        if isinstance(solutions, CourseSolutions)
        for number, team in solutions.teams().items()
    }


def solutions_of(row: ReferenceSource) -> Solutions:
    if row.earlier_id:
        return CourseSolutions(row.earlier_id)
    return SolutionZip(row.sha256, partial(store.path, row.sha256))


def includable_courses(user: User, course: Course) -> QuerySet[Course]:
    """Return the user's other taught courses that are not yet reference sources of `course`."""
    taught = Course.objects.filter(pk__in=_teaching().filter(user=user.pk).values("course"))
    included = [row.earlier_id for row in sources_of(course.pk) if row.earlier_id]
    return taught.exclude(pk__in=[course.pk, *included])


def _teaching() -> QuerySet[Enrolment]:
    return Enrolment.objects.filter(role__in=TEACHING, has_left=False, course__deleted_at=None)
