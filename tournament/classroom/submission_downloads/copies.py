"""Recognition of a team's second copy by its file name, such as `owls (1).zip`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from tournament.classroom.submission_downloads.formats.teams import NUMBERED_NAMES
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import ARCHIVE_SUFFIX, SOURCE_SUFFIX
from tournament.classroom.submission_downloads.version_marks import (
    Words,
    without_marks,
    without_possible_marks,
)


def copy_warnings(playing: Iterable[Submission]) -> Iterator[str]:
    """Yield a warning for each set of teams in one folder that may be copies of one submission.

    They all play, because names alone show neither that they are one team nor which copy is newer.
    """
    folders: dict[str, list[Submission]] = defaultdict(list)
    for one in playing:
        if not one.baseline:
            folders[one.path.rpartition("/")[0]].append(one)
    for teams in folders.values():
        for group in _possible_copies(teams):
            if len({one.name.casefold() for one in group}) > 1:  # Namesakes have their own warning.
                listed = " and ".join(one.path for one in group)
                yield f"{listed} play as separate teams. If they are one team's, keep only one."


def _possible_copies(teams: Sequence[Submission]) -> Iterator[list[Submission]]:
    """Group teams whose names differ only by a date, time or version, or extend another's name."""
    by_name: dict[Words, list[Submission]] = defaultdict(list)
    for one in teams:
        by_name[without_marks(_stem(one))].append(one)
    by_name.pop((), None)
    families: dict[Words, list[Words]] = defaultdict(list)
    for name, (first, *_) in by_name.items():
        base = without_possible_marks(_stem(first)) or name
        starts = (base[:length] for length in range(1, len(base)))
        families[next((one for one in starts if one in by_name), base)].append(name)
    for base, names in families.items():
        # If most of the class shares a base, the rest of each name is a team's ID.
        is_common = base not in by_name and len(names) > max(2, len(by_name) / 2)
        if is_common or " ".join(base) in NUMBERED_NAMES:
            yield from (by_name[name] for name in names)
        else:
            yield [one for name in names for one in by_name[name]]


def _stem(team: Submission) -> str:
    return SOURCE_SUFFIX.sub("", ARCHIVE_SUFFIX.sub("", team.path.rpartition("/")[2]))
