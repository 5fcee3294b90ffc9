"""The shared library that takes control before the interpreter starts (see `startup.wat`)."""

from __future__ import annotations

from pathlib import Path

FILE_NAME = "startup.abi3.so"
"""componentize-py links every file with this suffix that it finds on the module search path."""
_SOURCE_OFFSET = 160


def build_library(source: bytes) -> bytes:
    """Return a library that runs the Python code `source` before any file is imported."""
    from wasmtime import wat2wasm

    text = Path(__file__).with_suffix(".wat").read_text("utf-8")
    text = text.replace("DATA_SIZE", str(_SOURCE_OFFSET + len(source) + 1))
    return bytes(wat2wasm(text.replace("SOURCE_CODE", "".join(f"\\{b:02x}" for b in source))))
