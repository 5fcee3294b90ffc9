"""Detection of Python 2 code, and hints that give its Python 3 form.

A file is reported as Python 2 only if it has syntax that Python 2 accepts and Python 3 rejects. If
the file compiles, the hint is about the single name or call that failed.
"""

from __future__ import annotations

import keyword
import re
from collections.abc import Mapping

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.upload.import_graph import imported_files, is_framework_file
from pacman_engine.teams.upload.strip_literals import source_text, without_literals

_ADVICE = (
    "To convert the whole file, run `2to3 -w myTeam.py` (2to3 comes with Python 3.12 and older). "
    "Then check every division, because / now always gives a float."
)
_KEYWORD = rf"(?:{'|'.join(keyword.kwlist)})\b"
# `except X, e:` is omitted because Python 3.14 compiles it, with a different meaning.
_STATEMENT = re.compile(
    r"^[ \t]*+(?:exec[ \t]++[\"']|raise[ \t]++\w++[ \t]*+,"
    # Two names in a row are a sentence, such as "print the result".
    rf"|print[ \t]++(?!{_KEYWORD}|\w++[ \t]++(?!{_KEYWORD})\w)[\"'\w])",
    re.MULTILINE,
)
_EXCEPT = r"^except\s+(?:[\w.]+|\([^()]*\))\s*,\s*[a-z_]\w*\s*:"
_EXCEPT_FORM = "write `except X as e` instead of `except X, e`"
_MESSAGES = {
    "call to 'print'": "write `print(x)` instead of `print x`",
    "call to 'exec'": 'write `exec("code")` instead of `exec "code"`',
}
# Pairs of a pattern, matched against a line without strings and comments, and the Python 3 form.
_SYNTAX = (
    (_EXCEPT, _EXCEPT_FORM),
    (r'\braise\s+(?:[\w.]+|"")\s*,', "write `raise X(text)` instead of `raise X, text`"),
    (
        r"(?:[=+%(,\[]|\breturn|\bprint)\s*`[\w.]+(?:[(\[][^`]*)?`",
        "write repr(x) instead of putting x in backticks",
    ),
    (r'[\w)\]"]\s*<>\s*[\w(\["-]', "write != instead of <>"),
    (r"(?<![\w.])(?:\d+|0x[\da-fA-F]+)L\b", "write 10 instead of 10L"),
    (r'\b[uU][rR]"', "write r'text' instead of ur'text'"),
    (
        r"\blambda\s*\(\w+\s*,|\bdef\s+\w+\s*\((?:[\w\s,]*,)?\s*\(\w+\s*,",
        "a tuple such as (x, y) cannot be a parameter, so unpack it inside the function",
    ),
)
_MODULES = {
    "Queue": "queue",
    "cPickle": "pickle",
    "StringIO": "io",
    "cStringIO": "io",
    "ConfigParser": "configparser",
    "urlparse": "urllib.parse",
    "__builtin__": "builtins",
    "copy_reg": "copyreg",
    "thread": "_thread",
    "sets": "the built-in set",
    "md5": "hashlib",
    "sha": "hashlib",
}
_NAMES = {
    "xrange": "range",
    "raw_input": "input",
    "unicode": "str",
    "basestring": "str",
    "unichr": "chr",
    "execfile": "exec(open(name).read())",
}
# These are also common variable names, so they count only where they are called.
_FUNCTIONS = {
    "long": "int",
    "reduce": "functools.reduce",
    "file": "open",
    "cmp": "(a > b) - (a < b)",
}
_METHODS = {
    "has_key": "`key in dictionary`",
    "iteritems": "items()",
    "iterkeys": "keys()",
    "itervalues": "values()",
}
_IN_MODULES = {
    "itertools.izip": "zip",
    "itertools.imap": "map",
    "itertools.ifilter": "filter",
    "sys.maxint": "sys.maxsize",
    "string.letters": "string.ascii_letters",
}
_NO_NAME = re.compile(r"^NameError: name '(\w+)' is not defined")
_NO_ATTRIBUTE = re.compile(r"(?:module '(\w+)' )?has no attribute '(\w+)'")
_NO_IMPORT = re.compile(r"cannot import name '(\w+)' from '(\w+)'")
_RUNTIME_ERRORS = (
    (
        r"'(dict_keys|dict_values|dict_items|map|filter|zip)' object is not subscriptable"
        r"|object of type '(map|filter|zip)' has no len"
        r"|'(dict_keys|dict_values|dict_items|range)' object (has no attribute '(sort|append)'"
        r"|does not support item assignment)",
        "keys(), values(), items(), map, filter, zip and range do not return lists. Wrap the "
        "result in list(...)",
    ),
    (r"for >>: 'builtin_function_or_method'", "write `print(x, file=f)` instead of `print >>f, x`"),
    (
        r"sort\(\) takes no positional|sorted expected 1 argument"
        r"|'cmp' is an invalid keyword|unexpected keyword argument 'cmp'",
        "sort and sorted take their options by name. Write key=function, or "
        "key=functools.cmp_to_key(compare) if your function compares two items",
    ),
    (
        r"exceptions must derive from BaseException",
        "you can raise only exceptions. Write `raise Exception(text)`",
    ),
)


