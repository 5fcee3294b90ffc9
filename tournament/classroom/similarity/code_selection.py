"""Selection of the code to compare for similarity: what a team wrote and its agent uses."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from importlib import import_module
from pathlib import PurePosixPath

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.teams.loader.local_imports import names_used_from
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.import_graph import imported_files, is_framework_file
from pacman_engine.teams.upload.main_file import has_star_import
from pacman_engine.teams.upload.strip_literals import source_text, without_literals
from tournament.classroom.submission_downloads.agent_files import base_name, is_agent, is_main_name

MAX_CHARACTERS = 200_000
"""Maximum characters compared from the main file, and separately from all other files together."""
MAX_SOLUTION_CHARACTERS, MAX_AGENTS = 2_000_000, 21
"""Limits for one reference solution."""
UNUSED = "No agent imports it."
ENGINE_FILE = "It is named like a file of the game, so only additions that an agent uses count."
_TOO_MANY = f"Only {MAX_AGENTS} agents are compared in each solution."
_SAMPLE_TEAM = re.compile(r"baseline[-_]?team\.py", re.IGNORECASE)
_DEFINITION = re.compile(r"^(?:(?:async +)?def|class) +(\w+)", re.MULTILINE)


@dataclass(frozen=True)
class Selection:
    """The source code selected from one submission for comparison.

    `files` has texts by name. `cut` lists those truncated or left out to fit `MAX_CHARACTERS`.
    """

    files: dict[str, str]
    cut: list[str]


def select(archive: TeamArchive, *, unused_too: bool = False) -> Selection:
    """Select the code to check for similarity: a submission's main file and the files it imports.

    If the submission includes a copy of one of the game's modules, only the code that the team
    added to the copy is selected. With `unused_too`, Python files that are never imported are added
    too, as far as `MAX_CHARACTERS` allows.
    """
    files, main = archive.files, archive.main
    imported = imported_files(files, main)[1:]
    for sample in list(filter(_is_sample_team, imported))[:MAX_AGENTS]:
        imported += sorted({*imported_files(files, sample)} - {main, *imported})
    framework = [path for path in imported if _is_engine_file(path, files)]
    helpers = {path: source_text(files[path]) for path in imported if path not in framework}
    main_text = source_text(files[main])
    if framework:
        own_code = "\n".join(_within_limit(main, main_text, _by_size(helpers)).files.values())
        helpers |= _framework_additions(framework, files, own_code)
    unused = {
        path: source_text(files[path])
        for path in (sorted(files.keys() - {main, *imported}) if unused_too else ())
        if path.endswith(".py") and not _is_engine_file(path, files)
    }
    return _within_limit(main, main_text, [*_by_size(helpers), *_by_size(unused)])


def _is_sample_team(path: str) -> bool:
    return _SAMPLE_TEAM.fullmatch(base_name(path)) is not None


def _is_engine_file(path: str, files: Mapping[str, bytes]) -> bool:
    """Return True for the game's own files, except `baselineTeam`, which students write in."""
    return is_framework_file(path, files) and not _is_sample_team(path)


def select_agents(sources: Mapping[str, bytes]) -> tuple[dict[str, str], dict[str, str]]:
    """Select the code of every agent in a reference solution, since any of them may be copied.

    Return the texts by path, and the reason for each file that is not compared in full. Each agent
    has a submission's size limit, and the total is limited to `MAX_SOLUTION_CHARACTERS`.
    """
    agents, surplus = _agents(sources)
    if not agents:
        return {}, {}
    allowance = _Allowance()
    for agent in agents:
        allowance.add([(agent, source_text(sources[agent]))])
    framework: dict[str, None] = {}
    for agent in agents:
        new = [path for path in imported_files(sources, agent) if path not in allowance.files]
        framework |= {path: None for path in new if is_framework_file(path, sources)}
        helpers = {path: source_text(sources[path]) for path in new if path not in framework}
        allowance.add(_by_size(helpers))
    own_code = "\n".join(allowance.files.values())
    allowance.add(_by_size(_framework_additions(framework, sources, own_code)))
    files = {path: text for path, text in allowance.files.items() if text}
    reasons = {path: _TOO_MANY for path in surplus if path not in files} | allowance.reasons
    for path, data in sources.items():
        if _is_engine_file(path, sources) and path not in agents:
            reasons.setdefault(path, ENGINE_FILE)
        elif path not in files and data.strip():
            reasons.setdefault(path, UNUSED)
    return files, reasons


