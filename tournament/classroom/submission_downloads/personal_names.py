"""Deciding from a download alone whether a submission is named after a person."""

from __future__ import annotations

from collections.abc import Sequence

from tournament.classroom.submission_downloads.contents import FoundTeam
from tournament.classroom.submission_downloads.formats import moodle
from tournament.domain.accounts.personal_names import (
    are_team_names,
    is_numbered_group,
    looks_personal,
)


def personal_names_in(download: Sequence[FoundTeam]) -> set[str]:
    """Return the names that are, or may be, a person's name, login, address or number."""
    doubtful = [one for one in download if not is_certainly_a_group(one)]
    has_team_names = are_team_names([one.name for one in download if not one.baseline])
    return {one.name for one in doubtful if _is_named_after_person(one, has_team_names)}


def _is_named_after_person(found: FoundTeam, has_team_names: bool) -> bool:
    has_details = any(one.email or one.student_id for one in found.people)
    if has_details or found.key.startswith("gradescope:") or f"{found.name}@" in found.path:
        return bool(found.people) or looks_personal(found.name, single_words_too=True)
    # Moodle gives a person both a first and a last name. Canvas joins them into one word.
    is_one_word_enough = not found.key.startswith("moodle:") if found.people else not has_team_names
    return looks_personal(found.name, single_words_too=is_one_word_enough)


def is_certainly_a_group(found: FoundTeam) -> bool:
    """Return False unless the name is safe to show. A folder called "alder" may be a login."""
    is_moodle_group = moodle.has_group_key(found.key) or found.key.startswith("moodle:group:")
    return found.baseline or is_moodle_group or is_numbered_group(found.name)
