"""Running `site.py` in a process of its own."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from pacman_engine.runtime import images_folder
from tests.live_site import ROOT
from tests.migrated_db import copy_migrated_db, open_first_course

Step = Callable[[str], None]


@contextmanager
def running_site(folder: Path, port: int, module: str = "site") -> Iterator[Step]:
    """Yield a function that runs a method of the module's `Term` in the site's process."""
    copy_migrated_db(folder / "var")
    open_first_course(folder / "var")
    environment = {name: value for name, value in os.environ.items() if name != "DATABASE_URL"}
    environment |= {"VAR_DIR": str(folder / "var"), "WEB_PORT": str(port), "TIME_ZONE": "UTC"}
    environment["IMAGES_DIR"] = str(images_folder())
    with subprocess.Popen(
        [sys.executable, "-m", f"tests.system.browser.term.{module}", str(port)],
        cwd=ROOT,
        env=environment | {"NUMPY": "0", "LOG_LEVEL": "warning"},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as site:

        def step(name: str) -> None:
            assert site.stdout
            print(name, file=site.stdin, flush=True)
            assert site.stdout.readline() == "done\n", f"{name} failed; see the error output"

        yield step
