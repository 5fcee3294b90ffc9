"""Recognition of a Moodle download whose numbers are group IDs, from what the course knows."""

from __future__ import annotations

from dataclasses import replace

from tournament.classroom.submission_downloads.contents import Download, FoundTeam
from tournament.classroom.submission_downloads.formats import moodle
from tournament.domain.courses.models import Course

from .course_state import CourseState, name_digest
from .people_matching import SubmitterMatcher


def with_group_keys(download: Download, course: Course) -> Download:
    """Return the download rekeyed by group ID if most of its Moodle submitters are known groups.

    File names do not show whether a number is a group ID or a participant number, but one
    assignment has only one kind.
    """
    numbered = [one for one in download.teams if moodle.has_participant_key(one.key)]
    if not numbered:
        return download
    state = CourseState(course)
    index = SubmitterMatcher(state.people, state.merges)
    if 2 * sum(_is_group(one, state, index) for one in numbered) <= len(numbered):
        return download
    groups = {one.key: _as_group(one) for one in numbered}
    return replace(download, teams=tuple(groups.get(one.key, one) for one in download.teams))


def _as_group(found: FoundTeam) -> FoundTeam:
    return replace(found, key=moodle.group_key(found.key), former_key=found.key)


def _is_group(found: FoundTeam, state: CourseState, index: SubmitterMatcher) -> bool:
    earlier = state.earlier(replace(found, key=moodle.group_key(found.key)))
    if earlier and earlier.name == name_digest(found):
        return True
    if moodle.is_anonymous(found.name) or any(match.candidates for match in index.match(found)):
        return False
    return any(state.sizes[team.pk] for team in state.teams_named(_as_group(found)))
