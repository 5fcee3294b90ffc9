"""Whole jobs with the native worker and the image that volunteers get: as the engine plays them."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest

from pymw_bridge.boinc.documents import WorkunitDocument, read_output
from pymw_bridge.interpreter.constants import WASMTIME
from pymw_bridge.interpreter.images import Image
from tests.small_address_space import code_of

from .host.component import compiler
from .host.native import BUILT, LIBRARY, ROOT, host
from .native_worker import native_worker
from .sample_job import digests, own_job
from .service import DATA, give_away, in_service
from .volunteer import Volunteer, until

pytestmark = pytest.mark.stack
WINDOWS = "windows_x86_64"
FOR_WINE = ROOT / "tests" / "packaging" / "wine"
AS_BUILT = ("-O2", "-s")  # so that the C library for Windows need not be compiled again


@pytest.fixture(scope="module")
def own(runtime_image: Image, tmp_path_factory: pytest.TempPathFactory) -> Any:
    return own_job(runtime_image, tmp_path_factory.mktemp("own"))


class Serving(Volunteer):
    """A machine whose client runs as Debian's service does, and holds addresses against swap."""

    def __init__(self, base: Path, worker: Path, own: Any, image: Image) -> None:
        super().__init__(base, seen_as=DATA, version=(8, 2, 15))
        spec, archive, _ = own
        shutil.copy(worker, self.project / worker.name)
        command = [f"../../projects/{self.project.name}/{worker.name}"]
        self.command = in_service(command, data=self.project.parents[1], folder="slots/0")
        self.document = WorkunitDocument(
            "pacman_engine.job:play_job",
            args=[spec],
            files={"in_1": archive.name},
            image=image.sha256,
            wasmtime=WASMTIME,
        )
        self.task(self.document)
        self.link("in_1", "p_0123", archive.read_bytes())
        self.link("image", "image_0123", image.path.read_bytes())

    def started(self, **options: Any) -> Any:
        give_away(self.project.parents[1])
        return super().started(**options)


@pytest.fixture
def machine(tmp_path: Path, own: Any, runtime_image: Image) -> Serving:
    """A machine that has played with this image before."""
    serving = Serving(tmp_path, host(), own, runtime_image)
    library = serving.project / "library_0123"
    library.unlink()
    shutil.copy(LIBRARY, library)
    code = serving.project / "pymw_code"
    code.mkdir(mode=0o700)
    shutil.copy(code_of(runtime_image), code / f"{runtime_image.sha256[:32]}-few.code")
    return serving


def test_it_plays_where_nothing_but_the_data_directory_can_be_written(
    machine: Serving, own: Any
) -> None:
    with machine.started() as worker:
        until(machine.output.exists, "its result")  # now it waits to be heard
        states = [Path(f"/proc/{pid}/status").read_text() for pid in machine.processes()]
        assert (machine.end_of(worker), machine.log.read_text()) == (0, "")
    peak = max(int(state.partition("VmPeak:")[2].split()[0]) * 1024 for state in states)
    assert 0.2e9 < peak < 0.38e9  # three quarters of 512 MB of swap
    assert machine.marks() == {"boinc_finish_called": "0\n"}
    assert digests(machine.result().value) == own[2]
    assert len(list((machine.project / "pymw_code").glob("*.code"))) == 1


def test_teams_play_in_the_sandbox_or_not_at_all(machine: Serving) -> None:
    spec = {**machine.document.args[0], "backend": "none"}
    machine.task(WorkunitDocument("pacman_engine.job:play_job", args=[spec]))
    status, errors = machine.run()
    assert status == 206
    assert "wasm backend, but the job asks for 'none'" in errors


def test_what_the_service_forbids_is_forbidden_in_this_test(machine: Serving) -> None:
    """Or the first one would say nothing."""
    data = machine.project.parents[1]
    give_away(data)

    def touches(path: str) -> bool:
        command = in_service(["touch", path], data=data, folder="slots/0")
        return subprocess.run(command, capture_output=True).returncode == 0

    forbidden = ("/tmp", "/usr", "/home", "/var/lib", "/etc")
    assert not any(touches(f"{folder}/x") for folder in forbidden)
    assert touches("x")


def test_the_worker_for_windows_plays_the_same_job(
    tmp_path: Path, own: Any, runtime_image: Image
) -> None:
    machine = Serving(tmp_path, windows_program(tmp_path), own, runtime_image)
    shutil.copy(next((tmp_path / "built").rglob("*.dll")), machine.project / "library_0123.dll")
    machine.link("library", "library_0123.dll")
    (machine.slot / "boinc_mmap_file").unlink()
    client = for_wine(machine.project)
    code = machine.project / "pymw_code" / f"{runtime_image.sha256[:32]}.code"
    code.parent.mkdir(mode=0o700)
    kept = BUILT / f"windows-{code.name}"
    if kept.exists():  # the image is compiled once
        shutil.copy(kept, code)
    told = in_wine(
        [str(client), f"..\\..\\projects\\{machine.project.name}\\pyboinc.exe"], machine.slot
    )
    errors = (machine.slot / "stderr.txt").read_text()
    assert (told, errors) == ("it stood still\nit ended with 0 and had told all\n", "")
    assert machine.marks() == {"boinc_finish_called": "0\n"}
    assert digests(read_output(machine.output, 64_000_000).value) == own[2]
    if not kept.exists():
        shutil.copy(code, kept)


def windows_program(folder: Path) -> Path:
    worker = native_worker(folder / "built", WINDOWS)
    return worker.folder / worker.files[WINDOWS][0].path


def for_wine(folder: Path) -> Path:
    """The client's part, and beside the worker a library that wine 8 lacks."""
    missing = ["-shared", "-nostdlib", "-Wl,--entry=DllMain", FOR_WINE / "bcryptprimitives.c"]
    built = {
        "bcryptprimitives.dll": [*missing, "-ladvapi32"],
        "client.exe": [FOR_WINE / "client.c"],
    }
    for name, options in built.items():
        command = [*compiler(), "-target", "x86_64-windows-gnu", *AS_BUILT, *options]
        subprocess.run([*command, "-o", folder / name], check=True)
    return folder / "client.exe"


def in_wine(command: list[str], folder: Path) -> str:
    """What a program for Windows prints; nothing of wine is left running."""
    own = {"WINEPREFIX": str(BUILT / "wine"), "WINEDLLOVERRIDES": "mscoree,mshtml="}
    environment = {**os.environ, **own, "WINEDEBUG": "-all", "DISPLAY": ""}
    try:
        done = subprocess.run(
            ["wine", *command], cwd=folder, env=environment, stdout=subprocess.PIPE, text=True
        )
        return done.stdout
    finally:
        subprocess.run(["wineserver", "--kill"], env=environment)
