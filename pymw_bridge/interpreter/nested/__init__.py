"""Lets a program that runs inside a guest start further guests, which the same host runs.

When a runtime image is built, the modules in this package replace the modules of the same name in
`pymw_bridge.interpreter`. Start with `wasm`.
"""

from __future__ import annotations

from pathlib import Path

REPLACEMENTS = {
    f"pymw_bridge.interpreter.{name}": Path(__file__).with_name(f"{name}.py")
    for name in ("guest_thread", "wasm")
}
"""Maps a module's name to the file that replaces that module inside a runtime image."""
