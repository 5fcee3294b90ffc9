"""Hints for code that works in the sandbox but not on an older Python outside it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.upload.strip_literals import source_text, without_literals

SANDBOX_PYTHON = (3, 14)


class _Feature(NamedTuple):
    minor: int  # The first Python 3 minor version with this feature.
    name: str
    workaround: str


_F_STRING = _Feature(
    12,
    "an f-string with matching quotes, a backslash or a line break inside its braces",
    "use the other kind of quotes inside the braces, or compute the value beforehand",
)
_ANNOTATION = _Feature(
    14,
    "an annotation with a name that is not defined yet",
    "add `from __future__ import annotations` at the top of the file",
)
_SYNTAX = {
    r"^type +\w+ *[=\[]": _Feature(12, "the type statement", "use a plain assignment"),
    r"^(?:async +)?(?:def|class) +\w+\[.*\] *[(:]": _Feature(
        12, "a type parameter list in brackets", "use typing.TypeVar"
    ),
    r'\b(?i:t|rt|tr)""': _Feature(14, "a t-string", "use an f-string"),
    # A lowercase name after the comma is Python 2's `except Error, error`.
    r"^except +[\w.]+(?: *, *(?:[\w.]+\.\w+|[A-Z]\w+))+ *:": _Feature(
        14, "a list of exception types without parentheses", "put the types in parentheses"
    ),
}
_LIBRARY = {
    12: (
        *("itertools.batched", "math.sumprod", "random.binomialvariate", "typing.override"),
        *("typing.TypeAliasType", "collections.abc.Buffer", "sys.monitoring", "int.is_integer"),
        *("PosixPath.walk", "WindowsPath.walk"),
    ),
    13: (
        *("copy.replace", "math.fma", "warnings.deprecated", "statistics.kde", "queue.ShutDown"),
        *("typing.ReadOnly", "typing.TypeIs", "typing.NoDefault", "os.process_cpu_count"),
    ),
    14: (
        *("heapq.heappush_max", "heapq.heappop_max", "heapq.heapify_max", "heapq.heapreplace_max"),
        *("heapq.heappushpop_max", "functools.Placeholder", "operator.is_none", "uuid.uuid7"),
        *("operator.is_not_none", "annotationlib", "string.templatelib"),
    ),
}
_MESSAGES = {
    "unhashable type: 'slice'": _Feature(12, "a slice as a key", "use a tuple"),
    "replace() takes no keyword": _Feature(13, "str.replace with count=", "leave out the keyword"),
    "map() takes no keyword": _Feature(14, "map with strict=", "use zip with strict="),
}
_MISSING = re.compile(
    r"'(?P<owner>[\w.]+)'(?: object)? has no attribute '(?P<name>\w+)'"
    r"|cannot import name '(?P<imported>\w+)' from '(?P<source>[\w.]+)'"
    r"|No module named '(?P<module>[\w.]+)'"
)
_NO_NAME = re.compile(r"NameError: name '(\w+)' is not defined")
_F_STRING_START = re.compile(r"""\b(?i:f|rf|fr)("{3}|'{3}|["'])""")
_FIELD_TOKEN = re.compile(r""""(?:[^"\\\n]|\\.)*+"|'(?:[^'\\\n]|\\.)*+'|.""", re.DOTALL)
_NEARBY_LINES = 10
_NEARBY_CHARACTERS = 4000


def newer_python_hint(fault: TeamFault) -> Hint | None:
    """Name the Python version that the failing code needs, if the agent ran on an older one."""
    if fault.python is None or fault.python >= SANDBOX_PYTHON:
        return None
    major, minor = fault.python
    feature = next((each for each in _features(fault) if each.minor > minor), None)
    if feature is None:
        return None
    return Hint(
        HintCode.NEEDS_NEWER_PYTHON,
        f"This line uses {feature.name}, which needs Python 3.{feature.minor} or newer, but your "
        f"agent ran on Python {major}.{minor}. The line works in the sandbox, which has Python "
        f"3.{SANDBOX_PYTHON[1]}. Outside the sandbox, use a newer Python or {feature.workaround}.",
    )


def _features(fault: TeamFault) -> Iterator[_Feature]:
    """Yield the features of newer Python versions that explain the fault."""
    line = fault.traceback[-1]["code"] if fault.traceback else ""
    code = without_literals(line)
    if fault.is_syntax_error:
        yield from (feature for pattern, feature in _SYNTAX.items() if re.search(pattern, code))
        if _has_new_f_string(fault):
            yield _F_STRING
    if (undefined := _NO_NAME.match(fault.message)) and _is_annotation(undefined[1], code):
        yield _ANNOTATION
    if missing := _MISSING.search(fault.message):
        parts = missing.group("owner", "source", "module", "name", "imported")
        name = ".".join(filter(None, parts))
        for minor, names in _LIBRARY.items():
            if name in names:
                yield _Feature(minor, name, "rewrite the line")
    yield from (feature for text, feature in _MESSAGES.items() if text in fault.message)


def _is_annotation(name: str, code: str) -> bool:
    """Return True if the name occurs in a line's annotations and nowhere else in the line."""
    if not re.match(r"(?:async +)?def |\) *->|(?!(?:else|try|except|finally)\b)\w+ *: ", code):
        return False
    rest = re.sub(r"(?:->|(?<=\w) *:) *(?:[\w.| ]|\[[\w.|, \[\]]*\])+:?", "", code)
    word = re.compile(rf"\b{name}\b")
    return bool(word.search(code)) and not word.search(rest)


def _has_new_f_string(fault: TeamFault) -> bool:
    if not fault.traceback:
        return False
    frame = fault.traceback[-1]
    lines = source_text(fault.files.get(frame["file"], b"")).split("\n")
    # Python 3.11 reports an error in adjacent strings at the token that follows the last one.
    first = max(0, frame["line"] - 1 - (_NEARBY_LINES if "f-string" in fault.message else 0))
    before = "\n".join(lines[first : frame["line"]]) or frame["code"]
    text = "\n".join([before, *lines[frame["line"] :][:_NEARBY_LINES]])[:_NEARBY_CHARACTERS]
    return any(
        _needs_new_rules(text, start.end(), start[1])
        for start in _F_STRING_START.finditer(text, 0, len(before))
    )


def _needs_new_rules(text: str, position: int, quote: str) -> bool:
    """Return True if the f-string that starts at `position` is valid only since Python 3.12."""
    is_new = False
    while position < len(text) and not text.startswith(quote, position):
        if text[position] == "\n" and len(quote) == 1:
            return False
        if text.startswith(("{{", "\\"), position):
            position += 2
        elif text[position] == "{":
            field = _field(text, position)
            if not field:
                return False
            is_new |= quote in field or "\\" in field or ("\n" in field and len(quote) == 1)
            position += len(field)
        else:
            position += 1
    return is_new and position < len(text)


def _field(text: str, start: int) -> str:
    """Return the f-string `{…}` field that begins at `start`, or "" if it is malformed."""
    depth = 0
    for token in _FIELD_TOKEN.finditer(text, start):
        if token[0] in ("'", '"'):
            break
        depth += (token[0] in ("{", "[", "(")) - (token[0] in ("}", "]", ")"))
        if depth == 0:
            return text[start : token.end()] if token[0] == "}" else ""
    return ""
