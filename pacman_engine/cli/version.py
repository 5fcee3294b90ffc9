"""The `--version` option, which prints the versions that a bug report needs."""

from __future__ import annotations

import argparse
import re
import sys
from pathlib import Path

from pacman_engine import ENGINE_VERSION

# The engine may not import the site, and a checkout has no package metadata.
_RELEASE_FILE = Path(__file__).parents[2] / "tournament" / "__init__.py"


class ShowVersion(argparse.Action):
    """Prints the version. Unlike argparse's own action, it reads the version lazily."""

    def __call__(self, parser: argparse.ArgumentParser, *_: object, **__: object) -> None:
        (release,) = re.findall(r'^__version__ = "(.+)"', _RELEASE_FILE.read_text("utf-8"), re.M)
        python = f"Python {sys.version.split()[0]} on {sys.platform}"
        print(f"engine {ENGINE_VERSION} (pacman-tournament {release}, {python})")
        parser.exit()
