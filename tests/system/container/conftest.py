"""Fixtures for the tests that run on a Docker engine. Each test file starts without containers."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.system.container import engine, guide, mirrors, official_images
from tests.system.container.engine import Engine
from tests.system.container.repository import UMASK, Repository


@pytest.fixture(scope="module")
def _engine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Engine]:
    with engine.running(tmp_path_factory.mktemp("engine")) as running:
        official_images.publish(running, tmp_path_factory.mktemp("images"))
        yield running


@pytest.fixture(scope="module")
def relay(_engine: Engine) -> Iterator[mirrors.Relay]:
    with mirrors.relayed(_engine) as running:
        yield running


@pytest.fixture(scope="module")
def docker(_engine: Engine, relay: mirrors.Relay) -> Iterator[Engine]:
    """Return an engine that can pull and build. The tests run on its network."""
    with _engine.network():
        yield _engine


@pytest.fixture(scope="module")
def repository(tmp_path_factory: pytest.TempPathFactory) -> Repository:
    """Return a repository with the files of this checkout."""
    made = Repository(tmp_path_factory.mktemp("repository") / "contest.git")
    made.add_checkout()
    return made


@pytest.fixture(scope="module")
def image(docker: Engine, repository: Repository, tmp_path_factory: pytest.TempPathFactory) -> str:
    """Build the image in a clone that has an operator's private files, and return its name."""
    clone = tmp_path_factory.mktemp("clone")
    private = "rm -f var .venv; mkdir var .venv; echo secret | tee .env var/key .venv/key"
    docker.run(f"{UMASK}; git clone {repository.url} .; {private}", cwd=clone)
    build = guide.command("installation", "docker build")
    docker.run(f"DOCKER_BUILDKIT=1 {build}", cwd=clone)  # the default from Docker 23 on
    return "pacman-tournament"
