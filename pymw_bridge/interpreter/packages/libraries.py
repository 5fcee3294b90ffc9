"""Extracts the WebAssembly builds of libpython and the C libraries that packages link against.

The libraries are stored as zstd frames in the binary of componentize-py, the tool that builds the
sandbox's Python. The sandbox uses exactly these libraries at run time. If a package needs a symbol
that the sandbox lacks, the package therefore fails when it is linked instead of when it runs.
"""

from __future__ import annotations

import importlib.util
import io
import json
import tarfile
from collections.abc import Iterator
from compression import zstd
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.binary.encoding import Kind
from pymw_bridge.interpreter.binary.module import Module
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.recipe import BUILDER, BUILDER_VERSION

MARKER_EXPORTS = {
    "libc.so": "strtold",
    "libpython3.14.so": "PyLong_FromLong",
    "libc++.so": "_ZNSt3__220__throw_system_errorEiPKc",
    "libc++abi.so": "_ZSt9terminatev",
    "libwasi-emulated-mman.so": "mmap",
    "libwasi-emulated-getpid.so": "getpid",
    "libwasi-emulated-process-clocks.so": "clock",
    "libwasi-emulated-signal.so": "signal",
}
"""Maps each library's file name to a function that only that library exports."""
_SETTINGS = "_sysconfig_vars__wasi_wasm32-wasi.json"
_ZSTD_MAGIC = b"\x28\xb5\x2f\xfd"
_WASM = b"\0asm"
_MAX_EXPORTS = 4_000
"""Number of exported functions from which a module is skipped instead of taken for a library.

Only the combined module that contains all the libraries has that many.
"""


def unpack(folder: Path) -> dict[str, Any]:
    """Extract the WebAssembly builds of libpython and the C libraries into `folder`.

    They are embedded in the binary of the build tool componentize-py. Return the `sysconfig`
    variables of that libpython.
    """
    missing, settings = dict(MARKER_EXPORTS), None
    for piece in _zstd_frames(_builder().read_bytes()):
        if piece.startswith(_WASM):
            exported = Module(piece).exports(Kind.FUNCTION)
            names = [name for name, function in missing.items() if function in exported]
            if names and len(exported) < _MAX_EXPORTS:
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


def _zstd_frames(program: bytes) -> Iterator[bytes]:
    """Yield the decompressed content of every zstd frame that is embedded in the binary."""
    view, at = memoryview(program), program.find(_ZSTD_MAGIC)
    while at >= 0:
        unpacker = zstd.ZstdDecompressor()
        try:
            piece = unpacker.decompress(view[at:])
        except zstd.ZstdError:  # The four bytes matched the magic number by chance.
            piece = b""
        if piece and unpacker.eof:
            yield piece
            at = len(program) - len(unpacker.unused_data) - 1
        at = program.find(_ZSTD_MAGIC, at + 1)


def _read_settings(piece: bytes) -> dict[str, Any] | None:
    with tarfile.open(fileobj=io.BytesIO(piece)) as archive:
        file = archive.extractfile(_SETTINGS)
        return None if file is None else json.load(file)
