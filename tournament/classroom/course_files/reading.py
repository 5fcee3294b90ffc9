"""Reading a course file. The caller interprets its options, and finds its baselines by name."""

from __future__ import annotations

import tomllib
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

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
    """`options` has all other keys, with underscores. `own_layouts` has texts by name."""

    options: dict[str, Any]
    marks: FileMarks | None = None
    own_layouts: dict[str, str] = field(default_factory=dict)


def name_key(name: str) -> str:
    """The built-in team `capsule_hunter` is called *Capsule hunter* on a site."""
    return same_name_key(name.replace("_", " "))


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
    text = text.replace("\N{NO-BREAK SPACE}", " ")  # Text from a web page has them, unseen.
    try:
        options = {key.replace("-", "_"): value for key, value in tomllib.loads(text).items()}
        str(options)  # fails for a number with too many digits
    except tomllib.TOMLDecodeError as error:
        raise DocumentError(f"The file is not valid TOML: {error}.") from error
    except (RecursionError, ValueError) as error:
        raise DocumentError("A value is too long or nested too deeply.") from error
    layouts = options.pop("own_layouts", {})
    if not (isinstance(layouts, dict) and all(isinstance(one, str) for one in layouts.values())):
        raise DocumentError("Under [own-layouts], give each layout's text under its name.")
    try:
        marks = _read_marks(options.pop("marks")) if "marks" in options else None
    except DocumentError as error:
        raise DocumentError(f"[marks]: {error}") from error
    return CourseFile(options, marks, layouts)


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
