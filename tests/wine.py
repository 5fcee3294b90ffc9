"""Runs Windows programs under Wine."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.packaging.host.wasm_component import compiler

SOURCES = Path(__file__).parent / "packaging" / "wine"
# The volunteer app's own flags, so that the C library for Windows is not compiled again.
_BUILD_FLAGS = ("-target", "x86_64-windows-gnu", "-O2", "-s")


def compile_for_windows(source: str, output: Path, *options: str) -> None:
    command = [*compiler(), *_BUILD_FLAGS, SOURCES / source, *options, "-o", output]
    subprocess.run(command, check=True)


def add_missing_library(folder: Path) -> None:
    """Build a DLL of Windows that wasmtime needs and Wine 8 lacks."""
    options = ("-shared", "-nostdlib", "-Wl,--entry=DllMain", "-ladvapi32")
    compile_for_windows("bcryptprimitives.c", folder / "bcryptprimitives.dll", *options)


@contextmanager
def wine_environment(prefix: Path, variables: dict[str, str]) -> Iterator[dict[str, str]]:
    """Yield `variables` with Wine's settings, and afterwards end the programs in `prefix`."""
    settings = {"WINEDLLOVERRIDES": "mscoree,mshtml=", "WINEDEBUG": "-all", "DISPLAY": ""}
    environment = {**variables, **settings, "WINEPREFIX": str(prefix)}
    try:
        yield environment
    finally:
        subprocess.run(["wineserver", "--kill"], env=environment)
