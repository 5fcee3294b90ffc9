"""The reader of course files, shared by the site and the `run` command.

The caller validates the settings' values, and finds the baselines by name.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from pacman_engine.agents import team_names
from pacman_engine.text_decoding import NotUnicode, decode_text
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

from .keys import read_options, with_underscores
from .own_layouts import LayoutChoice, choose_layouts, read_own_layouts, spelt_as_own
from .syntax import parse_toml

MAX_BYTES = 100_000
TOO_LARGE = f"The file is larger than {MAX_BYTES // 1000} kB."
COLUMN_RULES = ("best_runs", "late_penalty", "late_penalty_cap", "absent_get_zero")
"""The keys of `[marks]` that are fields of a `Grading`, other than its scheme."""


@dataclass(frozen=True)
class FileMarks:
    """A course file's [marks] table. In `scheme`, a baseline's ID is its index in `names`."""

    scheme: Scheme
    names: tuple[str, ...]
    rules: dict[str, Any]

    def for_baselines(self, ids: Mapping[str, int]) -> Scheme:
        """Return the scheme with the baselines' real IDs. `ids` maps their names to those IDs.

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
    """A parsed course file. `notes` list the mistakes that do not stop it from being used."""

    options: dict[str, Any]
    marks: FileMarks | None = None
    own_layouts: dict[str, str] = field(default_factory=dict)
    notes: tuple[str, ...] = ()

    def layouts(self, more: Sequence[str] = (), *, more_mazes: bool = False) -> LayoutChoice:
        """Return the file's layouts plus `more`. `more_mazes` means that the caller adds mazes."""
        has_list = "layouts" in self.options or more
        named = [*self.options.get("layouts", ()), *more] if has_list else None
        has_mazes = more_mazes or any(one.strip(" ,") for one in self.options.get("mazes", ()))
        return choose_layouts(self.own_layouts, named, has_mazes=has_mazes)

    def unused_notes(self, user: str, keys: Collection[str]) -> list[str]:
        """Return the file's notes, plus one that names the options that will be ignored.

        `user` names the program that reads the file, and `keys` are the options that it ignores.
        """
        notes = list(self.notes)
        if unused := [hyphenated(key) for key in self.options if key in keys]:
            notes.append(f"{user} does not use {listed(unused, len(unused))}.")
        return notes


def name_key(name: str) -> str:
    """Return a key for comparing names, by which `capsule_hunter` equals *Capsule hunter*."""
    return same_name_key(name.replace("_", " "))


def built_in_team(text: str) -> str | None:
    """Return the name of the built-in team that `text` means, however it is spelt."""
    return next((name for name in team_names() if name_key(name) == name_key(text)), None)


def decode(data: bytes) -> str:
    """Return a course file's text, which TOML requires to be Unicode. Raises DocumentError."""
    if len(data) > MAX_BYTES:
        raise DocumentError(TOO_LARGE)
    try:
        return decode_text(data)
    except NotUnicode as error:
        raise DocumentError("The file is not Unicode text. Save it as UTF-8.") from error


def read_course_file(text: str, *, for_site: bool = False) -> CourseFile:
    """Parse the text of a course file. Raises DocumentError if it is invalid."""
    notes: list[str] = []
    document = with_underscores(parse_toml(text), notes)
    own = read_own_layouts(document.pop("own_layouts", {}))
    try:
        marks = _read_marks(document.pop("marks")) if "marks" in document else None
    except DocumentError as error:
        raise DocumentError(f"[marks]: {error}") from error
    options = read_options(document, notes, for_site=for_site)
    if "layouts" in options:
        options["layouts"] = [name for one in options["layouts"] for name in spelt_as_own(one, own)]
    return CourseFile(options, marks, own, tuple(notes))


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
