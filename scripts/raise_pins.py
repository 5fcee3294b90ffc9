"""Script that raises every pinned package to its newest patch release.

Run `make pins`, then `make test`; `git diff` shows what changed. The sandbox's packages are never
raised, because every match result depends on them.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
FILES = [*sorted(ROOT.glob("requirements*.txt")), ROOT / "constraints.txt", ROOT / "pyproject.toml"]
UPGRADED_BY_HAND = {"wasmtime", "componentize-py"}
PIN = re.compile(
    r'(?:^|(?<=^    "))'  # a line of a requirements file, or an item of a list in pyproject.toml
    r"(?P<name>[\w.-]+(?:\[[\w,]+\])?)==(?P<version>[\w.]+)(?P<space> *)",
    re.MULTILINE,
)


def key(name: str) -> str:
    """Return a package name in pip's normalised form, without extras."""
    return re.sub(r"[-_.]+", "-", name.partition("[")[0]).lower()


def requirement_for(name: str, version: str) -> str:
    """Return a requirement that allows this version, and for most packages a later patch."""
    if key(name) in UPGRADED_BY_HAND:
        return f"{name}=={version}"
    return f"{name}>={version},=={'.'.join(version.split('.')[:2])}.*"


def resolve_versions(requirements: list[str]) -> dict[str, str]:
    """Return the versions that pip would install together, by package name, without installing."""
    with tempfile.TemporaryDirectory() as folder:
        requirements_file, report = Path(folder, "requirements.txt"), Path(folder, "report.json")
        requirements_file.write_text("\n".join(requirements), "utf-8")
        pip = [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check"]
        dry_run = [
            "--dry-run",
            "--ignore-installed",
            "--report",
            str(report),
            "-r",
            str(requirements_file),
        ]
        subprocess.run([*pip, *dry_run], check=True)
        found = [one["metadata"] for one in json.loads(report.read_text("utf-8"))["install"]]
    return {key(one["name"]): one["version"] for one in found}


def update_pins(text: str, versions: dict[str, str]) -> str:
    """Return the requirements text with its pins set to `versions`, keeping comments aligned."""

    def pin(match: re.Match[str]) -> str:
        name, old, space = match.groups()
        new = versions.get(key(name), old)
        padding = max(1, len(old) + len(space) - len(new)) if space else 0
        return f"{name}=={new}{' ' * padding}"

    return PIN.sub(pin, text)


def main() -> None:
    texts = {path: path.read_text("utf-8") for path in FILES}
    pins = {key(one["name"]): one for text in texts.values() for one in PIN.finditer(text)}
    versions = resolve_versions(
        [requirement_for(one["name"], one["version"]) for one in pins.values()]
    )
    for path, text in texts.items():
        path.write_text(update_pins(text, versions), "utf-8")
    for name, one in sorted(pins.items()):
        if versions.get(name, one["version"]) != one["version"]:
            print(f"{one['name']} {one['version']} -> {versions[name]}")


if __name__ == "__main__":
    main()
