"""Writes `pymw_bridge/interpreter/reproducible/vendor/` from the wheels of componentize-py.

Run it after an upgrade of componentize-py:

    .venv/bin/python -m scripts.builder_files
"""

from __future__ import annotations

import hashlib
import json
import re
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Iterator
from compression import zstd
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from pymw_bridge.interpreter.recipe import BUILDER, BUILDER_VERSION
from pymw_bridge.interpreter.reproducible.windows_builder import INDEX, VENDOR

_MAGIC = bytes.fromhex("28b52ffd")
_NAME_SECTION = b"\x04name\x00"
_NOTICE = f"""\
The .zst files in this folder are from {BUILDER} {BUILDER_VERSION} for Linux, by the Bytecode
Alliance. Their contents are unchanged. scripts/builder_files.py writes them.

"""


class Frame(NamedTuple):
    offset: int
    size: int
    content: bytes


def read_wheel(platform: str) -> tuple[bytes, str]:
    """Return the wheel's compiled module and its licence."""
    with tempfile.TemporaryDirectory() as folder:
        options = ["--quiet", "--no-deps", "--only-binary=:all:", f"--platform={platform}"]
        command = [sys.executable, "-m", "pip", "download", *options, f"--dest={folder}"]
        subprocess.run([*command, f"{BUILDER}=={BUILDER_VERSION}"], check=True)
        with zipfile.ZipFile(next(Path(folder).iterdir())) as wheel:
            module = max(wheel.infolist(), key=lambda one: one.file_size)
            licence = next(name for name in wheel.namelist() if name.endswith("/LICENSE"))
            return wheel.read(module), wheel.read(licence).decode()


def frames(module: bytes) -> Iterator[Frame]:
    for found in re.finditer(re.escape(_MAGIC), module):
        with suppress(zstd.ZstdError):
            rest = memoryview(module)[found.start() :]
            size = zstd.get_frame_size(rest)
            yield Frame(found.start(), size, zstd.decompress(rest[:size]))


def embedded_files(module: bytes) -> dict[str, Frame]:
    """Images use the smaller of the two runtime libraries. The other one supports `async`."""
    ours = [one for one in frames(module) if b"componentize_py_runtime" in one.content]
    libraries = [one for one in ours if one.content.startswith(b"\0asm")]
    return {
        "runtime.so.zst": min(libraries, key=lambda one: one.size),
        "modules.tar.zst": next(one for one in ours if one not in libraries),
    }


def compress(content: bytes) -> bytes:
    """A new block for the functions' names makes the library small enough to fit."""
    compressor, cut = zstd.ZstdCompressor(22), max(0, content.rfind(_NAME_SECTION))
    first = compressor.compress(content[:cut], compressor.FLUSH_BLOCK)
    return first + compressor.compress(content[cut:], compressor.FLUSH_FRAME)


def main() -> None:
    linux, licence = read_wheel("manylinux_2_28_x86_64")
    windows, _ = read_wheel("win_amd64")
    for name, frame in embedded_files(linux).items():
        (VENDOR / name).write_bytes(compress(frame.content))
    places = {name: [one.offset, one.size] for name, one in embedded_files(windows).items()}
    index = {"version": BUILDER_VERSION, "sha256": hashlib.sha256(windows).hexdigest()}
    INDEX.write_text(json.dumps({**index, "files": places}) + "\n", "utf-8")
    (VENDOR / "LICENSE.txt").write_text(_NOTICE + licence, "utf-8")


if __name__ == "__main__":
    main()
