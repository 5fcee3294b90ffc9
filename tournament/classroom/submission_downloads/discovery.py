"""Search of a download's tree for submissions, through wrapper folders and nested downloads."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from pacman_engine.teams.upload.junk import is_attachment
from tournament.classroom.submission_downloads.accounting import Leftovers
from tournament.classroom.submission_downloads.agent_files import SharedFiles, is_main_name
from tournament.classroom.submission_downloads.archives import open_archive
from tournament.classroom.submission_downloads.decoding import DownloadDecoder
from tournament.classroom.submission_downloads.formats import PLATFORMS, teams
from tournament.classroom.submission_downloads.limits import Usage
from tournament.classroom.submission_downloads.shapes import (
    Shape,
    Shapes,
    has_framework,
    has_main_file,
    is_class_name,
    is_class_word,
    is_generic_name,
    may_be_section_name,
    without_versions,
)
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import (
    ARCHIVE_SUFFIX,
    SOURCE_SUFFIX,
    UNSUPPORTED_ARCHIVE_SUFFIX,
    Entry,
)

_NOT_A_SUBMISSION = re.compile(
    r"\..*|(readme|licen[cs]e|makefile)\b.*|__init__\.py"
    r"|.*(?<!\.py)\.(txt|md|html?|csv|tsv|xlsx?|ods|json|toml|ya?ml|cfg|ini|log|sh|lay)",
    re.IGNORECASE,
)
_SEVERAL_TEAMS = "If it contains several teams, move them into a download of their own."


@dataclass
class Discovery:
    """A search for submissions, with the formats, warnings and leftover files found so far.

    A submission's files can be read only until the next submission is requested, because a nested
    archive is closed after its last submission. Without `newest_only`, entries whose names differ
    only in a timestamp are separate submissions.

    Names that are not Unicode are read in `encoding`. `decoders` belong to the folders and archives
    that were searched, and not to those that are passed on as one team's upload.
    """

    usage: Usage
    max_file: int
    formats: dict[str, None] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)
    leftovers: Leftovers = field(default_factory=Leftovers)
    newest_only: bool = True
    encoding: str = ""
    decoders: list[DownloadDecoder] = field(default_factory=list)

    def search(self, entry: Entry, depth: int = 0) -> Iterator[Submission]:
        """Yield the submissions in a folder, archive or file. `depth` counts enclosing archives."""
        if entry.is_folder:
            found = self._folder(entry, self._shapes(depth), depth)
            yield from self.leftovers.reconcile(entry, found)
        elif entry.is_source:
            yield self._team(_naming_entry(entry), entry)
        else:
            usage = Usage(self.usage.limits)
            with open_archive(entry, usage, self.max_file) as root:
                self.usage.add(root.path, usage.entries, usage.size)
                self.decoders.append(root.decoder)
                found = self._folder(root, self._shapes(depth + 1), depth + 1, entry)
                yield from self.leftovers.reconcile(root, found)
            entry.is_searched = True

    def _shapes(self, depth: int) -> Shapes:
        return Shapes(self.usage.limits, self.max_file, depth)

    def _folder(
        self, folder: Entry, shapes: Shapes, depth: int, archive: Entry | None = None
    ) -> Iterator[Submission]:
        """Yield a folder's submissions. `archive` is the archive it was unpacked from, if any."""
        rest = folder.children
        for platform in () if has_framework(folder) else PLATFORMS:
            if selected := platform.select(folder):
                self.formats[platform.NAME] = None
                yield from platform.submissions(selected, self.warnings.append)
                claimed = set(selected)
                rest = [child for child in rest if child not in claimed]
                yield from self._children(rest, shapes, depth)
                return
        agents = shapes.agents_in(folder)
        if _is_one_team(folder, agents, shapes):
            is_small = archive is not None and archive.size <= self.max_file
            if is_small:
                self.decoders.remove(folder.decoder)
            team = self._team(_naming_entry(folder), archive if archive and is_small else folder)
            is_plain = all(shapes.of(agent) is Shape.TEAM for agent in agents)
            yield team if is_plain and len(without_versions(agents)) < 2 else _with_doubt(team)
        else:
            yield from self._children(rest, shapes, depth, _wrapper(folder, agents, shapes))

    def _children(
        self, entries: list[Entry], shapes: Shapes, depth: int, wrapper: Entry | None = None
    ) -> Iterator[Submission]:
        """Yield the submissions among the entries of a folder that holds a whole class."""
        sections = _sections(entries, shapes)
        plain = []
        for entry in entries:
            if entry is not wrapper and entry not in sections:
                plain.append(entry)
            elif entry.is_folder:
                yield from self._folder(entry, shapes, depth)
            else:
                yield from self.search(entry, depth)
        found = self._teams(plain, shapes)
        yield from teams.newest(found) if self.newest_only else found

    def _teams(self, entries: list[Entry], shapes: Shapes) -> Iterator[Submission]:
        others = [entry for entry in entries if shapes.of(entry) is Shape.NO_AGENT]
        agents = [entry for entry in entries if shapes.of(entry) is not Shape.NO_AGENT]
        scripts = [entry for entry in agents if entry.is_source]
        pool = [*scripts, *others] if scripts else []
        shared = SharedFiles([file for entry in pool for file in entry.members(entry.name)])
        used: set[str] = set()
        for entry in agents:
            team = replace(self._team(entry, entry), unsearched=shapes.unsearched.get(entry, ""))
            if entry.is_source and (helpers := shared.used_by(entry.name)):
                used.update(file.path.partition("/")[0] for file in helpers)
                team = replace(team, attempts=[[*entry.members(), *helpers]], main=entry.name)
            yield _with_doubt(team) if shapes.of(entry) is Shape.SEVERAL else team
        has_file_teams = any(not entry.is_folder for entry in agents)
        for entry in others:
            if entry.name not in used and _is_failed_submission(entry, has_file_teams):
                yield teams.submission(entry, entry.members())

    def _team(self, named_after: Entry, entry: Entry) -> Submission:
        self.formats[teams.format_name(entry)] = None
        return replace(teams.submission(named_after, entry.members()), path=entry.path)


