"""What the tests do to volunteers' computers beyond what the client itself offers."""

from __future__ import annotations

from pathlib import Path
from urllib.parse import urlsplit

from pymw_bridge.interpreter.images import Image
from tests.packaging.host.native import bring_code
from tests.pymw_bridge.boinc.real_client import RealClient, Task


def project_folder(client: RealClient, url: str) -> Path:
    """Where a client keeps the files of a project, from when it has attached."""
    where = urlsplit(url)
    name = f"{where.netloc}{where.path}".strip("/").replace("/", "_").replace(":", "_")
    return client.folder / "projects" / name


def attach(client: RealClient, url: str, key: str, image: Image) -> None:
    """Attach a computer that has played in this runtime image before."""
    client.attach(url, key)
    folder = project_folder(client, url)
    client.wait_for(folder.is_dir, "the project has a folder")
    bring_code(image, folder / "pymw_code")


def under_way(client: RealClient) -> Task | None:
    """A task that is being computed and has told how far it is."""
    running = (task for task in client.tasks() if task.active == "EXECUTING")
    return next((task for task in running if 0 < task.fraction_done < 1), None)
