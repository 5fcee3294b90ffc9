"""The store, folders and callbacks through which a master uses a BOINC project."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from pymw_bridge.boinc.functions.image import function_image
from pymw_bridge.boinc.rows import InputFile
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.standalone.project import Project, ProjectError
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.tasks.submission import Stage, Submitter
from pymw_bridge.boinc.transfer.compression import compress
from pymw_bridge.boinc.transfer.uploads import output_path
from pymw_bridge.boinc.validation.daemon import Daemon, OnDistrust
from pymw_bridge.boinc.validation.output_check import DocumentJudge, Judge
from pymw_bridge.errors import InterfaceException
from pymw_bridge.interpreter.images import Image, ImageStore

__all__ = ["Resources", "open_standalone"]


@dataclass(frozen=True, slots=True)
class Resources:
    """Everything that a master needs to run tasks on a BOINC project.

    - `uploads` is the folder of output files.
    - `locate` returns the path of an input file, and `stage` stores an input file at that path.
    - `judge` checks output files.
    - `function_image` returns the runtime image for functions that are sent as source code.
    - `entries` lists the "module:name" functions that are built into the app `app_name`.
    - `withheld` selects, from the IDs of waiting workunits, those that the project keeps from every
      host that could take them. The server computes these without waiting.
    - `close` is called when the master has finished with the project.

    `Daemon` documents the remaining fields.
    """

    store: Store
    settings: ProjectSettings
    uploads: Path
    locate: Callable[[InputFile], Path]
    stage: Stage
    function_image: Callable[[], Image]
    judge: Judge = DocumentJudge()  # noqa: RUF009 - stateless
    app_name: str = "pymw"
    entries: Collection[str] = ()
    on_distrust: OnDistrust | None = None
    admitted: Callable[[Collection[int]], Collection[int]] | None = None
    delete: Callable[[InputFile | Path], None] | None = None
    withheld: Callable[[Collection[int]], Collection[int]] | None = None
    close: Callable[[], None] = lambda: None

    def output(self, result_name: str) -> Path:
        return output_path(self.uploads, result_name)

    def daemon(self) -> Daemon:
        """Create the `Daemon` that runs the project's transitioner, validator and file deleter."""
        return Daemon(
            self.store,
            self.judge,
            self.settings,
            outputs=lambda result: self.output(result.name),
            on_distrust=self.on_distrust,
            admitted=self.admitted,
            delete=self.delete,
        )

    def submitter(self) -> Submitter:
        return Submitter(
            self.settings,
            app_name=self.app_name,
            entries=self.entries,
            stage=self.stage,
            function_image=self.function_image,
        )


def open_standalone(folder: str | os.PathLike[str] | None = None) -> Resources:
    """Open the standalone project in `folder`, or in the default folder, and return its resources.

    Raises InterfaceException if there is no usable project.
    """
    try:
        project = Project.open(folder)
    except ProjectError as error:
        raise InterfaceException("the 'boinc' interface needs a project", str(error)) from error

    def stage(file: InputFile, content: bytes | Path) -> None:
        path = project.store_file(file.name, content)
        if file.sticky:
            compress(path)

    return Resources(
        store=project.store,
        settings=project.settings,
        uploads=project.uploads,
        locate=project.locate,
        stage=stage,
        function_image=partial(function_image, ImageStore(project.folder / "images")),
        close=project.close,
    )
