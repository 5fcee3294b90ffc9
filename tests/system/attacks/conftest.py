"""Fixtures for attack tests: the sandbox backends, and a folder and port that must be
unreachable.
"""

from __future__ import annotations

import socket
from collections.abc import Iterator
from pathlib import Path

import pytest

from pacman_engine.teams.backends import require_backend


@pytest.fixture
def canary(tmp_path: Path) -> Path:
    """Return a folder outside the sandbox that contains a file named `secret`."""
    folder = tmp_path / "canary"
    folder.mkdir()
    (folder / "secret").write_text("the host's own")
    return folder


@pytest.fixture
def listener() -> Iterator[socket.socket]:
    """Yield a listening socket outside the sandbox. Fail the test if anything connects to it."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.setblocking(False)
        yield server
        with pytest.raises(BlockingIOError):
            server.accept()


@pytest.fixture(params=["wasm", "native"])
def backend(request: pytest.FixtureRequest) -> str:
    """Run the test once for each backend that is designed for untrusted code.

    Never run attack tests on any other backend.
    """
    name: str = request.param
    require_backend(name)
    return name
