"""Detects how the program was started, so that commands in messages can be pasted and run."""

from __future__ import annotations

import os
import shutil
import sys
from pathlib import Path

_SCRIPT = "pacman-engine"


def command() -> str:
    """Return `python -m pacman_engine`, or the installed script's name or path."""
    called = Path(sys.argv[0]).with_suffix("")
    if called.name != _SCRIPT:
        return "python -m pacman_engine"
    found = shutil.which(_SCRIPT)
    if found is not None and Path(found).with_suffix("").absolute() == called.absolute():
        return _SCRIPT
    try:
        return os.path.relpath(called)
    except ValueError:  # on another Windows drive
        return str(called)
