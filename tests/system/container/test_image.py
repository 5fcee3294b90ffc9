"""Tests for the container image without Compose: its contents, entry point and health check."""

from __future__ import annotations

import json
from collections.abc import Callable

import pytest

from tests.system.container.engine import Engine

pytestmark = [pytest.mark.conda, pytest.mark.container, pytest.mark.xdist_group("container")]

Run = Callable[..., str]


@pytest.fixture
def run(docker: Engine, image: str, request: pytest.FixtureRequest) -> Run:
    """Return a function that runs a command in a new container, on the test's own data volume."""
    options = f"--rm --network none --cap-drop ALL --volume {request.node.name}:/data"
    return lambda *command: docker.run(f'docker run {options} {image} "$@"', *command)


def test_the_image_has_no_compiler_data_or_settings(docker: Engine, image: str, run: Run) -> None:
    names = ("var", ".env", ".git", ".venv", "tests", "compose.yaml")
    unwanted = ["/usr/bin/gcc", *(f"/app/{name}" for name in names)]
    listing = 'for name; do [ ! -e "$name" ] || echo "$name"; done'
    assert run("sh", "-c", listing, "sh", *unwanted) == ""
    assert run("find", "/app", "/opt/venv", "-writable", "-print", "-quit") == ""
    (details,) = json.loads(docker.run(f"docker image inspect {image}"))
    assert not [name for name in details["Config"]["Env"] if "proxy" in name.lower()]


def test_the_health_check_fails_without_a_web_server(docker: Engine, image: str) -> None:
    options = "--network none --health-interval 1s --health-start-period 1ms --health-retries 1"
    container = docker.run(f"docker run --detach {options} {image} sleep infinity")

    def health() -> str:
        return docker.run("docker inspect --format '{{json .State.Health}}' $1", container)

    docker.wait_for(lambda: '"unhealthy"' in health(), "the container is unhealthy", health)
    assert "The web server does not answer" in health()


def test_the_volume_keeps_the_runtime_images_of_earlier_versions(run: Run) -> None:
    earlier = "from pacman_engine.runtime import store; print(store().add(b'old', 'old').sha256)"
    old = run("python", "-c", earlier)
    kept = run("sh", "-c", "ls var/images/*.wasm")
    assert kept.count(".wasm") == 2
    assert old in kept
    assert run("sh", "-c", "cd /app/runtime-images && ls *.wasm") in kept


def test_a_rebuilt_image_does_not_replace_the_runtime_image_in_the_volume(run: Run) -> None:
    imports = "from pacman_engine.runtime import *; "
    earlier_build = run("python", "-c", imports + "print(store().add(b'', recipe().key))")
    assert run("python", "-c", imports + "print(current_image())") == earlier_build
