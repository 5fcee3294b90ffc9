"""Makes text files behave as in the `wasm` sandbox, for teams that run on another backend.

Python's UTF-8 mode is not enough. It cannot be turned on in a running process, it does not guess
encodings as the sandbox's `open` does, and Windows would still write CRLF.
"""

from __future__ import annotations

import builtins
import io
import os
import stat
from abc import ABCMeta
from typing import Any, NamedTuple

from pymw_bridge.interpreter.guest.text_encoding import guess_encoding, is_guessed

_open, _Wrapper = io.open, io.TextIOWrapper


class TextFunctions(NamedTuple):
    """The functions through which `pathlib`, `gzip` and all other modules open text."""

    builtin_open: Any
    io_open: Any
    wrapper: Any

    def install(self) -> TextFunctions:
        """Replace `open` and `io.TextIOWrapper` in the whole process. Return the previous ones."""
        previous = TextFunctions(builtins.open, io.open, io.TextIOWrapper)
        builtins.open, io.open, io.TextIOWrapper = self  # type: ignore[misc]
        return previous


def _open_as_in_sandbox(
    file: Any,
    mode: str = "r",
    buffering: int = -1,
    encoding: str | None = None,
    errors: str | None = None,
    newline: str | None = None,
    closefd: bool = True,
    opener: Any = None,
) -> Any:
    if "b" in mode:
        return _open(file, mode, buffering, encoding, errors, newline, closefd, opener)
    newline = _newline(newline, is_readable="r" in mode or "+" in mode)
    text: Any = _open(file, mode, buffering, _encoding(encoding), errors, newline, closefd, opener)
    if is_guessed(mode, encoding, errors) and stat.S_ISREG(os.fstat(text.fileno()).st_mode):
        raw = text.buffer.raw
        position = raw.tell()  # not 0 for a descriptor that has been read from
        raw.seek(0)
        text.reconfigure(encoding=guess_encoding(raw.readall()))
        raw.seek(position)
    return text


def _encoding(given: str | None) -> str:
    return "utf-8" if given in (None, "locale") else str(given)


def _newline(given: str | None, *, is_readable: bool) -> str | None:
    """Return LF as the default for write-only files. Reading needs None, which translates CRLF."""
    return "\n" if given is None and not is_readable else given


class _WrapperType(ABCMeta):
    def __instancecheck__(cls, instance: object) -> bool:
        """Make `isinstance` also accept real `TextIOWrapper` objects, such as `sys.stdout`."""
        return type.__instancecheck__(_Wrapper if cls is _SandboxWrapper else cls, instance)


class _SandboxWrapper(io.TextIOWrapper, metaclass=_WrapperType):
    def __init__(
        self,
        buffer: Any,
        encoding: str | None = None,
        errors: str | None = None,
        newline: str | None = None,
        line_buffering: bool = False,
        write_through: bool = False,
    ) -> None:
        newline = _newline(newline, is_readable=buffer.readable())
        super().__init__(
            buffer, _encoding(encoding), errors, newline, line_buffering, write_through
        )


class _BuiltinOpen(staticmethod):  # type: ignore[type-arg]
    """Makes our `open` act like a built-in: it never becomes a method, and pickles by name."""

    def __reduce__(self) -> str:
        return "open"


_unbound_open = _BuiltinOpen(_open_as_in_sandbox)
_unbound_open.__module__ = "builtins"
AS_IN_SANDBOX = TextFunctions(_unbound_open, _unbound_open, _SandboxWrapper)
