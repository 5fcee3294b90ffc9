"""Paths on the command line, which the shells of Windows pass on without expanding them."""

from __future__ import annotations

import argparse
import os
import sys
from typing import Any


def typed_path(text: str) -> str:
    r"""Expand `~` and remove a stray quote from a path. Names, IDs and URLs are unchanged.

    PowerShell completes a folder as `'.\my team\'`, which PowerShell 5 then passes to a program as
    `.\my team"`. No file name on Windows contains a double quote.
    """
    if sys.platform == "win32":
        text = text.removesuffix('"')
    return os.path.expanduser(text) if text.startswith(("~/", "~\\")) else text


class Paths(argparse.Action):
    """Expands wildcards in paths. A pattern without matches is kept, for the command to report."""

    def __call__(
        self,
        parser: argparse.ArgumentParser,
        namespace: argparse.Namespace,
        values: Any,
        option_string: str | None = None,
    ) -> None:
        paths = map(typed_path, values)
        setattr(namespace, self.dest, [one for path in paths for one in _matching(path) or [path]])


def _matching(pattern: str) -> list[str]:
    if sys.platform != "win32" or "://" in pattern:
        return []
    from glob import glob  # every command imports this module

    return sorted(glob(pattern.replace("[", "[[]")))  # Windows has only the wildcards * and ?.
