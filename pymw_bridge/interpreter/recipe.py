"""The recipe for a runtime image: its source files, compiled packages and entry module."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from pymw_bridge.interpreter import constants

BUILDER = "componentize-py"
BUILDER_VERSION = "0.25.1"
_HERE = Path(__file__).parent
_GUEST = _HERE / "guest"
_BUILD_STEPS = (
    "build.py",
    "build_folder.py",
    "labels.py",
    "binary/*.py",
    "fastpaths/*.*",
    "reproducible/*.*",
)
_PREFIX = "pymw_bridge/interpreter"


@dataclass(frozen=True)
class Recipe:
    """The inputs for building a runtime image, the WebAssembly build of Python that a sandbox runs.

    `sources` maps paths relative to the import root to file contents. Files other than modules
    are added to the sandbox's in-memory file system. `packages` names the compiled packages to
    include (see `interpreter/packages`). `label` is text that is embedded in the image. Modules
    lose their docstrings and line numbers, unless their path starts with a prefix in `documented`.

    `entry` is the name of a module with three functions, where `machine` is the sandbox's emulated
    operating system:

    - `prepare(machine)` runs once during the build, before `machine` is installed.
    - `rehearse(machine)` runs once during the build, after `machine` is installed.
    - `answer(request: str) -> str` handles each request that is sent to the sandbox.
    """

    entry: str
    sources: Mapping[str, bytes] = field(repr=False)
    packages: str = ""
    label: str = ""
    documented: tuple[str, ...] = ()

    @cached_property
    def files(self) -> dict[str, bytes]:
        """All source files of the image, including the sandbox's own, keyed by relative path."""
        ours = {f"{_PREFIX}/guest/{path.name}": path.read_bytes() for path in _GUEST.glob("*.py")}
        constants_file = Path(constants.__file__)
        entry = f"from {self.entry} import answer, prepare, rehearse\n"
        data_files = sorted(name for name in self.sources if not name.endswith(".py"))
        return {
            # The real file imports modules that guests do not need.
            "pymw_bridge/__init__.py": b"",
            f"{_PREFIX}/__init__.py": b"",
            f"{_PREFIX}/{constants_file.name}": constants_file.read_bytes(),
            **ours,
            "guest_entry.py": f"{entry}DATA_FILES = {data_files!a}\n".encode(),
            **self.sources,
        }

    @property
    def world(self) -> bytes:
        """The content of `world.wit`, which declares a guest's imports and exports."""
        return (_GUEST / "world.wit").read_bytes()

    @cached_property
    def key(self) -> str:
        """The SHA-256 hex digest of all build inputs. A different key requires a new build."""
        about = f"{BUILDER} {BUILDER_VERSION}\n{self.packages}\n{self.label}\n{self.documented}\n"
        digest = hashlib.sha256(about.encode())
        steps = {
            f"build steps/{path.relative_to(_HERE).as_posix()}": path.read_bytes()
            for pattern in _BUILD_STEPS
            for path in _HERE.glob(pattern)
        }
        for name, data in sorted({**self.files, **steps, "world.wit": self.world}.items()):
            digest.update(f"{name}\0{len(data)}\0".encode() + data)
        return digest.hexdigest()
