"""What a build downloads: tools and sources in pinned versions, by their hashes."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from pymw_bridge.interpreter.packages.steps import making, run

HERE = Path(__file__).parent
# The waits between the retries double, to half a minute: a short break of the network ends nothing.
_PATIENT = ["--retries", "8"]
_PIP = [sys.executable, "-m", "pip", "--disable-pip-version-check", "--no-input", "-q", *_PATIENT]
_ONLY_OURS = {"PIP_CONSTRAINT": "", "PIP_REQUIRE_VIRTUALENV": "0"}


class Tools:
    """The tools of `tools.txt` in a folder of their own, installed if they are not there."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        with making(folder) as new:
            if new is not None:
                options = ["--no-deps", "--only-binary", ":all:", "--require-hashes"]
                run(
                    [*_PIP, "install", *options, "--target", new, "-r", HERE / "tools.txt"],
                    _ONLY_OURS,
                    "The build tools for numpy could not be installed from PyPI",
                )

    @property
    def zig(self) -> Path:
        """The program that is clang, its linker and its archiver."""
        return self.folder / "ziglang" / "zig"

    @property
    def ninja(self) -> Path:
        """The program that runs the compilers."""
        return self.folder / "bin" / "ninja"

    @property
    def environment(self) -> dict[str, str]:
        """With it Python finds the tools, and the compiler keeps what it remembers here."""
        cache = str(self.folder.with_name("cache"))
        return {
            "PATH": os.pathsep.join([str(self.folder / "bin"), os.environ.get("PATH", os.defpath)]),
            "PYTHONPATH": str(self.folder),
            "PYTHONDONTWRITEBYTECODE": "1",
            "ZIG_GLOBAL_CACHE_DIR": cache,
            "ZIG_LOCAL_CACHE_DIR": cache,
        }


def download_source(requirements: Path, folder: Path) -> None:
    """The source of one package as it lies on PyPI, into ``folder``.

    pip asks a source for its metadata by its build backend, which would configure it for this very
    machine: `backend/` stands in for it.
    """
    options = ["--no-deps", "--no-binary", ":all:", "--no-build-isolation", "--require-hashes"]
    run(
        [*_PIP, "download", *options, "-d", folder, "-r", requirements],
        {**_ONLY_OURS, "PYTHONPATH": str(HERE / "backend")},
        f"The {requirements.stem} source code could not be downloaded from PyPI",
    )
