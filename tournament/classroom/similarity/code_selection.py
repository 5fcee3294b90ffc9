"""Selection of the code to compare for similarity: what a team wrote and its agent uses."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from importlib import import_module
from pathlib import PurePosixPath

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.teams.loader.local_imports import names_used_from
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.import_graph import imported_files, is_framework_file
from pacman_engine.teams.upload.strip_literals import source_text, without_literals
from tournament.classroom.submission_downloads.main_files import other_agents

MAX_CHARACTERS = 200_000
"""Maximum characters compared from the main file, and separately from all other files together."""
_MAX_OTHER_AGENTS = 20
_DEFINITION = re.compile(r"^(?:(?:async +)?def|class) +(\w+)", re.MULTILINE)


@dataclass(frozen=True)
class Selection:
    """The source code selected from one submission for comparison.

    `files` maps file names to text. `cut` lists the files that were truncated or left out to stay
    within `MAX_CHARACTERS`.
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
    framework = [path for path in imported if is_framework_file(path, files)]
    helpers = {path: source_text(files[path]) for path in imported if path not in framework}
    main_text = source_text(files[main])
    if framework:
        own_code = "\n".join(_within_limit(main, main_text, _by_size(helpers)).files.values())
        for path in framework:
            if added := _additions(PurePosixPath(path).stem, source_text(files[path]), own_code):
                helpers[path] = added
    unused = {
        path: source_text(files[path])
        for path in (sorted(files.keys() - {main, *imported}) if unused_too else ())
        if path.endswith(".py") and not is_framework_file(path, files)
    }
    return _within_limit(main, main_text, [*_by_size(helpers), *_by_size(unused)])


def select_agents(archive: TeamArchive) -> Selection:
    """Select the code of every agent in a reference solution, since any of them may be copied."""
    mains = (archive.main, *other_agents(archive)[:_MAX_OTHER_AGENTS])
    used = {path for main in mains for path in imported_files(archive.files, main)}
    # Framework files stay, because they are recognised by their neighbours.
    files = {
        path: data
        for path, data in archive.files.items()
        if path in used or (path.endswith(".py") and is_framework_file(path, archive.files))
    }
    return select(TeamArchive(files, archive.main), unused_too=True)


def _by_size(texts: dict[str, str]) -> list[tuple[str, str]]:
    """Return `(path, text)` pairs, shortest text first.

    Only a limited amount of code is compared, so the last files may be truncated. Large files go
    last because they are usually data tables.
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

    Only functions and classes that the team uses are kept. All other lines are blanked, so that
    line numbers stay correct.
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
