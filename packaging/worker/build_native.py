"""Build the volunteer app for all supported platforms. Run this script on Linux.

The app is a small program plus wasmtime's library. The same sources and pinned releases give the
same bytes. `boinc_release` signs and publishes the folder as a whole.
"""

from __future__ import annotations

import argparse
import hashlib
import os
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path[:0] = [str(HERE), str(ROOT)]

from pinned import CACHE, CannotGet, compiler, library  # noqa: E402

from pymw_bridge.atomic_file import PUBLIC, write_whole  # noqa: E402
from pymw_bridge.boinc.worker_folder import LIST, WorkerFile, WorkerFolder  # noqa: E402
from pymw_bridge.interpreter.constants import WASMTIME  # noqa: E402

NAME = "pyboinc"
SOURCES = HERE / "host"
PROGRAM = 0o755
FLAGS = ("-std=c11", "-O2", "-Wall", "-Wextra", "-Werror", "-s")


@dataclass(frozen=True)
class System:
    """What zig calls it, and the wheel of wasmtime for it."""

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
"""By BOINC's names."""


class CannotBuild(Exception):
    """The text says what is missing."""


def build(folder: Path, platforms: list[str]) -> WorkerFolder:
    """The worker for these platforms, each in a folder of its own, and the list of them.

    Only a worker that is whole has the list. What takes minutes stays in the user's cache, so a
    build that was broken off goes on where it was.
    """
    (folder / LIST).unlink(missing_ok=True)
    files = {}
    for number, platform in enumerate(platforms, start=1):
        print(f"Building for {platform} ({number} of {len(platforms)})", flush=True)
        files[platform] = _files(folder, platform)
    worker = WorkerFolder(folder, WASMTIME, files)
    worker.write()
    return worker


def _files(folder: Path, platform: str) -> tuple[WorkerFile, WorkerFile]:
    system = SYSTEMS[platform]
    found = library(system.tag, system.sha256)
    suffix = ".exe" if found.suffix == ".dll" else ""
    program, beside = folder / platform / f"{NAME}{suffix}", folder / platform / found.name
    program.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="worker-") as work:
        made = Path(work, program.name)
        _compile(system.target, made, found.stat().st_size)
        if _machine(made) != _machine(found):
            raise CannotBuild(
                f"The wasmtime wheel for {system.tag} contains the wrong platform's library."
            )
        write_whole(program, made.read_bytes(), PROGRAM)
        write_whole(beside, found.read_bytes(), PUBLIC)
    return _listed(folder, program, ""), _listed(folder, beside, "library")


def _compile(target: str, program: Path, library_size: int) -> None:
    sources = sorted(path.name for path in SOURCES.glob("*.c"))
    caches = {
        "ZIG_GLOBAL_CACHE_DIR": os.environ.get("ZIG_GLOBAL_CACHE_DIR") or str(CACHE / "compiled"),
        "ZIG_LOCAL_CACHE_DIR": str(program.parent / "cache"),
    }
    # Named from their folder, since names of files may end up in the program.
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
    """What the head of a program or library says of its system and processor."""
    head = path.read_bytes()[:4096]
    if head.startswith(b"\x7fELF"):
        return head[:5] + head[18:20]
    if head.startswith(b"MZ"):
        at = int.from_bytes(head[60:64], "little")
        return head[at : at + 6]
    return head[:8]


def _listed(folder: Path, path: Path, open_name: str) -> WorkerFile:
    sha256 = hashlib.sha256(path.read_bytes()).hexdigest()
    return WorkerFile(path.relative_to(folder).as_posix(), open_name, sha256)


def main() -> int:
    """Build it, and say what it is."""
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