def _is_one_team(folder: Entry, agents: list[Entry], shapes: Shapes) -> bool:
    """Return True if the folder holds one team's submission rather than a whole class's."""
    if has_framework(folder):
        return True
    if any(shapes.of(agent) is Shape.DOWNLOAD for agent in agents):
        return False
    if teams.follows_convention(folder) and shapes.of(folder) is Shape.TEAM:
        return not is_class_name(folder)
    if has_main_file(folder):
        others = [one for one in without_versions(agents) if not is_main_name(one.name)]
        if is_class_name(folder):
            return not others
        return sum(not one.is_source for one in others) < 2
    if is_class_word(folder) or len(agents) != 1 or shapes.of(agents[0]) is not Shape.TEAM:
        return False
    inner = agents[0]
    is_inner_named = inner.is_folder and _has_named_team(inner, shapes)
    return is_generic_name(inner) and not is_inner_named


def _has_named_team(folder: Entry, shapes: Shapes) -> bool:
    """Return True if a folder or archive further down has a name that may be a team's."""
    if has_main_file(folder) or has_framework(folder):
        return False
    return any(
        not agent.is_source and (not is_generic_name(agent) or _has_named_team(agent, shapes))
        for agent in shapes.agents_in(folder)
    )


def _wrapper(folder: Entry, agents: list[Entry], shapes: Shapes) -> Entry | None:
    """Return the only child with agents if it merely wraps a team's folder, or else None."""
    if len(agents) != 1 or not agents[0].is_folder:
        return None
    (inner,) = agents
    if inner.is_repository or teams.follows_convention(inner):
        return None
    is_among_teams = any(child.is_folder and child is not inner for child in folder.children)
    # An archive's name, such as submissions.zip, says nothing about the folder directly inside it.
    is_in_class = is_class_name(folder) and folder.stem == folder.name
    if (is_among_teams or is_in_class) and not is_generic_name(inner):
        return None
    return inner if _has_named_team(inner, shapes) else None


