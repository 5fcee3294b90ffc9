"""Lets a test open and call sandboxed guests in the C runtime, as the referee inside an
image does.
"""

from __future__ import annotations

import importlib.util
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import patch

from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.nested import REPLACEMENTS
from tournament.processes.boinc_client import copy_machine_code

from .native_host import LIBRARY, SANITIZERS, SOURCES, compiled


class Refused(Exception):
    """The runtime rejected a host call. A real guest would be terminated for making that call."""


class NativeHostProxy:
    """A proxy that forwards each method call to the C runtime's host function of that name.

    It replaces `wit_world`, the module through which a guest calls the host functions in
    `program.c`.
    """

    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        self._to, self._from = process.stdin, process.stdout
        self._read_reply()

    def __getattr__(self, name: str) -> Any:
        return partial(self._call, name.replace("_", "-"))

    def _call(self, name: str, *arguments: int | str) -> str:
        self._to.write(f"{name}\n".encode())
        for value in arguments:
            if isinstance(value, str):
                data = value.encode()
                self._to.write(f"s {len(data)}\n".encode() + data)
            else:
                self._to.write(f"n {value}\n".encode())
        self._to.write(b"\n")
        self._to.flush()
        return self._read_reply()

    def _read_reply(self) -> str:
        word, size = self._from.readline().split()
        text = self._from.read(int(size)).decode()
        if word != b"ok":
            raise Refused(text)
        return text


@contextmanager
def start_native_host(image: Image, folder: Path) -> Iterator[NativeHostProxy]:
    """Start the native runtime with `image`, and yield a proxy for its host functions.

    The image's machine code is stored under `folder`.
    """
    sources = [path for path in sorted(SOURCES.glob("*.c")) if path.name != "main.c"]
    program = compiled("talk", [*sources, Path(__file__).with_name("talk.c")], *SANITIZERS)
    command = [program, LIBRARY, copy_machine_code(image, folder / "code"), image.path]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen(command, cwd=folder, **pipes) as process:
        yield NativeHostProxy(process)
        process.stdin.close()
        assert process.wait() == 0


def guest_class(wit_world: NativeHostProxy) -> Any:
    """Return the `Guest` class that code inside a runtime image uses to open further guests.

    The class calls the host functions of `wit_world`.
    """
    path = REPLACEMENTS["pymw_bridge.interpreter.wasm"]
    spec = importlib.util.spec_from_file_location("remote_wasm", path)
    module = importlib.util.module_from_spec(spec)
    with patch.dict(sys.modules, wit_world=wit_world):
        spec.loader.exec_module(module)
    return module.Guest
