"""Fixtures that build the container image and create containers from it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.system.container import image
from tests.system.container.containers import Container


@pytest.fixture(scope="session")
def built_image() -> None:
    image.build()


@pytest.fixture
def new_container(built_image: None, tmp_path: Path) -> Iterator[Callable[[str], Container]]:
    """Return a factory for containers. Each has an empty data volume, and all share `/backups`."""
    with ExitStack() as stack:

        def create(name: str) -> Container:
            container = Container(tmp_path / name, tmp_path / "backups")
            stack.callback(container.remove)
            return container

        yield create
