"""The site's commands are tested with the API client's fixtures."""

from tests.pacman_engine.client.conftest import cli, closed_url, gateway, start_server

__all__ = ["cli", "closed_url", "gateway", "start_server"]
