"""The files exchanged with a volunteer's host: the `task` document and the `result` file.

Both sides treat these files as untrusted input. The task document is JSON. The result file is a
gzipped `ResultDocument` in JSON, and is decompressed only up to a size limit.
"""

from __future__ import annotations

import re
import zlib
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from pymw_bridge.codec import Limits, ResultDocument, canonical, check_plain, read_document
from pymw_bridge.errors import CodecError

__all__ = [
    "IMAGE_NAME",
    "RESULT_NAME",
    "TASK_NAME",
    "WorkunitDocument",
    "pack_output",
    "read_output",
    "write_output",
]

TASK_NAME = "task"
"""Logical file name (BOINC's "open name") of the task document in a job's working directory on the
BOINC client.
"""
IMAGE_NAME = "image"
"""Logical file name of the WebAssembly runtime image in a job's working directory on the BOINC
client.
"""
RESULT_NAME = "result"
"""Logical file name of the output file in a job's working directory on the BOINC client."""

WORKUNIT_FORMAT = "pymw-workunit/1"
_SHA256 = re.compile(r"[0-9a-f]{64}")
_HEX = re.compile(r"(?:[0-9a-f]{2}){0,64}")
_ENTRY = re.compile(r"[A-Za-z_][\w.]*:[A-Za-z_]\w*")
_NAME = re.compile(r"[A-Za-z_]\w*")
_MAX_FUEL = 2**62
_LIMITS = Limits()
_GZIP = 31  # zlib's `wbits` value for the gzip format
_SCHEMA: dict[str, Any] = {
    "function": str,
    "source": str,
    "args": list,
    "kwargs": dict,
    "files": dict,
    "image": str,
    "wasmtime": str,
    "fuel": int,
    "seed": str,
}


@dataclass(frozen=True)
class WorkunitDocument:
    """The description of a task that is sent to a worker on a remote machine.

    - `function` is either the "module:name" of a trusted entry point or the name of a function in
      `source`.
    - `source` is Python code that runs only in a WebAssembly sandbox.
    - `files` maps each data file's name in the BOINC client's job folder (the "slot directory") to
      its name in the task's working directory.
    - `image` is the SHA-256 of the WebAssembly build of Python that the task needs, or "" if it
      needs none.
    - `wasmtime` is the version of the wasmtime runtime that must run that build.
    - `fuel` is the function's instruction budget. 0 selects the default.
    - `seed` is the hexadecimal seed for the function's random numbers.
    """

    function: str
    source: str = ""
    args: list[Any] = field(default_factory=list)
    kwargs: dict[str, Any] = field(default_factory=dict)
    files: dict[str, str] = field(default_factory=dict)
    image: str = ""
    wasmtime: str = ""
    fuel: int = 0
    seed: str = ""

    def dump(self) -> bytes:
        """Serialise the document to canonical JSON, so that equal tasks give identical bytes.

        Raises CodecError if `load` would reject the document, and TypeError if the arguments are
        not plain JSON.
        """
        check_plain(self.args)
        check_plain(self.kwargs)
        self._check()
        return canonical({"format": WORKUNIT_FORMAT, **asdict(self)}).encode("ascii")

    @classmethod
    def load(cls, data: bytes, limits: Limits = _LIMITS) -> WorkunitDocument:
        """Parse a serialised document. Raises CodecError if it is invalid."""
        document = cls(**read_document(data, WORKUNIT_FORMAT, _SCHEMA, limits))
        document._check()
        return document

    def _check(self) -> None:
        pattern = _NAME if self.source else _ENTRY
        if not pattern.fullmatch(self.function):
            raise CodecError(
                f"function: {self.function[:80]!r} is not a valid name for this kind of task"
            )
        if self.image and not _SHA256.fullmatch(self.image):
            raise CodecError("image: must be a full SHA-256 in lowercase hexadecimal")
        if bool(self.image) is not bool(self.wasmtime):
            raise CodecError("wasmtime: must be set if and only if image is set")
        if self.source and not self.image:
            raise CodecError("image: required for a function that is sent as source code")
        if type(self.fuel) is not int or not 0 <= self.fuel <= _MAX_FUEL:
            raise CodecError(f"fuel: must be an integer from 0 to {_MAX_FUEL}")
        if not _HEX.fullmatch(self.seed):
            raise CodecError("seed: must be at most 64 bytes in lowercase hexadecimal")
        self._check_files()

    def _check_files(self) -> None:
        for open_name, name in self.files.items():
            if not (_is_plain_name(open_name) and _is_plain_name(name)):
                raise CodecError("files: every name must be a plain file name")
        if len(set(self.files.values())) < len(self.files):
            raise CodecError("files: two files have the same name")
        if not {TASK_NAME, IMAGE_NAME, RESULT_NAME}.isdisjoint(self.files):
            raise CodecError("files: the names of the task, image and result files are reserved")


def _is_plain_name(name: object) -> bool:
    """Return True for a file name without a path that is safe on every operating system."""
    return (
        isinstance(name, str)
        and 0 < len(name) <= 200
        and name.isprintable()
        and not name.startswith(".")
        and not set(name) & set('/\\:*?"<>|')
    )


def pack_output(result: ResultDocument) -> bytes:
    """Return the gzipped content of an output file. Equal results give identical bytes."""
    packer = zlib.compressobj(6, zlib.DEFLATED, _GZIP)
    return packer.compress(result.dump().encode("ascii")) + packer.flush()


def write_output(path: Path, result: ResultDocument) -> None:
    """Write an output file. Raises TypeError if the result's value is not plain JSON."""
    path.write_bytes(pack_output(result))


def read_output(output: Path | bytes, max_bytes: int) -> ResultDocument:
    """Parse an output file, given as a path or as bytes.

    Raises CodecError if the file is invalid. `max_bytes` limits both the compressed and the
    decompressed size.
    """
    return ResultDocument.load(_decompress(output, max_bytes), Limits(size=max_bytes))


def _decompress(output: Path | bytes, max_bytes: int) -> bytes:
    data = output if isinstance(output, bytes) else _read(output, max_bytes)
    if len(data) > max_bytes:
        raise CodecError(f"the output file is larger than {max_bytes} bytes")
    unpacker = zlib.decompressobj(_GZIP)
    try:
        text = unpacker.decompress(data, max_bytes + 1)
    except zlib.error as error:
        raise CodecError(f"the output file is not a valid gzip file: {error}") from error
    if len(text) > max_bytes:
        raise CodecError(f"the output is larger than {max_bytes} bytes when decompressed")
    if not unpacker.eof or unpacker.unused_data:
        raise CodecError("the output file is truncated or has trailing data")
    return text


def _read(path: Path, max_bytes: int) -> bytes:
    try:
        with path.open("rb") as file:
            return file.read(max_bytes + 1)
    except OSError as error:
        raise CodecError(f"the output file cannot be read: {error.strerror}") from error
