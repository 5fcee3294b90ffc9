"""Classification of a folder, archive or file as one team, several teams or neither."""

from __future__ import annotations

import re
from dataclasses import replace
from enum import Enum, auto
from functools import cache

from pacman_engine.teams.upload.main_file import FRAMEWORK
from tournament.classroom.submission_downloads.agent_files import is_agent, is_main_name
from tournament.classroom.submission_downloads.archives import TemporarySpaceError, open_archive
from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.classroom.submission_downloads.formats import PLATFORMS, teams
from tournament.classroom.submission_downloads.limits import DownloadLimits, Usage
from tournament.classroom.submission_downloads.tree import Entry, peek
from tournament.classroom.submission_downloads.version_marks import is_only_marks

_CLASS_NAME = re.compile(
    r"(?P<prefix>.*[-_ ])?(teams|submissions|students|groups|repos|repositories|baselines)"
    r"([-_ (]+\d+\)?)?"
    r"|(section|cohort|tutorial|class)[-_ ]*([a-z]|\d+)",
    re.IGNORECASE,
)
_SECTION_NAME = re.compile(
    r"(mon|tues|wednes|thurs|fri|satur|sun)day\b.*|(lab|tut|workshop|seminar)[-_ ]*([a-z]|\d+)",
    re.IGNORECASE,
)
_GENERIC_NAME = re.compile(
    r"team|(?:(?:my_?team|pac-?man|(?:mini)?contest\d?|capture|the|flag|ctf|src|source|code|agents?"
    r"|submission|solution|project|assignment|final|main|master|python\d?|files|archive)"
    r"[-_ ]*)+",
    re.IGNORECASE,
)
# Parts of one team's folder.
_PART_NAME = re.compile(r"(old|new|backup|final|draft|tests?|src)[-_ ]?\d*", re.IGNORECASE)
_MAX_NESTED_PROBES = 2  # per folder of an archive that is itself being classified


class Shape(Enum):
    NO_AGENT = auto()
    TEAM = auto()
    SEVERAL = auto()  # Several agents, which may be teams or versions of one team.
    DOWNLOAD = auto()


def is_class_word(entry: Entry) -> bool:
    """Return True if the whole name is a term for a class, such as "teams" or "section 2"."""
    found = _CLASS_NAME.fullmatch(entry.stem)
    return found is not None and not found["prefix"]


def is_class_name(entry: Entry) -> bool:
    """Return True if the entry's name suggests that it holds all of a course's submissions.

    A longer name, such as "AI teams", counts only if nothing next to it could be another team.
    """
    is_longer_name = _CLASS_NAME.fullmatch(entry.stem) is not None
    return is_class_word(entry) or (is_longer_name and not entry.has_siblings)


def may_be_section_name(entry: Entry) -> bool:
    """Return True for a name such as "Friday" or "Dream Teams", which a team may have too."""
    return any(pattern.fullmatch(entry.stem) for pattern in (_SECTION_NAME, _CLASS_NAME))


def is_generic_name(entry: Entry) -> bool:
    """Return True for a name such as "src" or "pacman-contest", which identifies no team."""
    return _GENERIC_NAME.fullmatch(entry.stem) is not None


def has_main_file(folder: Entry) -> bool:
    return any(is_main_name(child.name) for child in folder.children)


def has_framework(folder: Entry) -> bool:
    """Return True if the folder contains a copy of the original contest's engine."""
    return {"capture.py", "game.py"} <= {child.name for child in folder.children}


def without_versions(entries: list[Entry]) -> list[Entry]:
    return [
        entry
        for entry in entries
        if not (
            is_only_marks(entry.stem) or _PART_NAME.fullmatch(entry.stem) or entry.name in FRAMEWORK
        )
    ]


class Shapes:
    """Cached classification of the entries of one tree, which is inside `depth` archives.

    An archive that cannot be searched counts as one team, and `unsearched` has the reason.
    """

    def __init__(
        self, limits: DownloadLimits, max_file: int, depth: int, is_probe: bool = False
    ) -> None:
        self._limits, self._max_file, self._depth = limits, max_file, depth
        self._is_probe = is_probe
        self.of = cache(self._classify)
        self._names_in_archives: dict[Entry, list[str]] = {}
        self.unsearched: dict[Entry, str] = {}

    def agents_in(self, folder: Entry) -> list[Entry]:
        return [child for child in folder.children if self.of(child) is not Shape.NO_AGENT]

    def names_in(self, entry: Entry) -> list[str]:
        """Return the names of the teams that `entry` would hold if it were a class section."""
        if self.of(entry) is Shape.NO_AGENT or not entry.is_folder:
            return self._names_in_archives.get(entry, [])
        is_team = has_framework(entry) or has_main_file(entry) or entry.is_repository
        if is_team or any(platform.select(entry) for platform in PLATFORMS):
            return []
        names = []
        for agent in without_versions(self.agents_in(entry)):
            is_wrapper = is_generic_name(agent) or agent.stem.casefold() == entry.stem.casefold()
            names += self.names_in(agent) if is_wrapper else [agent.name]
        return names

    def _classify(self, entry: Entry) -> Shape:
        if entry.is_folder:
            return self._of_folder(entry)
        if entry.is_archive:
            return self._of_archive(entry)
        is_team = entry.is_source and (is_main_name(entry.name) or is_agent(peek(entry)))
        return Shape.TEAM if is_team else Shape.NO_AGENT

    def _of_archive(self, file: Entry) -> Shape:
        siblings = file.parent.children if file.parent and self._is_probe else []
        is_crowded = sum(one.is_archive for one in siblings) > _MAX_NESTED_PROBES
        if is_crowded:
            return Shape.TEAM
        if self._depth >= self._limits.archive_depth:
            self.unsearched[file] = (
                f"It is inside {self._depth} other archives, which is the limit."
            )
            return Shape.TEAM
        usage = Usage(replace(self._limits, ratio_floor=self._max_file))
        try:
            with open_archive(file, usage, self._max_file) as root:
                inner = Shapes(self._limits, self._max_file, self._depth + 1, True)
                self._names_in_archives[file] = inner.names_in(root)
                return inner.of(root)
        except TemporarySpaceError:
            raise
        except DownloadError as error:
            self.unsearched[file] = str(error)
            return Shape.TEAM

    def _of_folder(self, folder: Entry) -> Shape:
        is_class = is_class_name(folder)
        if has_framework(folder) or (has_main_file(folder) and not is_class):
            return Shape.TEAM
        # A team's own files, such as run_10_5000_a.py, may be named like a platform's.
        selected = (entry for platform in PLATFORMS for entry in platform.select(folder))
        if any(self.of(entry) is not Shape.NO_AGENT for entry in selected):
            return Shape.DOWNLOAD
        agents = self.agents_in(folder)
        if not agents:
            return Shape.NO_AGENT
        if _CLASS_NAME.fullmatch(folder.stem):
            is_class |= sum(not is_generic_name(one) for one in without_versions(agents)) > 1
        if folder.is_repository and not is_class:
            return Shape.TEAM
        shapes = {self.of(agent) for agent in agents}
        if Shape.DOWNLOAD in shapes:
            return Shape.DOWNLOAD
        if len(without_versions(agents)) < 2 and Shape.SEVERAL not in shapes:
            return Shape.TEAM
        marked = [one for one in agents if one.is_repository or teams.follows_convention(one)]
        is_certain = is_class or len({teams.submission(one, ()).key for one in marked}) > 1
        return Shape.DOWNLOAD if is_certain else Shape.SEVERAL
