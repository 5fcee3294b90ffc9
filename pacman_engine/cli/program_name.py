"""How whoever runs this calls it: sentences and examples can then be copied as they stand."""

from __future__ import annotations

import os
import shutil
import sys
from pathlib import Path

_SCRIPT = "pacman-engine"


def command() -> str:
    """`python -m pacman_engine`, or the installed script as it is typed in this folder."""
    called = Path(sys.argv[0]).with_suffix("")
    if called.name != _SCRIPT:
        return "python -m pacman_engine"
    found = shutil.which(_SCRIPT)
    if found is not None and Path(found).with_suffix("").absolute() == called.absolute():
        return _SCRIPT
    try:
        return os.path.relpath(called)
    except ValueError:  # on another drive
        return str(called)
