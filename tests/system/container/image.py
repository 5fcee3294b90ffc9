"""Builds the Dockerfile with buildah, which needs neither a Docker engine nor an image registry.

The base image is a minimal Debian 12 from this machine's Debian mirror. To use another one, set
`CONTAINER_BASE` to a folder or tar file with its root file system. Images and cached layers are
kept in `var/container`.
"""

from __future__ import annotations

import ast
import hashlib
import os
import ssl
import subprocess
import sys
from pathlib import Path

from tests.live_site import ROOT
from tests.subprocesses import find_program

FOLDER = ROOT / "var" / "container"
IMAGE = "localhost/pacman-tournament"
CERTIFICATES = "/etc/build-certificates.pem"
APT_SETTINGS = "/etc/apt/apt.conf.d/99build"
PIP_SETTINGS = "/etc/pip.conf"
_PIP_OPTIONS = ("index-url", "extra-index-url", "find-links", "no-index", "trusted-host", "proxy")


def buildah(*arguments: str) -> list[str]:
    """Return the command line for buildah with the tests' own image storage."""
    storage = [f"--root={FOLDER / 'storage'}", f"--runroot={FOLDER / 'run'}"]
    return [find_program("buildah", "buildah"), *storage, *arguments]


def output_of(command: list[str], environment: dict[str, str] | None = None) -> str:
    done = subprocess.run(
        command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True
    )
    assert done.returncode == 0, f"{command}\n{done.stdout[-4000:]}\n{done.stderr[-4000:]}"
    return done.stdout.strip()


def build() -> None:
    """Build `IMAGE`. This machine's package settings are mounted only while a step runs."""
    FOLDER.mkdir(parents=True, exist_ok=True)
    options = ["--format=docker", "--isolation=chroot", "--pull-never", "--layers"]
    options += [f"--build-arg=BASE={_base_image()}"]
    options += [f"--volume={source}:{target}:ro" for target, source in _mounts().items()]
    # Tagging the slowest stage keeps its layers for the next build when old layers are pruned.
    for stage in (["--target=packages", f"--tag={IMAGE}-packages"], [f"--tag={IMAGE}"]):
        output_of(buildah("bud", *options, *stage, str(ROOT)), _with_proxies())
    output_of(buildah("rmi", "--prune"))


def _base_image() -> str:
    source = Path(os.environ.get("CONTAINER_BASE") or _minimal_debian()).resolve()
    version = hashlib.sha256(f"{source} {source.stat().st_mtime}".encode()).hexdigest()[:12]
    name = f"localhost/base:{version}"
    if name not in output_of(buildah("images", "--format={{.Name}}:{{.Tag}}")).split():
        container = output_of(buildah("from", "scratch"))
        output_of(buildah("add", container, str(source), "/"))
        output_of(buildah("commit", "--rm", "--format=docker", container, name))
    return name


def _minimal_debian() -> Path:
    archive = FOLDER / "debian-12.tar"
    if not archive.exists():
        wanted = ["Created-By: Packages", "Origin: Debian", "Label: Debian"]
        mirrors = output_of(["apt-get", "indextargets", "--format=$(REPO_URI)", *wanted]).split()
        unfinished = archive.with_name("unfinished.tar")
        program = find_program("mmdebstrap", "mmdebstrap")
        output_of(
            [
                program,
                "--variant=apt",
                "--include=passwd",
                "bookworm",
                str(unfinished),
                *mirrors[:1],
            ],
            _with_proxies(),
        )
        unfinished.replace(archive)
    return archive


def _with_proxies() -> dict[str, str]:
    """Return the environment plus apt's proxies. buildah passes proxy variables on to each step."""
    proxies = {
        f"{scheme}_proxy": output_of(
            ["apt-config", "dump", "--format=%v%n", f"Acquire::{scheme}::Proxy"]
        ).partition("\n")[0]
        for scheme in ("http", "https")
    }
    return {**{name: url for name, url in proxies.items() if "://" in url}, **os.environ}


def _mounts() -> dict[str, Path]:
    """Return the files that give a build step this machine's package sources, by mount point."""
    configured = _pip_configuration()
    pip = {name: configured[name] for name in _PIP_OPTIONS if name in configured}
    places = [Path(word.removeprefix("file://")) for word in " ".join(pip.values()).split()]
    # A local index links to files in a folder beside it.
    folders = [place.parent if place.name == "simple" else place for place in places]
    mounts = {str(folder): folder for folder in folders if folder.is_absolute() and folder.exists()}
    files = {}
    if certificates := configured.get("cert") or ssl.get_default_verify_paths().cafile:
        mounts[CERTIFICATES] = Path(certificates).resolve()
        pip["cert"] = CERTIFICATES
        files[APT_SETTINGS] = f'Acquire::https::CaInfo "{CERTIFICATES}";\n'
    files[PIP_SETTINGS] = "[global]\n" + "".join(f"{key} = {text}\n" for key, text in pip.items())
    for target, text in files.items():
        mounts[target] = FOLDER / Path(target).name
        mounts[target].write_text(text)
    return mounts


def _pip_configuration() -> dict[str, str]:
    lines = output_of([sys.executable, "-m", "pip", "config", "list"]).splitlines()
    found = {key: ast.literal_eval(value) for key, _, value in (x.partition("=") for x in lines)}
    return {
        key.removeprefix(section): " ".join(value.split())
        for section in ("global.", "install.", ":env:.")  # later sections take precedence
        for key, value in found.items()
        if key.startswith(section)
    }