def _agents(sources: Mapping[str, bytes]) -> tuple[list[str], list[str]]:
    """Return the paths of the agents to compare, likeliest first, and of those over the limit.

    Sample teams have their own limit, so that other agents never displace them.
    """
    paths = sorted(sources, key=lambda path: (not is_main_name(path), path.count("/"), path))
    samples = [path for path in paths if _is_sample_team(path)]
    own = [
        path
        for path in paths
        if not _is_sample_team(path)
        if is_agent(sources[path]) or (is_main_name(path) and has_star_import(sources[path]))
    ]
    if not own and not any(is_agent(sources[path]) for path in samples):
        return [], []
    agents = [*own[:1], *samples[:MAX_AGENTS], *own[1:MAX_AGENTS]]
    return agents, [*own[MAX_AGENTS:], *samples[MAX_AGENTS:]]


class _Allowance:
    """Collects one reference solution's files up to the size limits, noting why any were cut."""

    def __init__(self) -> None:
        self.files: dict[str, str] = {}
        self.reasons: dict[str, str] = {}
        self._left = MAX_SOLUTION_CHARACTERS

    def add(self, texts: Iterable[tuple[str, str]]) -> None:
        """Add (path, text) pairs, truncating them to `MAX_CHARACTERS` in total."""
        if self._left < MAX_CHARACTERS:
            left, limit = self._left, f"{MAX_SOLUTION_CHARACTERS:,} characters for a solution"
        else:
            left = MAX_CHARACTERS
            limit = f"{MAX_CHARACTERS:,} characters for an agent's file or for its imports"
        for path, text in texts:
            self.files[path] = kept = text[:left]
            if len(kept) < len(text):
                extent = "Only its beginning is compared" if kept else "It is not compared"
                self.reasons[path] = f"{extent}, because of the limit of {limit}."
            left -= len(kept)
            self._left -= len(kept)


def _framework_additions(
    paths: Iterable[str], files: Mapping[str, bytes], own_code: str
) -> dict[str, str]:
    return {
        path: added
        for path in paths
        if (added := _additions(PurePosixPath(path).stem, source_text(files[path]), own_code))
    }


def _by_size(texts: dict[str, str]) -> list[tuple[str, str]]:
    """Return `(path, text)` pairs, shortest text first.

    The last files may be truncated, and large files are usually just data tables.
    """
    return sorted(texts.items(), key=lambda item: len(item[1]))


def _within_limit(main: str, main_text: str, others: Iterable[tuple[str, str]]) -> Selection:
    files, left = {main: main_text[:MAX_CHARACTERS]}, MAX_CHARACTERS
    cut = [main] if len(main_text) > MAX_CHARACTERS else []
    for path, text in others:
        files[path] = text[:left]
        if len(text) > left:
            cut.append(path)
        left = max(0, left - len(text))
    return Selection(files, cut)


def _additions(module: str, text: str, own_code: str) -> str:
    """Return the code that a team added to its copy of one of the game's own modules.

    Only the functions and classes in use are kept. Other lines are blanked, to keep line numbers.
    """
    if module not in FLAT_NAMES:
        return ""
    provided = {*dir(import_module(FLAT_NAMES[module])), *_DEFINITION.findall(own_code)}
    code = without_literals(text).split("\n")
    blocks = {name: lines for name, lines in _blocks(code).items() if name not in provided}
    taken = names_used_from(module, own_code) | names_used_from(f"contest.{module}", own_code)
    waiting, kept = list(taken & blocks.keys()), set[int]()
    while waiting:
        lines = blocks.pop(waiting.pop(), [])
        kept.update(lines)
        waiting += blocks.keys() & {word for n in lines for word in re.findall(r"\w+", code[n])}
    return "\n".join(line if n in kept else "" for n, line in enumerate(text.split("\n"))).rstrip()


def _blocks(code: list[str]) -> dict[str, list[int]]:
    """Return the line indices of each top-level function and class, by name."""
    blocks: dict[str, list[int]] = {}
    current: list[int] = []
    for number, line in enumerate(code):
        if definition := _DEFINITION.match(line):
            current = blocks.setdefault(definition[1], [])
        elif line[:1].isidentifier():
            current = []
        current.append(number)
    return blocks
