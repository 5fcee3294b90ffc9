"""Tests that the native worker, with the real runtime image, gives the engine's job results."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest

from pymw_bridge.boinc.task_documents import WorkunitDocument, read_output
from pymw_bridge.interpreter.constants import WASMTIME
from pymw_bridge.interpreter.images import Image
from tests.small_address_space import compile_for_small_address_space
from tests.wine import add_missing_library, compile_for_windows, wine_environment

from .debian_service import DATA, chown_to_service_user, in_service
from .host.native_host import BUILT, LIBRARY, host
from .native_worker import native_worker
from .sample_job import digests, make_sample_job
from .volunteer_machine import Volunteer, until

pytestmark = pytest.mark.stack
WINDOWS = "windows_x86_64"


@pytest.fixture(scope="module")
def own(runtime_image: Image, tmp_path_factory: pytest.TempPathFactory) -> Any:
    return make_sample_job(runtime_image, tmp_path_factory.mktemp("own"))


class ServiceVolunteer(Volunteer):
    """A simulated volunteer's machine whose BOINC client runs with the restrictions of Debian's
    service.

    The client counts a task's address space against its swap limit.
    """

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
        chown_to_service_user(self.project.parents[1])
        return super().started(**options)


@pytest.fixture
def machine(tmp_path: Path, own: Any, runtime_image: Image) -> ServiceVolunteer:
    """Return a host that already has compiled machine code for the runtime image."""
    serving = ServiceVolunteer(tmp_path, host(), own, runtime_image)
    library = serving.project / "library_0123"
    library.unlink()
    shutil.copy(LIBRARY, library)
    code = serving.project / "pymw_code"
    code.mkdir(mode=0o700)
    shutil.copy(
        compile_for_small_address_space(runtime_image),
        code / f"{runtime_image.sha256[:32]}-few.code",
    )
    return serving


def test_a_job_runs_when_only_the_data_directory_is_writable(
    machine: ServiceVolunteer, own: Any
) -> None:
    with machine.started() as worker:
        # The worker stays alive until the client reads its last status.
        until(machine.output.exists, "its result")
        states = [Path(f"/proc/{pid}/status").read_text() for pid in machine.processes()]
        assert (machine.wait_for_exit(worker), machine.log.read_text()) == (0, "")
    peak = max(int(state.partition("VmPeak:")[2].split()[0]) * 1024 for state in states)
    assert 0.2e9 < peak < 0.38e9  # three quarters of 512 MB of swap
    assert machine.exit_markers() == {"boinc_finish_called": "0\n"}
    assert digests(machine.result().value) == own[2]
    assert len(list((machine.project / "pymw_code").glob("*.code"))) == 1


def test_a_job_that_requests_no_sandbox_is_rejected(machine: ServiceVolunteer) -> None:
    spec = {**machine.document.args[0], "backend": "none"}
    machine.task(WorkunitDocument("pacman_engine.job:play_job", args=[spec]))
    status, errors = machine.run()
    assert status == 206
    assert "wasm backend, but the job asks for 'none'" in errors


def test_the_simulated_service_blocks_writes_outside_the_data_directory(
    machine: ServiceVolunteer,
) -> None:
    """Check the test setup.

    Without these restrictions, running a job in the simulated service would prove nothing.
    """
    data = machine.project.parents[1]
    chown_to_service_user(data)

    def touches(path: str) -> bool:
        command = in_service(["touch", path], data=data, folder="slots/0")
        return subprocess.run(command, capture_output=True).returncode == 0

    forbidden = ("/tmp", "/usr", "/home", "/var/lib", "/etc")
    assert not any(touches(f"{folder}/x") for folder in forbidden)
    assert touches("x")


def test_the_worker_for_windows_plays_the_same_job(
    tmp_path: Path, own: Any, runtime_image: Image
) -> None:
    machine = ServiceVolunteer(tmp_path, windows_program(tmp_path), own, runtime_image)
    shutil.copy(next((tmp_path / "built").rglob("*.dll")), machine.project / "library_0123.dll")
    machine.link("library", "library_0123.dll")
    (machine.slot / "boinc_mmap_file").unlink()
    client = build_wine_client(machine.project)
    code = machine.project / "pymw_code" / f"{runtime_image.sha256[:32]}.code"
    code.parent.mkdir(mode=0o700)
    cached_code = BUILT / f"windows-{code.name}"
    if cached_code.exists():  # Reuse the compiled image from an earlier run.
        shutil.copy(cached_code, code)
    stdout = run_in_wine(
        [str(client), f"..\\..\\projects\\{machine.project.name}\\pyboinc.exe"], machine.slot
    )
    errors = (machine.slot / "stderr.txt").read_text()
    assert (stdout, errors) == ("it stood still\nit ended with 0 and had told all\n", "")
    assert machine.exit_markers() == {"boinc_finish_called": "0\n"}
    assert digests(read_output(machine.output, 64_000_000).value) == own[2]
    if not cached_code.exists():
        shutil.copy(code, cached_code)


def windows_program(folder: Path) -> Path:
    worker = native_worker(folder / "built", WINDOWS)
    return worker.folder / worker.files[WINDOWS][0].path


def build_wine_client(folder: Path) -> Path:
    """Build the fake Windows client and a DLL that Wine 8 lacks, and return the client's path."""
    add_missing_library(folder)
    compile_for_windows("client.c", folder / "client.exe")
    return folder / "client.exe"


def run_in_wine(command: list[str], folder: Path) -> str:
    """Run a Windows program in Wine and return its stdout."""
    with wine_environment(BUILT / "wine", dict(os.environ)) as environment:
        done = subprocess.run(
            ["wine", *command], cwd=folder, env=environment, stdout=subprocess.PIPE, text=True
        )
    return done.stdout
