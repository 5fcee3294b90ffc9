"""Keeps the build machine's files, clock and randomness out of an image's memory.

Python's own importer lists folders and reads file metadata. The order of a folder's entries moves
every later allocation, and timestamps stay behind in freed memory. The importer in this module only
opens files.

The importer must be active before Python's first import, the `encodings` package. This file
therefore runs as a built-in module of that name (see `reproducible/startup.wat`), and can import
only built-in and frozen modules at first.
"""

import _frozen_importlib_external as external
import _imp
import _random
import posix
import sys
import time
from _frozen_importlib import ModuleSpec, _load  # type: ignore[attr-defined]

ROOT = "/0"
"""The folder under which componentize-py makes the recipe's files available."""
_NAME = "pymw_bridge.interpreter.guest.build_imports"
_REAL_SEED = _random.Random.seed


def read(path: str) -> bytes:
    """Return a file's content. Unlike `open`, this does not read the file's metadata."""
    descriptor = posix.open(path, posix.O_RDONLY)
    try:
        return b"".join(iter(lambda: posix.read(descriptor, 65536), b""))
    finally:
        posix.close(descriptor)


def exists(path: str) -> bool:
    try:
        posix.close(posix.open(path, posix.O_RDONLY))
    except OSError:
        return False
    return True


class _SourceLoader(external.SourceFileLoader):
    def get_code(self, fullname: str) -> CodeType:
        return self.source_to_code(read(self.path), self.path)


class _Finder:
    @staticmethod
    def find_spec(
        name: str, path: Sequence[str] | None = None, target: object = None
    ) -> ModuleSpec | None:
        for folder in sys.path if path is None else path:
            stem = f"{folder}/{name.rpartition('.')[2]}"
            for file, inside in ((f"{stem}/__init__.py", [stem]), (f"{stem}.py", None)):
                if exists(file):
                    return external.spec_from_file_location(
                        name,
                        file,
                        loader=_SourceLoader(name, file),
                        submodule_search_locations=inside,
                    )
        for folder in sys.path:  # Each compiled module has its own folder (see `build_folder`).
            if exists(file := f"{folder}/{name}{_imp.extension_suffixes()[0]}"):
                return external.spec_from_file_location(name, file)
        return None


def _start_time() -> int:
    from pymw_bridge.interpreter.constants import EPOCH

    return EPOCH * 10**9


def _no_metadata(path: object) -> NoReturn:
    """Stand in for `stat`, whose timestamps would stay in memory and make each image differ."""
    raise FileNotFoundError(path)


def _install() -> None:
    # `Machine.install` replaces each of these functions wherever a module has copied it.
    posix.stat = lambda path, **options: _no_metadata(path)
    posix.lstat = lambda path, **options: _no_metadata(path)
    posix.urandom = lambda size: bytes(size)
    time.time_ns = _start_time
    _random.Random.seed = lambda self, n=None: _REAL_SEED(self, 0 if n is None else n)  # type: ignore[method-assign]

    sys.modules[_NAME] = sys.modules.pop("encodings")
    sys.builtin_module_names = tuple(sorted({*sys.builtin_module_names} - {"encodings"}))
    sys.meta_path[sys.meta_path.index(external.PathFinder)] = _Finder
    _load(_Finder.find_spec("encodings"))


def uninstall() -> None:
    """Restore Python's importer, and let the system seed `random.Random()` again."""
    _random.Random.seed = _REAL_SEED  # type: ignore[method-assign]
    sys.meta_path[sys.meta_path.index(_Finder)] = external.PathFinder


TYPE_CHECKING = False  # `typing` cannot be imported yet.
if TYPE_CHECKING:
    from collections.abc import Sequence
    from types import CodeType
    from typing import NoReturn

if __name__ == "encodings":
    _install()
