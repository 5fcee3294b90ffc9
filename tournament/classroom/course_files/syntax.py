"""Parsing a course file's TOML at a bounded cost, and explaining a mistake by its line."""

from __future__ import annotations

import re
import tomllib
from typing import Any

from tournament.classroom.marks.document import DocumentError

_MAX_KEY_PARTS = 10
"""The parser's time and memory grow with the square of the parts of a dotted key."""
_MAX_SHOWN = 100
_TEXT = re.compile(
    r'"""(?:\\.|[^\\])*?(?:"{3,5}|\\?\Z)|\'\'\'.*?(?:\'{3,5}|\Z)'
    r'|"(?:\\[^\n]|[^"\\\n])*+"?|\'[^\'\n]*+\'?|#[^\n]*+',
    re.DOTALL,
)
_KEY_OR_VALUE = re.compile(r"[^=,\[\]{}\n]++")
_POSITION = re.compile(r"\(at line (\d+), column \d+\)$")

WINDOWS_PATH = "Write a path with forward slashes, or put it in single quotation marks."
_CAUSES = (
    (r"[“”„«»\u2018\u2019]", 'Use straight quotation marks, as in "text".'),
    (r"^[ %.o1-4]*%[ %.o1-4]*$", "Put a layout's text between two lines with ''' each."),
    (r"\d ?%", "Leave out the percent sign."),
    (r"= *-?\d+,\d+ *$", "Use a decimal point, as in 0.5. Put a list in square brackets."),
    (r"= *(True|False|TRUE|FALSE|(?i:yes|no|on|off)) *($|[,}])", "Write true or false."),
    (r"^ *[\w-]+ *:", "Write = between a key and its value."),
    (r"^ *--", "Write an option without dashes, as in length = 600."),
    (r"= *\[? *(?!true\b|false\b)[^\W\d]", "Put text in quotation marks."),
    (r"^[^\[]*=[^\[{]*,", 'Put a list in square brackets, as in ["a", "b"].'),
)  # fmt: skip
"""Patterns for a line without its strings and comments. The first match gives the cause."""


def parse_toml(text: str) -> dict[str, Any]:
    """Parse a course file's TOML. Raises DocumentError if it is invalid."""
    text = text.replace("\N{NO-BREAK SPACE}", " ")  # Text from a web page has them, unseen.
    code = _TEXT.sub(lambda found: '""' + "\n" * found[0].count("\n"), text).split("\n")
    for number, line in enumerate(code, 1):
        if any(one.count(".") >= _MAX_KEY_PARTS for one in _KEY_OR_VALUE.findall(line)):
            raise _at_line(text, number, _cause(line) or "A key has too many dots.")
    try:
        document = tomllib.loads(text)
        str(document)  # fails for a number with too many digits
    except tomllib.TOMLDecodeError as error:
        raise _explained(text, code, str(error)) from error
    except (RecursionError, ValueError) as error:
        raise DocumentError("A value is too long or nested too deeply.") from error
    return document


def _explained(text: str, code: list[str], message: str) -> DocumentError:
    """Explain a TOML error."""
    position, lines = _POSITION.search(message), text.rstrip().split("\n")
    number = min(int(position[1]), len(lines)) if position else len(lines)
    quoted = re.search(r'"[^"]*\\', lines[number - 1][:1000])
    if message.startswith(("Cannot overwrite", "Cannot declare", "Duplicate")):
        cause = "This key or heading is given twice."
    elif quoted and ("hex" in message or "\\" in message):
        cause = WINDOWS_PATH
    else:
        cause = _cause(code[number - 1])
    unclosed = "" if position else ", here or in an earlier line"
    return _at_line(text, number, cause or f"Check the value, brackets and quotes{unclosed}.")


def _cause(code: str) -> str:
    line = code[:1000].rstrip().removesuffix('""') if "=" in code else code[:1000].rstrip()
    return next((cause for pattern, cause in _CAUSES if re.search(pattern, line)), "")


def _at_line(text: str, number: int, cause: str) -> DocumentError:
    line = text.split("\n")[number - 1].strip()
    shown = line if len(line) <= _MAX_SHOWN else f"{line[:_MAX_SHOWN]}…"
    return DocumentError(f"Line {number} is not valid TOML: `{shown}`. {cause}")
