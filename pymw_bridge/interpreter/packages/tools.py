"""Downloads build tools and source archives from PyPI, pinned by version and hash."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from pymw_bridge.interpreter.packages.build_helpers import atomic_folder, run

HERE = Path(__file__).parent
# pip doubles the delay between retries, up to half a minute, so a short network outage does not
# fail the build.
_RETRIES = ["--retries", "8"]
_PIP = [sys.executable, "-m", "pip", "--disable-pip-version-check", "--no-input", "-q", *_RETRIES]
_PIP_OVERRIDES = {"PIP_CONSTRAINT": "", "PIP_REQUIRE_VIRTUALENV": "0"}


class Tools:
    """The build tools listed in `tools.txt`. The constructor installs them in `folder`
    if needed.
    """

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        with atomic_folder(folder) as new:
            if new is not None:
                options = ["--no-deps", "--only-binary", ":all:", "--require-hashes"]
                run(
                    [*_PIP, "install", *options, "--target", new, "-r", HERE / "tools.txt"],
                    _PIP_OVERRIDES,
                    "The build tools for numpy could not be installed from PyPI",
                )

    @property
    def zig(self) -> Path:
        """The path of the `zig` executable, which provides clang, the linker and the archiver."""
        return self.folder / "ziglang" / "zig"

    @property
    def ninja(self) -> Path:
        """The path of the `ninja` executable."""
        return self.folder / "bin" / "ninja"

    @property
    def environment(self) -> dict[str, str]:
        """Environment variables for running the build tools.

        They add the tools to `PATH` and `PYTHONPATH`, and put zig's cache next to the tools'
        folder.
        """
        cache = str(self.folder.with_name("cache"))
        return {
            "PATH": os.pathsep.join([str(self.folder / "bin"), os.environ.get("PATH", os.defpath)]),
            "PYTHONPATH": str(self.folder),
            "PYTHONDONTWRITEBYTECODE": "1",
            "ZIG_GLOBAL_CACHE_DIR": cache,
            "ZIG_LOCAL_CACHE_DIR": cache,
        }


def download_source(requirements: Path, folder: Path) -> None:
    """Download the source archive of the package pinned in `requirements` into `folder`.

    pip gets a source archive's metadata from its build backend, which would configure the package
    for the host machine. The stub in `backend/` replaces that backend.
    """
    options = ["--no-deps", "--no-binary", ":all:", "--no-build-isolation", "--require-hashes"]
    run(
        [*_PIP, "download", *options, "-d", folder, "-r", requirements],
        {**_PIP_OVERRIDES, "PYTHONPATH": str(HERE / "backend")},
        f"The {requirements.stem} source code could not be downloaded from PyPI",
    )
