"""The C libraries and the interpreter that packages are linked with.

The builder of images holds them in its own program, as compressed pieces. They are the very ones
that a package meets in an image, so whatever it wants and they lack is an error of the linker.
"""

from __future__ import annotations

import importlib.util
import io
import json
import tarfile
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.recipe import BUILDER, BUILDER_VERSION

KNOWN_BY = {
    "libc.so": "strtold",
    "libpython3.14.so": "PyLong_FromLong",
    "libc++.so": "_ZNSt3__220__throw_system_errorEiPKc",
    "libc++abi.so": "_ZSt9terminatev",
    "libwasi-emulated-mman.so": "mmap",
    "libwasi-emulated-getpid.so": "getpid",
    "libwasi-emulated-process-clocks.so": "clock",
    "libwasi-emulated-signal.so": "signal",
}
"""Libraries by a function that no other exports."""
_SETTINGS = "_sysconfig_vars__wasi_wasm32-wasi.json"
_FRAME = b"\x28\xb5\x2f\xfd"
_WASM, _EXPORTS = b"\0asm", 7
_MOST_EXPORTS = 4_000
"""More has only the program that holds them all."""


def unpack(folder: Path) -> dict[str, Any]:
    """Put the libraries into ``folder``; returns what the interpreter was configured with."""
    missing, settings = dict(KNOWN_BY), None
    for piece in _pieces(_builder().read_bytes()):
        if piece.startswith(_WASM):
            exported = _exports(piece)
            names = [name for name, function in missing.items() if function in exported]
            if names and len(exported) < _MOST_EXPORTS:
                (folder / names[0]).write_bytes(piece)
                del missing[names[0]]
        elif settings is None and _SETTINGS.encode() in piece:
            settings = _read_settings(piece)
    if missing or settings is None:
        raise ImageError(
            f"This build of {BUILDER} {BUILDER_VERSION} is not supported: it lacks {[*missing]}."
        )
    return settings


def _builder() -> Path:
    spec = importlib.util.find_spec(BUILDER.replace("-", "_"))
    folders = spec.submodule_search_locations if spec else None
    found = [path for folder in folders or () for path in Path(folder).glob("*.so")]
    if not found:
        raise ImageError(f"Building a runtime image requires {BUILDER} {BUILDER_VERSION}.")
    return found[0]


def _pieces(program: bytes) -> Iterator[bytes]:
    """All that was compressed into a program."""
    zstandard: Any = import_module("zstandard")  # one of the tools
    view, at = memoryview(program), program.find(_FRAME)
    while at >= 0:
        unpacker = zstandard.ZstdDecompressor().decompressobj()
        try:
            piece = unpacker.decompress(view[at:])
        except zstandard.ZstdError:  # four bytes that only look like a beginning
            piece = b""
        if piece and unpacker.eof:
            yield piece
            at = len(program) - len(unpacker.unused_data) - 1
        at = program.find(_FRAME, at + 1)


def _read_settings(piece: bytes) -> dict[str, Any] | None:
    with tarfile.open(fileobj=io.BytesIO(piece)) as archive:
        file = archive.extractfile(_SETTINGS)
        return None if file is None else json.load(file)


def _exports(module: bytes) -> set[str]:
    """The names that a WebAssembly module exports."""
    at, names = 8, set()
    while at < len(module):
        section = module[at]
        size, at = _number(module, at + 1)
        if section == _EXPORTS:
            count, place = _number(module, at)
            for _ in range(count):
                length, place = _number(module, place)
                names.add(module[place : place + length].decode())
                _, place = _number(module, place + length + 1)
        at += size
    return names


def _number(module: bytes, at: int) -> tuple[int, int]:
    """A number of WebAssembly's, seven bits a byte, and where it ends."""
    value = shift = 0
    while True:
        value |= (module[at] & 127) << shift
        shift += 7
        at += 1
        if module[at - 1] < 128:
            return value, at
