"""Cross-compiles Python packages from PyPI for the sandbox's WebAssembly interpreter.

Start with `numpy`, which builds numpy; the other modules provide the toolchain. All source files in
this package are part of the build's cache key, so editing one causes a rebuild.
"""

from __future__ import annotations

import hashlib
from functools import cache
from pathlib import Path

from pymw_bridge.interpreter.recipe import BUILDER_VERSION

_HERE = Path(__file__).parent


@cache
def key() -> str:
    """Return the SHA-256 hex digest of this package's files and the image builder's version."""
    digest = hashlib.sha256(BUILDER_VERSION.encode())
    for path in sorted(
        path for path in _HERE.rglob("*") if path.suffix in (".py", ".txt", ".c", ".h")
    ):
        digest.update(f"{path.relative_to(_HERE).as_posix()}\0".encode() + path.read_bytes())
    return digest.hexdigest()
