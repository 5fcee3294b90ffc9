"""Build the app that volunteers' BOINC clients run, for all platforms. Run this script on Linux.

The app is a small C program plus wasmtime's library. The build is reproducible: the same sources
and pinned downloads give the same bytes. `manage.py boinc_release` signs and publishes the output
folder.
"""

from __future__ import annotations

import argparse
import hashlib
import os
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path[:0] = [str(HERE), str(ROOT)]

from pinned import CACHE, CannotGet, compiler, library  # noqa: E402

from pymw_bridge.atomic_file import PUBLIC, write_atomically  # noqa: E402
from pymw_bridge.boinc.worker_build_folder import (  # noqa: E402
    MANIFEST_NAME,
    WorkerFile,
    WorkerFolder,
)
from pymw_bridge.interpreter.constants import WASMTIME  # noqa: E402

NAME = "pyboinc"
SOURCES = HERE / "host"
EXECUTABLE_MODE = 0o755
FLAGS = ("-std=c11", "-O2", "-Wall", "-Wextra", "-Werror", "-s")


@dataclass(frozen=True)
class System:
    """A build target: the Zig target triple, and the platform tag and SHA-256 of
    wasmtime's wheel.
    """

    target: str
    tag: str
    sha256: str


SYSTEMS = {
    "x86_64-pc-linux-gnu": System(
        "x86_64-linux-gnu.2.28",
        "manylinux1_x86_64",
        "cb4a48bae3de3c0ca99a67e05debbe4bfe48bea7f25ac71ee42fb3fd681ef93c",
    ),
    "aarch64-unknown-linux-gnu": System(
        "aarch64-linux-gnu.2.28",
        "manylinux2014_aarch64",
        "4c1ea115c98b1b0fe6dca5f7feb72691ec570fd153a6f9402920233118cacadb",
    ),
    "windows_x86_64": System(
        "x86_64-windows-gnu",
        "win_amd64",
        "ee0f1c5da515e1b8caaeb755102421a610704777830771d06290fb1e37a9cc49",
    ),
    "windows_arm64": System(
        "aarch64-windows-gnu",
        "win_arm64",
        "7f5e0f67a886fcf5d5bc218ae7052b34ee52c688d5db11dd5f0fa2d5e39c79fd",
    ),
    "arm64-apple-darwin": System(
        "aarch64-macos.11.0",
        "macosx_11_0_arm64",
        "ace48412f269c8f29eb9f160b5259c7895720f986f99a8e84a625bba2d457913",
    ),
    "x86_64-apple-darwin": System(
        "x86_64-macos.11.0",
        "macosx_10_13_x86_64",
        "caa082345cef1a9d70d493a105f620e3c881b9e9a515b153b1d4a5e5bc14e5aa",
    ),
}
"""The supported platforms, keyed by BOINC platform name."""


class CannotBuild(Exception):
    """Raised if the build fails. The message explains why."""


def build(folder: Path, platforms: list[str]) -> WorkerFolder:
    """Build the volunteer app for each platform in its own subfolder, and write the manifest.

    The manifest is written last, so only a complete build has one. Slow steps are cached per user,
    so an interrupted build resumes where it stopped.
    """
    (folder / MANIFEST_NAME).unlink(missing_ok=True)
    files = {}
    for number, platform in enumerate(platforms, start=1):
        print(f"Building for {platform} ({number} of {len(platforms)})", flush=True)
        files[platform] = _build_platform(folder, platform)
    worker = WorkerFolder(folder, WASMTIME, files)
    worker.write()
    return worker


def _build_platform(folder: Path, platform: str) -> tuple[WorkerFile, WorkerFile]:
    system = SYSTEMS[platform]
    found = library(system.tag, system.sha256)
    suffix = ".exe" if found.suffix == ".dll" else ""
    program, library_copy = folder / platform / f"{NAME}{suffix}", folder / platform / found.name
    program.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="worker-") as work:
        compiled = Path(work, program.name)
        _compile(system.target, compiled, found.stat().st_size)
        if _machine(compiled) != _machine(found):
            raise CannotBuild(
                f"The wasmtime wheel for {system.tag} contains the wrong platform's library."
            )
        write_atomically(program, compiled.read_bytes(), EXECUTABLE_MODE)
        write_atomically(library_copy, found.read_bytes(), PUBLIC)
    return _manifest_entry(folder, program, ""), _manifest_entry(folder, library_copy, "library")


def _compile(target: str, program: Path, library_size: int) -> None:
    sources = sorted(path.name for path in SOURCES.glob("*.c"))
    caches = {
        "ZIG_GLOBAL_CACHE_DIR": os.environ.get("ZIG_GLOBAL_CACHE_DIR") or str(CACHE / "compiled"),
        "ZIG_LOCAL_CACHE_DIR": str(program.parent / "cache"),
    }
    # Compile with relative paths, because source file names may end up in the executable.
    done = subprocess.run(
        [
            *(compiler(), "cc", "-target", target, *FLAGS, f"-DLIBRARY_SIZE={library_size}"),
            *(*sources, "-o", program),
        ],
        cwd=SOURCES,
        env={**os.environ, **caches},
        check=False,
    )
    if done.returncode != 0:
        raise CannotBuild(f"Compilation failed for {target}. See the compiler's output above.")


def _machine(path: Path) -> bytes:
    """Return the header bytes that identify the system and processor of an executable
    or library.
    """
    head = path.read_bytes()[:4096]
    if head.startswith(b"\x7fELF"):
        return head[:5] + head[18:20]
    if head.startswith(b"MZ"):
        at = int.from_bytes(head[60:64], "little")
        return head[at : at + 6]
    return head[:8]


def _manifest_entry(folder: Path, path: Path, open_name: str) -> WorkerFile:
    sha256 = hashlib.sha256(path.read_bytes()).hexdigest()
    return WorkerFile(path.relative_to(folder).as_posix(), open_name, sha256)


def _on_terminate(*_: object) -> None:
    """Treat SIGTERM like Ctrl-C. If the build has its own session, stop all of its processes."""
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    if os.getsid(0) == os.getpid():
        os.killpg(0, signal.SIGTERM)
    raise KeyboardInterrupt


def main() -> int:
    """Build the app, and print its size and SHA-256 for each platform."""
    var = Path(os.environ.get("VAR_DIR") or ROOT / "var")
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument(
        "--platform",
        action="append",
        choices=SYSTEMS,
        help="build only for this platform (may be repeated)",
    )
    parser.add_argument(
        "--to",
        type=Path,
        default=var / "worker" / "native",
        help="output folder (default: %(default)s)",
    )
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, _on_terminate)
    try:
        worker = build(options.to, options.platform or list(SYSTEMS))
    except (CannotBuild, CannotGet) as error:
        print(error, file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print("\nInterrupted. Run the same command again to resume the build.", file=sys.stderr)
        return 130
    except OSError as error:
        print(f"{error.filename}: {error.strerror}", file=sys.stderr)
        return 2
    for platform, files in worker.files.items():
        size = sum((worker.folder / one.path).stat().st_size for one in files)
        print(f"{platform}: {size / 1e6:.1f} MB, executable SHA-256 {files[0].sha256}")
    print(f"Built the volunteer app in {worker.folder}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