def python2_lines(files: Mapping[str, bytes], main: str) -> list[tuple[str, int]]:
    """Return `(file, line)` for the first Python 2 statement in each of the team's files.

    Only the file `main` and the files that it imports are reported. Imported copies of a Pacman
    framework's files are skipped.
    """
    found = {
        name: line
        for name, data in sorted(files.items())
        if name.endswith(".py") and (line := _first_statement(source_text(data)))
    }
    used = imported_files(files, main) if found.keys() - {main} else [main]
    return [
        (name, line)
        for name, line in found.items()
        if name == main or (name in used and not is_framework_file(name, files))
    ]


def _first_statement(text: str) -> int:
    code = without_literals(text) if _STATEMENT.search(text) else ""
    found = _STATEMENT.search(code)
    return code.count("\n", 0, found.start()) + 1 if found else 0


def python2_hint(fault: TeamFault) -> Hint | None:
    code = without_literals(fault.traceback[-1]["code"]) if fault.traceback else ""
    if fault.is_syntax_error:
        form = _in_python_3(_syntax(fault.message, code))
        text = f"This is Python 2 code, but agents run on Python 3. {form} {_ADVICE}"
        return Hint(HintCode.PYTHON_2_SYNTAX, text) if form else None
    form = _in_python_3(_name(fault.message, code) or _runtime_advice(fault.message))
    return Hint(HintCode.CHANGED_IN_PYTHON_3, form) if form else None


def renamed_module_advice(module: str) -> str:
    """Return advice that gives the Python 3 name of a renamed module, or an empty string."""
    new = _MODULES.get(module)
    return _in_python_3(f"use {new} instead of the {module} module") if new else ""


def _in_python_3(form: str) -> str:
    return f"In Python 3, {form}." if form else ""


def _syntax(message: str, code: str) -> str:
    for text, form in _MESSAGES.items():
        if text in message:
            return form
    # A more specific message, such as an unmatched bracket, points to a different cause.
    if not re.search(r"SyntaxError: invalid (?!char|non-)|parenthesized|prefixes", message):
        return ""
    return next((form for pattern, form in _SYNTAX if re.search(pattern, code)), "")


def _name(message: str, code: str) -> str:
    name, new = "", None
    if found := _NO_NAME.search(message):
        name = found[1]
        if re.search(_EXCEPT, code) and re.search(rf",\s*{name}\s*:", code):
            return _EXCEPT_FORM
        new = _NAMES.get(name) or (_FUNCTIONS.get(name) if f"{name}(" in code else None)
    elif found := _NO_ATTRIBUTE.search(message):
        name = found[2]
        new = _METHODS.get(name) or _IN_MODULES.get(f"{found[1]}.{name}")
    elif found := _NO_IMPORT.search(message):
        name = found[1]
        new = _IN_MODULES.get(f"{found[2]}.{name}")
    return f"use {new} instead of {name}" if new else ""


def _runtime_advice(message: str) -> str:
    return next((form for pattern, form in _RUNTIME_ERRORS if re.search(pattern, message)), "")
