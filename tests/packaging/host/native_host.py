"""Builds and runs the native sandbox runtime on the current machine.

The system's C compiler is preferred, because its sanitizers detect out-of-bounds accesses. The
fallback is the compiler that builds the volunteer app.
"""

from __future__ import annotations

import hashlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import wasmtime

from pymw_bridge.interpreter.images import Image
from tests.isolation import FULL_PATH
from tournament.processes.boinc_client import copy_machine_code

from .wasm_component import compiler

ROOT = Path(__file__).resolve().parents[3]
SOURCES = ROOT / "packaging" / "worker" / "host"
LIBRARY = next(Path(wasmtime.__file__).parent.glob("*/*wasmtime.*"))
BUILT = ROOT / "var" / "test-host"
_FLAGS = ("-std=c11", "-O1", "-Wall", "-Wextra", "-Werror", f"-I{SOURCES}")
_USE_ZIG = shutil.which("cc", path=FULL_PATH) is None
SANITIZERS = ("-O0",)
if not _USE_ZIG:
    SANITIZERS += ("-fsanitize=address,undefined", "-fno-sanitize-recover=all")
_LIBRARIES = ("-lpthread", "-ldl", "-lm")
EXIT_STATUS_NAMES = ("done", "refused", "later", "failed")


def c_compiler() -> list[str]:
    """Return the C compiler command for the current machine."""
    return compiler() if _USE_ZIG else ["env", f"PATH={FULL_PATH}", "cc"]


def host(*flags: str) -> Path:
    """Compile the native runtime with the extra `flags`, and return the executable's path."""
    size = f"-DLIBRARY_SIZE={LIBRARY.stat().st_size}"
    return compiled("host", sorted(SOURCES.glob("*.c")), size, *flags)


def compiled(name: str, sources: list[Path], *flags: str) -> Path:
    """Compile C sources and return the executable's path, cached until sources or flags change."""
    command = [*c_compiler(), *_FLAGS, *flags, *map(str, sources)]
    texts = [path.read_bytes() for path in (*sources, *sorted(SOURCES.glob("*.h")))]
    key = hashlib.sha256(b"\0".join([" ".join(command).encode(), *texts])).hexdigest()[:16]
    program = BUILT / f"{name}-{key}"
    if not program.exists():
        BUILT.mkdir(parents=True, exist_ok=True)
        part = BUILT / f"{program.name}.{os.getpid()}"
        subprocess.run([*command, "-o", part, *_LIBRARIES], check=True)
        part.replace(program)
    return program


class Host:
    """Runs the BOINC task in the folder `slot` with the native (C) sandbox runtime.

    It has the same interface as `Host` in `tests/pacman_engine/in_image/sandbox_runtime.py`.
    """

    def __init__(self, slot: Path, image: Image) -> None:
        self._slot = slot
        self._image = image
        # Stays empty, because progress is reported only to a BOINC client.
        self.shares: list[float] = []
        self.checkpoint = ""

    def run(self) -> tuple[str, bytes]:
        """Run the task, and return its exit status (such as "done") and its output or error
        message.
        """
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            slot = shutil.copytree(self._slot, folder / "slot")
            code = copy_machine_code(self._image, folder / "code")
            command = [host(), "--library", LIBRARY, "--code", code, "run", self._image.path]
            done = subprocess.run(command, cwd=slot, stderr=subprocess.PIPE)
            if done.returncode != 0:
                return EXIT_STATUS_NAMES[done.returncode], done.stderr.splitlines()[0]
            checkpoint = slot / "checkpoint.json"
            self.checkpoint = checkpoint.read_text() if checkpoint.exists() else ""
            return "done", (slot / "result").read_bytes()
