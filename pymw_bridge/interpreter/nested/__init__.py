"""Lets a program inside a WebAssembly sandbox start further sandboxes.

The new sandboxes run next to the first one, in the same sandbox runtime. When the WebAssembly build
of Python (the runtime image) is made, the modules in this package replace the modules of the same
name in `pymw_bridge.interpreter`. Start with `wasm`.
"""

from __future__ import annotations

from pathlib import Path

REPLACEMENTS = {
    f"pymw_bridge.interpreter.{name}": Path(__file__).with_name(f"{name}.py")
    for name in ("guest_thread", "wasm")
}
"""Maps a module's name to the file that replaces that module inside a runtime image."""