def _sections(entries: list[Entry], shapes: Shapes) -> set[Entry]:
    """Return the folders and archives that hold several teams, such as class sections.

    `Friday/bats/` could be a section with one team, or a team with a subfolder. It is treated as a
    section if most other teams are at the depth of `bats`.
    """
    names = {one: shapes.names_in(one) for one in entries if shapes.of(one) is not Shape.NO_AGENT}
    certain = {one for one in names if shapes.of(one) is Shape.DOWNLOAD}
    certain |= _named_sections(names, shapes)
    several = [one for one in names if shapes.of(one) is not Shape.TEAM]
    rest = [one for one in names if one not in certain and shapes.of(one) is Shape.TEAM]
    single = [one for one in rest if names[one] and not teams.follows_convention(one)]
    direct = [one for one in rest if one not in single and not teams.is_baseline(one)]
    # Loose Python files, and names that recur, are more likely to be versions of one team's agent.
    deeper = (name for one in {*several, *certain} for name in names[one])
    inner = Counter(ARCHIVE_SUFFIX.sub("", one) for one in deeper if not SOURCE_SUFFIX.search(one))
    distinct = sum(count == 1 for count in inner.values())
    is_deeper = inner.total() >= len(single) and (not direct or distinct > 2 * len(direct))
    return {*certain, *several, *single} if is_deeper else certain


def _named_sections(names: dict[Entry, list[str]], shapes: Shapes) -> set[Entry]:
    """Return the folders and archives whose name and contents both suggest a class section.

    `names` maps each candidate to the names of the possible teams inside it.
    """
    named = {one for one in names if may_be_section_name(one)}
    others = [one for one in names if one not in named and not teams.is_baseline(one)]
    plain = [one for one in others if shapes.of(one) is Shape.TEAM]
    hold_most_teams = len({name for one in named for name in names[one]}) > len(plain)
    are_archives = all(one.is_archive for one in plain)

    def is_section(entry: Entry) -> bool:
        if not names[entry]:
            is_team = not entry.is_folder or has_main_file(entry) or has_framework(entry)
            return is_class_word(entry) and not (is_team or plain)
        holds_submission = any(
            teams.follows_convention(one) or (one.is_archive and are_archives)
            for one in shapes.agents_in(entry)
        )
        return hold_most_teams or holds_submission or len(names[entry]) > 1 or is_class_word(entry)

    return set(filter(is_section, named))


def _naming_entry(entry: Entry) -> Entry:
    """Return the nearest of `entry` and its ancestors that may be named after a team."""
    current: Entry | None = entry
    while current and is_generic_name(current):
        current = current.parent
    return current if current and not is_class_word(current) else entry


def _is_failed_submission(entry: Entry, has_file_teams: bool) -> bool:
    """Return True if an entry without an agent was probably meant as a submission."""
    if entry.fault or entry.is_folder:
        return not entry.name.startswith(".") or entry.name.startswith("..")
    if _NOT_A_SUBMISSION.fullmatch(entry.name):
        return False
    is_code = entry.is_source or entry.name.endswith(".ipynb")
    is_packed = entry.is_archive or UNSUPPORTED_ARCHIVE_SUFFIX.search(entry.name) is not None
    return is_code or is_packed or has_file_teams or not is_attachment(entry.name)


def _with_doubt(team: Submission) -> Submission:
    warning = f"{team.path} contains several agents and was read as one team. {_SEVERAL_TEAMS}"
    return replace(team, warning=warning, advice=_SEVERAL_TEAMS)
