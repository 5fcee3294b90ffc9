"""Students' computers: a new home folder, and a Python from `scripts/conda-programs.sh`."""

from __future__ import annotations

import fcntl
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from pymw_bridge.atomic_file import write_atomically
from tests import wine
from tests.live_site import ROOT

PYTHONS = ROOT / "var" / "pythons"
USER = "Zoë Müller"
STEPS = Path(__file__).with_name("steps")
# conda-forge has no 3.15 for Windows.
COMPUTERS = ["linux-oldest", "linux-newest", "windows-oldest"]
WITH_SITE_FILES = ("commands_that_new_prints", "site_and_run_say_what_they_need")
"""The steps in `without_site.py` that need the site's files in the package."""
_TOOLS = ("pytest", "debugpy")
_DEPENDENCIES = ("wasmtime", "componentize-py", "Pillow", "platformdirs")
_WINDOWS_ONLY = ("colorama",)  # pytest needs it there, but `pip download` asks this system


@dataclass(frozen=True)
class Computer:
    home: Path
    python: Path
    environment: dict[str, str]
    is_windows: bool

    def run(self, program: Path, *arguments: str, **variables: str) -> str:
        """Under Wine, Python starts only if its standard streams are pipes or a terminal."""
        done = subprocess.run(
            [*["wine"] * self.is_windows, program, *arguments],
            cwd=self.home,
            env=self.environment | variables,
            input=b"",
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        output = done.stdout.decode("cp1252" if self.is_windows else "utf-8", "replace")
        assert done.returncode == 0, output
        return output

    def install(self, wheel: str) -> None:
        self.run(self.python, "-m", "venv", "pacman")
        self.run(self.script("pip"), "install", wheel)
        self.run(self.script("pip"), "install", "--no-compile", *pinned(*_TOOLS))

    def take_steps(self, files: list[str], selection: str, **variables: str) -> None:
        """Run the tests in `steps/` that match both `selection` and `$STEPS`, as for `-k`."""
        chosen = f"({selection}) and ({os.environ.get('STEPS') or 'test'})"
        options = [*(self.path(STEPS / name) for name in files), "-k", chosen, "--durations=5"]
        print(self.run(self.script("pytest"), *options, **variables))

    def script(self, name: str) -> Path:
        """Return a program of the virtual environment that the Get started page creates."""
        return self.home / "pacman" / (f"Scripts/{name}.exe" if self.is_windows else f"bin/{name}")

    def path(self, path: Path) -> str:
        return f"Z:{path}" if self.is_windows else str(path)


def pinned(*names: str) -> list[str]:
    text = "".join(path.read_text("utf-8") for path in ROOT.glob("requirements*.txt"))
    return [re.search(rf"^{name}==\S+", text, re.MULTILINE)[0] for name in names]


@contextmanager
def new_computer(name: str, folder: Path) -> Iterator[Computer]:
    """Yield a computer on which pip finds the packages that students need without a network."""
    installed, is_windows = PYTHONS / name, name.startswith("windows")
    wheels = _download(installed, pinned(*_TOOLS, *_DEPENDENCIES), is_windows=is_windows)
    environment = {"PATH": os.environ["PATH"], "LANG": "C.UTF-8", "USER": USER, "PIP_NO_INDEX": "1"}
    if not is_windows:
        (home := folder / USER).mkdir()
        environment |= {"HOME": str(home), "PIP_FIND_LINKS": str(wheels)}
        yield Computer(home, installed / "bin" / "python", environment, is_windows)
        return
    environment |= {"HOME": str(folder), "PIP_FIND_LINKS": f"Z:{wheels}"}
    environment["WINEPATH"] = f"Z:{installed}/Library/bin"
    drive = folder / "wine" / "drive_c"
    with wine.wine_environment(drive.parent, environment) as environment:
        version = ("add", r"HKCU\Software\Wine", "/v", "Version", "/d", "win10", "/f")
        subprocess.run(["wine", "reg", *version], env=environment, input=b"", check=True)
        wine.add_missing_library(drive / "windows" / "system32")
        start_up = wine.SOURCES / "sitecustomize.py"
        write_atomically(installed / "Lib" / start_up.name, start_up.read_bytes())
        yield Computer(drive / "users" / USER, installed / "python.exe", environment, is_windows)


def _download(installed: Path, packages: list[str], *, is_windows: bool) -> Path:
    version = (installed / "installed").read_text().strip().removeprefix("python=")
    options = ["--only-binary=:all:", f"--python-version={version}", f"--dest={installed}/wheels"]
    options += ["--platform=win_amd64", *_WINDOWS_ONLY] * is_windows
    pip = [sys.executable, "-m", "pip", "download", "--quiet", "-c", ROOT / "constraints.txt"]
    with (installed / "wheels.lock").open("w") as lock:  # Two suites use each Python.
        fcntl.flock(lock, fcntl.LOCK_EX)
        subprocess.run([*pip, *options, *packages], check=True)
    return installed / "wheels"
