"""Fills the engine's registry with stand-ins for the official images that the site uses.

Debian is a minimal system from this machine's Debian mirror. To use another one, set
`CONTAINER_BASE` to a folder or tar file with its root file system. Python, MySQL and Caddy are
conda-forge's programs on that system, with the files in `stand_ins/`.
"""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import subprocess
from pathlib import Path

from tests import conda_programs
from tests.live_site import ROOT
from tests.subprocesses import find_program
from tests.system.container import mirrors
from tests.system.container.engine import FOLDER, REGISTRY, Engine

_SOURCES = Path(__file__).with_name("stand_ins")
_PUBLISHED = FOLDER / "registry" / "published"
_BASE = "localhost/minimal-debian"
_EARLIER_BASE = "docker.io/library/debian:12-slim"  # of the release that test_upgrade.py installs
_PYTHON = ROOT / "var" / "pythons" / "linux-newest"


def publish(engine: Engine, folder: Path) -> None:
    """Build the stand-ins in `folder` and push them, unless their inputs are unchanged."""
    system = Path(os.environ.get("CONTAINER_BASE") or _minimal_debian()).resolve()
    settings, names = mirrors.client_settings(), _names()
    files = [*sorted(_SOURCES.iterdir()), ROOT / "var/conda/installed", _PYTHON / "installed"]
    inputs = [system.name, system.stat().st_mtime, settings, names, *map(Path.read_bytes, files)]
    version = hashlib.sha256(repr(inputs).encode()).hexdigest()
    if _PUBLISHED.exists() and _PUBLISHED.read_text() == version:
        return
    read = 'tar -cC "$1" .' if system.is_dir() else 'cat "$1"'
    engine.run(f"{read} | docker import - {_BASE}", str(system))
    context = _build_context(folder / "stand-ins", settings)
    for name in names:
        target = f"{REGISTRY}/{name.partition('/')[2]}"
        stage = re.split("[/:]", name)[-2]
        engine.run(f"docker build --target {stage} --tag {target} .", cwd=context)
        engine.run(f"docker push {target}; docker rmi {target}")
        engine.attempt(f"docker rmi {name}")  # an earlier stand-in, if there is one
    shutil.rmtree(context)
    _PUBLISHED.write_text(version)


def _names() -> list[str]:
    text = (ROOT / "Dockerfile").read_text() + (ROOT / "compose.yaml").read_text()
    return [_EARLIER_BASE, *re.findall(r"(?:^ARG BASE=| image: )(\S+)", text, re.MULTILINE)]


def _build_context(context: Path, settings: dict[str, str]) -> Path:
    shutil.copytree(_SOURCES, context)
    for name, text in settings.items():
        path = context / "settings" / name.lstrip("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    shutil.copytree(_PYTHON, context / "python", symlinks=True)
    shutil.copy(conda_programs.find("caddy"), context)
    mysqld = Path(conda_programs.find("mysqld")).resolve()
    prefix = mysqld.parents[1]
    linked = re.findall(r"=> (\S+)", subprocess.check_output(["ldd", mysqld], text=True))
    needed = [mysqld, *(Path(os.path.normpath(name)) for name in linked)]
    needed += prefix.glob("share/mysql/english/*")
    for path in needed:
        if path.is_relative_to(prefix):
            copy = context / "mysql" / path.relative_to(prefix)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, copy)
    subprocess.run(["chmod", "-R", "a+rX", context], check=True)
    return context


def _minimal_debian() -> Path:
    archive = FOLDER / "debian-12.tar"
    if not archive.exists():
        unfinished = archive.with_name("unfinished.tar")
        command = [find_program("mmdebstrap", "mmdebstrap"), "--variant=apt", "--include=passwd"]
        subprocess.run(
            [*command, "bookworm", unfinished, *mirrors.debian_mirrors()[:1]],
            env={**mirrors.proxy_variables(), **os.environ},
            stdin=subprocess.DEVNULL,
            check=True,
        )
        unfinished.replace(archive)
    return archive
