"""Derives a key from a task's code, input and data files, so a later run finds its saved result."""

from __future__ import annotations

import hashlib
import importlib.util
import inspect
import os
import sys
import threading
from collections import Counter
from typing import Any

from pymw_bridge.call import Call
from pymw_bridge.codec import dump_value
from pymw_bridge.errors import CodecError

__all__ = ["ContentKeys"]

_CHUNK_SIZE = 1 << 20


class ContentKeys:
    """Generates the keys under which the results of calls without a key are saved.

    A key consists of a content hash and a counter. The nth submission of the same content gets the
    same key in every run of the program, but a different key from the other submissions. A program
    that submits the same random experiment fifty times therefore gets fifty results.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._seen: Counter[str] = Counter()
        self._hashes: dict[tuple[str, int, int, int], str] = {}

    def key(self, call: Call) -> str:
        """Return a new key for the call's result. Raise OSError if a file is unreadable."""
        parts = [self._code(call), _input_hash(call)]
        parts += [f"{name}={self._file_hash(path)}" for path, name in call.files]
        content = hashlib.sha256("\n".join(parts).encode()).hexdigest()
        with self._lock:
            self._seen[content] += 1
            return f"{content}-{self._seen[content]}"

    def _code(self, call: Call) -> str:
        kind, target = call.content
        if kind == "ref":
            return f"ref {target} {self._module_hash(target.partition(':')[0])}"
        if kind == "script":
            return f"script {self._file_hash(target) if os.path.isfile(target) else target}"
        if kind == "source":
            # `target` already contains the hash of the source. The file is hashed too, because
            # volunteers also receive the parts of the module that the function uses.
            return f"source {target} {self._defining_file_hash(call.executable)}"
        return f"pickle {hashlib.sha256(call.body).hexdigest()}"

    def _defining_file_hash(self, executable: object) -> str:
        """Return the hash of the file that defines a function or class, or "" if there is none."""
        inner: Any = inspect.unwrap(executable) if callable(executable) else None
        code = getattr(executable, "__code__", None) or getattr(inner, "__code__", None)
        main = getattr(sys.modules["__main__"], "__file__", None)
        path = os.path.abspath(code.co_filename if code is not None else main or "")
        return self._file_hash(path) if os.path.isfile(path) else ""

    def _module_hash(self, name: str) -> str:
        """Return the hash of a module's file, or "" if no such file can be found."""
        spec = getattr(sys.modules.get(name), "__spec__", None)
        if spec is None:
            try:
                spec = importlib.util.find_spec(name)
            except ImportError, ValueError:
                return ""  # The worker will report the import error.
        origin = getattr(spec, "origin", None)
        return self._file_hash(origin) if origin and os.path.isfile(origin) else ""

    def _file_hash(self, path: str) -> str:
        stat = os.stat(path)
        cache_key = (path, stat.st_ino, stat.st_mtime_ns, stat.st_size)
        if cache_key not in self._hashes:
            digest = hashlib.sha256()
            with open(path, "rb") as file:
                while chunk := file.read(_CHUNK_SIZE):
                    digest.update(chunk)
            self._hashes[cache_key] = digest.hexdigest()
        return self._hashes[cache_key]


def _input_hash(call: Call) -> str:
    """Hash a call's arguments, preferably as JSON because equal values can pickle differently."""
    try:
        data = dump_value((call.args, call.kwargs)).encode("ascii")
    except CodecError:
        data = call.body
    return hashlib.sha256(data).hexdigest()
