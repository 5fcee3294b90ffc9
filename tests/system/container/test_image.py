"""Tests for the container image: its contents, its first start, an upgrade and its other roles."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest

from pacman_engine.teams.upload.archive import builtin_team
from tests.pymw_bridge.celery.brokers import Redis, running
from tests.subprocesses import Program, find_program
from tests.system.container import image
from tests.system.container.containers import Container, image_config, process_in, stopping
from tournament.processes.doctor.mail import DOCKER_HOST_NAME
from tournament.web.pages.student_package import WHEEL

pytestmark = [pytest.mark.conda, pytest.mark.container, pytest.mark.xdist_group("container")]

PAGES = ["/", "/guide/installation/", "/static/guide/play.png", f"/kit/{WHEEL}"]
FETCH = """
import sys, urllib.request
for path in sys.argv[1:]:
    assert urllib.request.urlopen("http://127.0.0.1:8000" + path).read()
"""


def isolated(container: Container) -> list[str]:
    """Return a command line that runs the image with the restrictions in `compose.yaml`.

    buildah's chroot isolation can provide neither a read-only root file system nor namespaces, so
    this uses bubblewrap on the container's files. The container has no network except loopback.
    """
    config = image_config()
    user, group = config["User"].split(":")
    variables = [*config["Env"], *(f"{key}={text}" for key, text in container.settings.items())]
    inside = [
        *("--unshare-net", "--unshare-pid", "--as-pid-1", "--die-with-parent", "--cap-add", "ALL"),
        *("--dev", "/dev", "--proc", "/proc", "--bind", str(container.data), "/data"),
        *("--perms", "1777", "--tmpfs", "/tmp", "--perms", "1777", "--tmpfs", "/dev/shm"),
        *("--chdir", "/", "setpriv", f"--reuid={user}", f"--regid={group}", "--clear-groups"),
        *("--bounding-set=-all", "--inh-caps=-all", "--no-new-privs"),
        *("env", "-i", "-C", config["WorkingDir"], *variables),
        *config["Entrypoint"],
        *config["Cmd"],
    ]
    bwrap = find_program("bwrap", "bubblewrap")
    if os.geteuid() == 0:
        root = image.output_of(image.buildah("mount", container.name))
        return [bwrap, "--ro-bind", root, "/", *inside]
    # Other users can mount a container only in buildah's user namespace.
    script = ["sh", "-c", 'exec "$0" --ro-bind "$ROOT" / "$@"', bwrap, *inside]
    return image.buildah("unshare", f"--mount=ROOT={container.name}", "--", *script)


def execute(site: Program, *command: str) -> subprocess.CompletedProcess[str]:
    """Run a command in a running container, like `docker exec`."""
    enter = ["nsenter", f"--target={process_in(site, 'tini ')}", "--all", "--root", "--wd"]
    user, group = image_config()["User"].split(":")
    argv = [*enter, f"--setuid={user}", f"--setgid={group}", "env", "-i", *image_config()["Env"]]
    return subprocess.run([*argv, *command], capture_output=True, text=True)


def is_healthy(site: Program) -> bool:
    kind, *health_check = image_config()["Healthcheck"]["Test"]
    assert kind == "CMD"
    return execute(site, *health_check).returncode == 0


def test_the_image_has_no_compiler_data_or_build_settings(new_container):
    container = new_container("contents")
    unwanted = [image.CERTIFICATES, image.APT_SETTINGS, image.PIP_SETTINGS, "/usr/bin/gcc"]
    unwanted += [f"/app/{name}" for name in ("var", ".git", ".venv", "tests", "compose.yaml")]
    listing = 'for name; do [ ! -s "$name" ] || echo "$name"; done'  # mount points are empty
    assert container.run("sh", "-c", listing, "sh", *unwanted) == ""
    assert not [name for name in image_config()["Env"] if "proxy" in name.lower()]
    assert container.run("find", "/app", "/opt/venv", "-writable", "-print", "-quit") == ""


def test_the_site_starts_offline_and_keeps_its_keys_and_older_runtime_images(new_container):
    container = new_container("site")
    # The runtime image of an earlier version, which had other sources.
    earlier = "from pacman_engine.runtime import store; print(store().add(b'old', 'old').sha256)"
    old_image = container.run("python", "-c", earlier).strip()
    with Program(isolated(container)) as site, stopping(site):
        site.await_line(r"web.*started")
        site.await_true(lambda: is_healthy(site))
        status = execute(site, "cat", "/proc/1/status").stdout.split()
        assert status[status.index("Name:") + 1] == "tini"
        assert int(status[status.index("Uid:") + 1]) != 0
        assert int(status[status.index("CapBnd:") + 1], 16) == 0
        fetched = execute(site, "python", "-c", FETCH, *PAGES)
        assert fetched.returncode == 0, fetched.stderr
        doctor = execute(site, "EMAIL_HOST=127.0.0.1", "manage.py", "doctor")
        assert doctor.returncode == 0, doctor.stdout + doctor.stderr
        assert DOCKER_HOST_NAME in doctor.stdout
        check = execute(site, "python", "-m", "pacman_engine", "check", "baseline")
        assert check.returncode == 0, check.stdout + check.stderr
        assert not any("restarting" in line for line in site.lines), site.lines
    kept = ["sh", "-c", "cat var/secret_key && ls var/images/*.wasm"]
    before = container.run(*kept)
    with Program([*isolated(container), "--no-web"]) as site, stopping(site):
        site.await_line(r"worker.*started")
        assert not is_healthy(site)
    assert container.run(*kept) == before
    bundled = container.run("sh", "-c", "cd /app/runtime-images && ls *.wasm").strip()
    assert before.count(".wasm") == 2
    assert bundled in before
    assert old_image in before


def test_a_rebuilt_image_does_not_replace_the_runtime_image_in_the_volume(new_container):
    container = new_container("site")
    imports = "from pacman_engine.runtime import *; "
    earlier_build = container.run("python", "-c", imports + "print(store().add(b'', recipe().key))")
    assert container.run("python", "-c", imports + "print(current_image())") == earlier_build


def test_the_run_command_plays_on_a_lab_worker_in_another_container(new_container, tmp_path: Path):
    lab, instructor = new_container("lab"), new_container("instructor")
    for name in ("baseline", "greedy"):
        archive = builtin_team(name)
        save = f"mkdir -p teams/{name} && cat > teams/{name}/myTeam.py"
        instructor.run("sh", "-c", save, stdin=archive.files[archive.main].decode())
    # `run` plays the only pairing itself if the worker is still compiling after 30 seconds.
    lab.run("python", "-m", "pacman_engine", "image", "build")
    with running(Redis(tmp_path / "broker")) as broker:
        lab.settings["CELERY_BROKER_URL"] = instructor.settings["CELERY_BROKER_URL"] = broker.url
        with lab.running("manage.py", "worker", "--play", "--processes=1") as worker:
            worker.await_line("broker: redis://")
            options = ["--length=40", "--no-gifs", "--interface=celery"]
            instructor.run("manage.py", "run", "teams", *options)
            worker.await_line("play_job computed in")
    standings = json.loads(instructor.run("cat", "results/standings.json"))["standings"]
    assert len(standings) == 2
