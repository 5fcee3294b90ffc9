"""Raises every pinned package to its newest patch release: `make pins`, then `make test`.

`git diff` shows what changed. The packages of the sandbox stay: they are part of every result.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
FILES = [ROOT / name for name in ("requirements.txt", "requirements-dev.txt", "constraints.txt")]
SANDBOX = {"wasmtime", "componentize-py"}
PIN = re.compile(
    r"^(?P<name>[\w.-]+(?:\[[\w,]+\])?)==(?P<version>[\w.]+)(?P<space> *)", re.MULTILINE
)


def key(name: str) -> str:
    """A package's name as pip compares it."""
    return re.sub(r"[-_.]+", "-", name.partition("[")[0]).lower()


def wanted(name: str, version: str) -> str:
    """The requirement that this release or a later patch of it fulfils."""
    if key(name) in SANDBOX:
        return f"{name}=={version}"
    return f"{name}>={version},=={'.'.join(version.split('.')[:2])}.*"


def newest(requirements: list[str]) -> dict[str, str]:
    """The versions that pip would install together; it installs nothing."""
    with tempfile.TemporaryDirectory() as folder:
        asked, told = Path(folder, "requirements.txt"), Path(folder, "report.json")
        asked.write_text("\n".join(requirements), "utf-8")
        pip = [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check"]
        look = ["--dry-run", "--ignore-installed", "--report", str(told), "-r", str(asked)]
        subprocess.run([*pip, *look], check=True)
        found = [one["metadata"] for one in json.loads(told.read_text("utf-8"))["install"]]
    return {key(one["name"]): one["version"] for one in found}


def raised(text: str, versions: dict[str, str]) -> str:
    """A file of pins with these versions; the comments behind them stay in their column."""

    def pin(match: re.Match[str]) -> str:
        name, old, space = match.groups()
        new = versions.get(key(name), old)
        padding = max(1, len(old) + len(space) - len(new)) if space else 0
        return f"{name}=={new}{' ' * padding}"

    return PIN.sub(pin, text)


def main() -> None:
    texts = {path: path.read_text("utf-8") for path in FILES}
    pins = {key(one["name"]): one for text in texts.values() for one in PIN.finditer(text)}
    versions = newest([wanted(one["name"], one["version"]) for one in pins.values()])
    for path, text in texts.items():
        path.write_text(raised(text, versions), "utf-8")
    for name, one in sorted(pins.items()):
        if versions.get(name, one["version"]) != one["version"]:
            print(f"{one['name']} {one['version']} -> {versions[name]}")


if __name__ == "__main__":
    main()
