"""Recognition of a team's second copy by its file name, such as `owls (1).zip`."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence

from tournament.classroom.submission_downloads.contents import FoundTeam
from tournament.classroom.submission_downloads.tree import ARCHIVE_SUFFIX, SOURCE_SUFFIX

# Browsers and file managers add these marks.
_COPY = re.compile(r"^copy of |(?: ?\(\d{1,2}\)|[-_ ]+(?:copy|kopie|copie|copia)(?: \d+)?)+$")
# People add these, but they also distinguish teams such as team-1 and team-2.
_VERSION = re.compile(r"[-_ ]+(?:v?\d{1,2}|old|new|final|fixed|updated|backup)$")


def copy_warnings(teams: Sequence[FoundTeam]) -> Iterator[str]:
    """Yield a warning for each set of teams in one folder that may be copies of one submission.

    They all play, because names alone show neither that they are one team nor which copy is newer.
    """
    places = [(team, *_folder_and_stem(team.path)) for team in teams if not team.baseline]
    existing = {(folder, _COPY.sub("", stem)) for _, folder, stem in places}
    groups: dict[tuple[str, str], list[tuple[FoundTeam, str]]] = defaultdict(list)
    for team, folder, stem in places:
        original = _COPY.sub("", stem)
        unversioned = folder, _VERSION.sub("", original)
        groups[unversioned if unversioned in existing else (folder, original)].append((team, stem))
    for group in groups.values():
        if len({stem for _, stem in group}) > 1:  # Equal names have their own warning.
            listed = " and ".join(team.path for team, _ in group)
            yield f"{listed} play as separate teams. If they are one team's, keep only one."


def _folder_and_stem(path: str) -> tuple[str, str]:
    folder, _, name = path.casefold().rpartition("/")
    return folder, SOURCE_SUFFIX.sub("", ARCHIVE_SUFFIX.sub("", name))
