"""Helpers that run WebAssembly sandbox instances (guests) with a small virtual address space.

Volunteers' computers run guests this way when their BOINC client limits virtual memory. `python -m
tests.small_address_space IMAGE` compiles a runtime image for such guests, once for all tests.
"""

from __future__ import annotations

import fcntl
import subprocess
import sys
from pathlib import Path
from unittest.mock import patch

import wasmtime

from pacman_engine.runtime import find_image
from pymw_bridge.interpreter import wasm
from pymw_bridge.interpreter.constants import MEMORY
from pymw_bridge.interpreter.images import Image


class SmallAddressSpaceConfig(wasmtime.Config):
    """A wasmtime configuration that reserves little virtual memory.

    It mirrors `limit_reservations` in `packaging/worker/host/image.c`.
    """

    def __init__(self) -> None:
        super().__init__()
        self.memory_reservation, self.memory_reservation_for_growth = 0, MEMORY // 16
        self.memory_guard_size = 64 * 1024


def use_small_address_space() -> None:
    """Make all WebAssembly guests created afterwards in this process use a small address space."""
    default_path = wasm._code_path

    def code_path(image: Image) -> Path:
        path = default_path(image)
        return path.with_name(f"{path.stem}-few{path.suffix}")

    for name, new in {
        "wasmtime.Config": SmallAddressSpaceConfig,
        f"{wasm.__name__}._code_path": code_path,
    }.items():
        patch(name, new).start()


def compile_for_small_address_space(image: Image) -> Path:
    """Compile `image` for a small address space if necessary, and return the compiled file's path.

    The file is stored next to the compiled code for ordinary guests.
    """
    with image.path.with_name("few-addresses.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        # Use a subprocess, because the configuration applies to the whole process.
        command = [sys.executable, "-m", "tests.small_address_space", image.path]
        done = subprocess.run(command, check=True, capture_output=True, text=True)
    return Path(done.stdout.strip())


def main(file: str) -> None:
    """Compile the runtime image in `file` unless it is cached, and print the path of the compiled
    code.
    """
    image = find_image(file)
    use_small_address_space()
    wasm.prepare(image)
    print(wasm._code_path(image))


if __name__ == "__main__":
    main(sys.argv[1])
