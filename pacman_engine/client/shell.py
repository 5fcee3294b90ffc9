"""Commands for messages, in a form that the user can paste into their shell.

Students often run the programs of a virtual environment that they have not activated, so a bare
`pacman-engine`, `python` or `pip` may not exist, or may belong to another installation.
"""

from __future__ import annotations

import os
import re
import shlex
import shutil
import sys
from contextlib import suppress
from enum import Enum, auto
from pathlib import Path

_SCRIPT = "pacman-engine"
_PLAIN_ON_WINDOWS = re.compile(r"[-\w+=:./\\]+")
_SPECIAL_IN_POWERSHELL = re.compile('[$`"\u201c-\u201e]')  # even between double quotes
_POWERSHELL_QUOTE = re.compile("['\u2018-\u201b]")


class Shell(Enum):
    POSIX = auto()
    CMD = auto()
    POWERSHELL = auto()


def current_shell() -> Shell:
    """Guess the user's shell. Git Bash sets `MSYSTEM`, and `cmd.exe` sets `PROMPT`."""
    if sys.platform != "win32" or "MSYSTEM" in os.environ:
        return Shell.POSIX
    return Shell.CMD if "PROMPT" in os.environ else Shell.POWERSHELL


def quote(word: str) -> str:
    """Quote a word. On Windows prefer double quotes, which work even in a misdetected shell."""
    shell = current_shell()
    if shell is Shell.POSIX:
        return shlex.quote(word)
    if _PLAIN_ON_WINDOWS.fullmatch(word):
        return word
    if shell is Shell.POWERSHELL and _SPECIAL_IN_POWERSHELL.search(word):
        return "'" + _POWERSHELL_QUOTE.sub(r"\g<0>\g<0>", word) + "'"
    # A program reads a backslash before a quote as an escape character.
    return '"' + re.sub(r'(\\+)(?="|$)', r"\1\1", word).replace('"', '""') + '"'


def command(*arguments: str) -> str:
    """Return the command that starts this program in the way in which the user started it."""
    called = Path(sys.argv[0] if sys.argv else "")
    if called.stem != _SCRIPT:
        return python_command("-m", "pacman_engine", *arguments)
    return " ".join([_program(called.parent, _SCRIPT), *map(quote, arguments)])


def python_command(*arguments: str) -> str:
    python = Path(sys.executable)
    program = _program(python.parent, "python", "python3", python.name.removesuffix(".exe"))
    return " ".join([program, *map(quote, arguments)])


def _program(folder: Path, *names: str) -> str:
    """Return the first of `names` that `PATH` finds in `folder`, or else the program's path."""
    for name in names:
        found = shutil.which(name)
        # On Windows, `which` also looks in the working directory, but PowerShell does not.
        if found and Path(found).parent == folder.absolute():
            return name
    paths = [os.path.abspath(folder / names[-1])]
    with suppress(ValueError):  # on another Windows drive
        relative = os.path.relpath(paths[0])
        paths.append(relative if os.sep in relative else os.path.join(os.curdir, relative))
    shell, path = current_shell(), min(paths, key=len)
    quoted = quote(Path(path).as_posix() if "MSYSTEM" in os.environ else path)
    return f"& {quoted}" if shell is Shell.POWERSHELL and quoted != path else quoted
