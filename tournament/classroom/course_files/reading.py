"""The one reader of course files, for a site and for `run`.

The caller validates the settings' values, and finds the baselines by name.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from pacman_engine.agents import team_names
from pacman_engine.layout import LayoutError
from pacman_engine.layouts.files import read_like_original
from pacman_engine.teams.upload.unzip import Member
from tournament.classroom.marks.document import (
    DocumentError,
    hyphenated,
    read_keys,
    read_number,
    read_parts,
    read_switch,
)
from tournament.classroom.marks.problems import scheme_problems
from tournament.classroom.marks.scheme import MAX_BEST_RUNS, Scheme
from tournament.core.plurals import listed
from tournament.domain.accounts.names import same_name_key

from .keys import KEYS, read_options, with_underscores
from .syntax import parse_toml

MAX_BYTES = 100_000
TOO_LARGE = f"The file is larger than {MAX_BYTES // 1000} kB."
COLUMN_RULES = ("best_runs", "late_penalty", "late_penalty_cap", "absent_get_zero")
"""The keys of `[marks]` that are fields of a `Grading`, other than its scheme."""


@dataclass(frozen=True)
class FileMarks:
    """In `scheme`, a baseline is its position in `names`."""

    scheme: Scheme
    names: tuple[str, ...]
    rules: dict[str, Any]

    def for_baselines(self, ids: Mapping[str, int]) -> Scheme:
        """Return the scheme with the `ids` of baselines, which are keyed by their names.

        Raises DocumentError if one of the scheme's baselines is not among them.
        """
        known = {name_key(name): key for name, key in ids.items()}
        if missing := [f"“{name}”" for name in self.names if name_key(name) not in known]:
            others = f"The baselines are {listed([*ids])}." if ids else "There are no baselines."
            raise DocumentError(f"The marks need the baseline {listed(missing)}. {others}")
        new_ids = {at: known[name_key(name)] for at, name in enumerate(self.names)}
        parts = (part.with_baselines(new_ids) for part in self.scheme.parts)
        return replace(self.scheme, parts=tuple(filter(None, parts)))


@dataclass(frozen=True)
class CourseFile:
    """`options` is what `read_options` returns, and `own_layouts` has texts by name.

    All of `own_layouts` are to be played. Those that the list of layouts omits are `left_out`.
    """

    options: dict[str, Any]
    marks: FileMarks | None = None
    own_layouts: dict[str, str] = field(default_factory=dict)
    left_out: tuple[str, ...] = ()

    def unused_notes(self, user: str, keys: Collection[str]) -> list[str]:
        """Name everything in the file that has no effect, if `user` ignores the `keys`."""
        notes = []
        if unused := [hyphenated(key) for key in self.options if key in keys]:
            notes.append(f"{user} does not use {listed(unused, len(unused))}.")
        if self.left_out:
            notes.append(f"Not in the list of layouts, and so not used: {listed(self.left_out)}.")
        return notes


def name_key(name: str) -> str:
    """The built-in team `capsule_hunter` is called *Capsule hunter* on a site."""
    return same_name_key(name.replace("_", " "))


def built_in_team(text: str) -> str | None:
    """Return the name of the built-in team that `text` means, however it is spelt."""
    return next((name for name in team_names() if name_key(name) == name_key(text)), None)


def layout_file(name: str, text: str) -> Member:
    data = text.encode()
    return Member(f"{name}.lay", len(data), lambda: data)


def decode(data: bytes) -> str:
    if len(data) > MAX_BYTES:
        raise DocumentError(TOO_LARGE)
    try:
        return data.decode("utf-16" if data.startswith((b"\xff\xfe", b"\xfe\xff")) else "utf-8-sig")
    except UnicodeDecodeError as error:
        raise DocumentError("The file cannot be read. Save it as UTF-8.") from error


def read_course_file(text: str) -> CourseFile:
    """Raises DocumentError."""
    document = with_underscores(parse_toml(text))
    own = _read_own_layouts(document.pop("own_layouts", {}))
    try:
        marks = _read_marks(document.pop("marks")) if "marks" in document else None
    except DocumentError as error:
        raise DocumentError(f"[marks]: {error}") from error
    options = read_options(document)
    if "layouts" in options:
        options["layouts"] = [name for text in options["layouts"] for name in _with_own(text, own)]
    used = {name: text for name, text in own.items() if name in options.get("layouts", own)}
    return CourseFile(options, marks, used, tuple(name for name in own if name not in used))


def _read_own_layouts(table: Any) -> dict[str, str]:
    """Check every layout, because TOML also puts an option at the file's end into this table."""
    if not isinstance(table, dict):
        raise DocumentError("Under [own-layouts], give each layout's text under its name.")
    for name, text in table.items():
        try:
            read_like_original(text.encode() if isinstance(text, str) else b"")
        except LayoutError as error:
            if name.replace("-", "_") in KEYS:
                message = f"{name} is below [own-layouts]. Move it to the top of the file."
                raise DocumentError(message) from error
            raise DocumentError(f"[own-layouts]: {name[:60]}.lay: {error}") from error
    return table


def _with_own(value: str, own: Collection[str]) -> list[str]:
    """Spell own layouts as their table does. Other values stay whole, as they may be paths."""
    spelling = {same_name_key(name): name for name in own} | {name: name for name in own}
    for parts in ([value], [part.strip() for part in value.split(",")]):
        found = [spelling.get(part) or spelling.get(same_name_key(part)) for part in parts]
        if any(found):
            return [name or part for name, part in zip(found, parts, strict=True)]
    return [value]


def _read_marks(document: Any) -> FileMarks:
    values = read_keys(document, ("parts", "maximum", *COLUMN_RULES), ["parts"])
    names: dict[str, str] = {}

    def find(name: Any) -> int:
        if not (isinstance(name, str) and name.strip()):
            raise DocumentError("Give a baseline's name, in quotation marks.")
        names.setdefault(name_key(name), name)
        return list(names).index(name_key(name))

    maximum = read_number(values["maximum"], "maximum") if "maximum" in values else None
    scheme = Scheme(read_parts(values["parts"], find), maximum)
    if problems := scheme_problems(scheme):
        raise DocumentError(str(problems[0]))
    rules = {name: _read_rule(name, values[name]) for name in COLUMN_RULES if name in values}
    return FileMarks(scheme, tuple(names.values()), rules)


def _read_rule(name: str, value: Any) -> Any:
    if name == "absent_get_zero":
        return read_switch(value, hyphenated(name))
    number = read_number(value, hyphenated(name))
    if name == "best_runs":
        if number not in range(1, MAX_BEST_RUNS + 1):
            raise DocumentError(f"best-runs must be a whole number from 1 to {MAX_BEST_RUNS}.")
        return int(number)
    if number > 100 or (name == "late_penalty_cap" and not number):
        raise DocumentError(f"{hyphenated(name)} must be above 0 and at most 100.")
    return number
