"""The native host for this machine, built from its sources.

With the compiler of the system, whose sanitizers find what is out of bounds; where there is none,
with the one that volunteers' programs are made with.
"""

from __future__ import annotations

import hashlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import wasmtime

from pymw_bridge.interpreter import wasm
from pymw_bridge.interpreter.images import Image
from tests.isolation import FULL_PATH

from .component import compiler

ROOT = Path(__file__).resolve().parents[3]
SOURCES = ROOT / "packaging" / "worker" / "host"
LIBRARY = next(Path(wasmtime.__file__).parent.glob("*/*wasmtime.*"))
BUILT = ROOT / "var" / "test-host"
_FLAGS = ("-std=c11", "-O1", "-Wall", "-Wextra", "-Werror", f"-I{SOURCES}")
_OURS = shutil.which("cc", path=FULL_PATH) is None
SANITIZERS = ("-O0",)
if not _OURS:
    SANITIZERS += ("-fsanitize=address,undefined", "-fno-sanitize-recover=all")
_LIBRARIES = ("-lpthread", "-ldl", "-lm")
ENDINGS = ("done", "refused", "later", "failed")


def c_compiler() -> list[str]:
    """The command that compiles for this machine."""
    return compiler() if _OURS else ["env", f"PATH={FULL_PATH}", "cc"]


def host(*flags: str) -> Path:
    """The host, compiled with these flags too."""
    size = f"-DLIBRARY_SIZE={LIBRARY.stat().st_size}"
    return compiled("host", sorted(SOURCES.glob("*.c")), size, *flags)


def compiled(name: str, sources: list[Path], *flags: str) -> Path:
    """A program of C sources; compiled once until they or the flags change."""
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


def bring_code(image: Image, folder: Path) -> Path:
    """A folder with the machine code of an image, as if an earlier job had made it.

    It is the code that our own host uses: both make the same.
    """
    wasm.prepare(image)
    folder.mkdir(mode=0o700, exist_ok=True)
    made = wasm._code_path(image)
    code = folder / f"{image.sha256[:32]}.code"
    part = code.with_suffix(".part")
    shutil.copyfile(made, part)
    part.replace(code)  # a first job may have begun
    return folder


class Host:
    """Run a slot folder's task in an image; see `tests/pacman_engine/in_image/host.py`."""

    def __init__(self, slot: Path, image: Image) -> None:
        self._slot = slot
        self._image = image
        self.shares: list[float] = []  # told to a client only
        self.checkpoint = ""

    def run(self) -> tuple[str, bytes]:
        """The word that the program ends with, and what belongs to it."""
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            slot = shutil.copytree(self._slot, folder / "slot")
            code = bring_code(self._image, folder / "code")
            command = [host(), "--library", LIBRARY, "--code", code, "run", self._image.path]
            done = subprocess.run(command, cwd=slot, stderr=subprocess.PIPE)
            if done.returncode != 0:
                return ENDINGS[done.returncode], done.stderr.splitlines()[0]
            checkpoint = slot / "checkpoint.json"
            self.checkpoint = checkpoint.read_text() if checkpoint.exists() else ""
            return "done", (slot / "result").read_bytes()
