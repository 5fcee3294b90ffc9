"""Reading and trying an uploaded library in a child process, which costs a web server no memory.

The child gets a line of JSON, the previous library and the upload on its input. It answers with a
line of JSON and the library's canonical zip.
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Collection, Sequence
from pathlib import Path

from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.errors import ArchiveError

_TIMEOUT = 120
_PACKAGE_ROOT = Path(__file__).parents[3]


def read_and_try(
    data: bytes,
    filename: str,
    *,
    startup: float | None,
    elsewhere: Collection[str],
    previous: bytes = b"",
    teams: Sequence[tuple[str, str]] = (),
    backend: str = "wasm",
) -> tuple[Library, list[str]]:
    """Read a library and test its imports. Return it with notes for staff, or raise `ArchiveError`.

    `startup` is the time limit, or None to skip the test. `previous` is the zip of the library
    that this one replaces. `teams` has the name and the archive's path of each active submission.
    """
    request = json.dumps(
        [filename, startup, list(elsewhere), len(previous), teams, backend]
    ).encode()
    try:
        done = subprocess.run(  # noqa: S603 - our own module
            [sys.executable, "-m", __name__],
            input=b"\n".join((request, previous + data)),
            cwd=_PACKAGE_ROOT,
            stdout=subprocess.PIPE,
            timeout=_TIMEOUT,
            check=True,
        )
    except (subprocess.SubprocessError, OSError) as error:
        if startup is not None:
            library, notes = read_and_try(data, filename, startup=None, elsewhere=())
            return library, [*notes, "The server could not finish trying the library's imports."]
        message = "The server could not finish checking the library. Try again, or make it smaller."
        raise ArchiveError("unchecked", message) from error
    header, _, packed = done.stdout.partition(b"\n")
    answer = json.loads(header)
    if "error" in answer:
        raise ArchiveError(*answer["error"])
    return Library.parse(packed), answer["notes"]


def _serve() -> None:
    from pacman_engine.numpy_image import newest_image
    from pacman_engine.runtime import ImageError
    from pacman_engine.teams.upload.archive import read_archive
    from pacman_engine.teams.upload.library_trial import try_imports
    from pacman_engine.teams.upload.library_upload import read_library_upload
    from pacman_engine.teams.upload.library_uses import uses_of

    filename, startup, elsewhere, size, teams, backend = json.loads(sys.stdin.buffer.readline())
    previous = Library.parse(sys.stdin.buffer.read(size)) if size else None
    notes: list[str] = []
    try:
        library = read_library_upload(sys.stdin.buffer.read(), filename, notes)
        if startup is not None:
            numpy = any(one and one.mentions("numpy") for one in (library, previous))
            archives = ((name, read_archive(Path(path))) for name, path in teams)
            notes += try_imports(
                library,
                newest_image(build=False, numpy=numpy) if backend == "wasm" else None,
                startup=startup,
                elsewhere=elsewhere,
                previous=previous,
                uses=uses_of(archives, {*library.modules, *(previous.modules if previous else ())}),
                backend=backend,
            )
    except ArchiveError as error:
        print(json.dumps({"error": [error.code, error.sentence]}))
        return
    except ImageError:
        notes += ["The library's imports could not be tried, because the sandbox is not built yet."]
    sys.stdout.buffer.write(b"\n".join((json.dumps({"notes": notes}).encode(), library.to_zip())))


if __name__ == "__main__":
    _serve()
