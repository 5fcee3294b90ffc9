"""For a program that is itself in a guest: modules that stand there for those of the same names.

Its guests are run by the same host as the program.
"""

from __future__ import annotations

from pathlib import Path

STAND_INS = {
    f"pymw_bridge.interpreter.{name}": Path(__file__).with_name(f"{name}.py")
    for name in ("guest_thread", "wasm")
}
"""What is baked into an image under the name of another module."""
