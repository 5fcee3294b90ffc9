"""Downloads of the compiler and wasmtime library for the volunteer app, pinned by SHA-256.

They come from the Python package index and are stored in a per-user cache that all checkouts share.
"""

from __future__ import annotations

import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

from platformdirs import user_cache_path

from pymw_bridge.interpreter.wasmtime_versions import RELEASE as WASMTIME

CACHE = user_cache_path("pacman-tournament") / "worker"
ZIG = "0.17.1"
ZIG_WHEELS = (
    "ea6cc5d87b033cf0aedfbc8f9549a908cae6c50ac31f1698188fa48a74524b54",  # Linux, x86_64
    "b7c5f02fccd40f89b999ee16a1f5ddced56e6182370f8affe494bcf8a28cf07e",  # Linux, aarch64
)


class CannotGet(Exception):
    """Raised if a pinned release cannot be downloaded or unpacked. The message explains why."""


def compiler() -> Path:
    """Return the path of the Zig compiler, which cross-compiles C. Download it if necessary."""
    folder = CACHE / f"zig-{ZIG}"
    if not folder.exists():
        print(f"Downloading the compiler (zig {ZIG})", flush=True)
        with _staging_folder() as work:
            _pip(
                "install", "--target", f"{work}/whole", release=f"ziglang=={ZIG}", sha256=ZIG_WHEELS
            )
            _move_into_cache(Path(work, "whole"), folder)
    return folder / "ziglang" / "zig"


def library(tag: str, sha256: str) -> Path:
    """Return the path of the wasmtime library for a wheel platform tag. Download it if
    necessary.
    """
    folder = CACHE / f"wasmtime-{WASMTIME}-{sha256[:16]}"
    if not folder.exists():
        print(f"Downloading wasmtime {WASMTIME} for {tag}", flush=True)
        with _staging_folder() as work:
            where = ("--only-binary", ":all:", "--platform", tag, "--dest", work)
            _pip("download", *where, release=f"wasmtime=={WASMTIME}", sha256=(sha256,))
            with zipfile.ZipFile(next(Path(work).glob("*.whl"))) as wheel:
                names = [name for name in wheel.namelist() if "wasmtime." in name.split("/")[-1]]
                names = [name for name in names if name.endswith((".so", ".dylib", ".dll"))]
                if len(names) != 1:
                    raise CannotGet(
                        f"Expected exactly one library in the wasmtime wheel for {tag}."
                    )
                destination = Path(work, "whole", names[0].split("/")[-1])
                destination.parent.mkdir()
                destination.write_bytes(wheel.read(names[0]))
            _move_into_cache(destination.parent, folder)
    return next(folder.iterdir())


def _pip(command: str, *options: str, release: str, sha256: tuple[str, ...]) -> None:
    with tempfile.NamedTemporaryFile("w", suffix=".txt") as wanted:
        wanted.write(" ".join([release, *(f"--hash=sha256:{one}" for one in sha256)]))
        wanted.flush()
        done = subprocess.run(
            [
                *(sys.executable, "-m", "pip", command, "--quiet", "--disable-pip-version-check"),
                *("--no-deps", "--require-hashes", *options, "-r", wanted.name),
            ],
            stderr=subprocess.PIPE,
            text=True,
            check=False,
        )
    if done.returncode != 0:
        errors = [line for line in done.stderr.splitlines() if line.strip()] or [""]
        why = errors[-1].removeprefix("ERROR: ")
        raise CannotGet(f"pip could not download {release} from the package index: {why}")


def _staging_folder() -> tempfile.TemporaryDirectory[str]:
    CACHE.mkdir(mode=0o700, parents=True, exist_ok=True)
    return tempfile.TemporaryDirectory(prefix="unfinished-", dir=CACHE)


def _move_into_cache(staged: Path, destination: Path) -> None:
    try:
        staged.rename(destination)
    except OSError:
        if not destination.exists():  # otherwise a concurrent build finished first
            raise
