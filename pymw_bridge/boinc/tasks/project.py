"""Where a project is at home: what a master needs of it besides its rows."""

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
from pymw_bridge.boinc.transfer.compressed import compress
from pymw_bridge.boinc.transfer.uploads import output_path
from pymw_bridge.boinc.validation.daemon import Daemon, OnDistrust
from pymw_bridge.boinc.validation.output_check import DocumentJudge, Judge
from pymw_bridge.errors import InterfaceException
from pymw_bridge.interpreter.images import Image, ImageStore

__all__ = ["Resources", "stand_alone"]


@dataclass(frozen=True, slots=True)
class Resources:
    """A project with its folders and its ways.

    `uploads` is the folder of outputs; `locate` tells where an input file lies and `stage` puts it
    there; `judge` reads outputs. `function_image` gives the image that functions run in. `entries`
    are the "module:name" that the worker of `app_name` holds. `close` is called when the master is
    done with it. See `Daemon` for the rest.
    """

    store: Store
    settings: ProjectSettings
    uploads: Path
    locate: Callable[[InputFile], Path]
    stage: Stage
    function_image: Callable[[], Image]
    judge: Judge = DocumentJudge()  # noqa: RUF009 - it has no state
    app_name: str = "pymw"
    entries: Collection[str] = ()
    on_distrust: OnDistrust | None = None
    admitted: Callable[[Collection[int]], Collection[int]] | None = None
    delete: Callable[[InputFile | Path], None] | None = None
    close: Callable[[], None] = lambda: None

    def output(self, result_name: str) -> Path:
        """Where the output of a result lies."""
        return output_path(self.uploads, result_name)

    def daemon(self) -> Daemon:
        """Who decides what becomes of workunits."""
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
        """Who makes workunits of tasks."""
        return Submitter(
            self.settings,
            app_name=self.app_name,
            entries=self.entries,
            stage=self.stage,
            function_image=self.function_image,
        )


def stand_alone(folder: str | os.PathLike[str] | None = None) -> Resources:
    """A project in a folder, by default the one that `Project.open` takes; InterfaceException if
    there is none."""
    try:
        project = Project.open(folder)
    except ProjectError as error:
        raise InterfaceException("the 'boinc' interface needs a project", str(error)) from error

    def stage(file: InputFile, content: bytes | Path) -> None:
        place = project.keep(file.name, content)
        if file.sticky:
            compress(place)

    return Resources(
        store=project.store,
        settings=project.settings,
        uploads=project.uploads,
        locate=project.locate,
        stage=stage,
        function_image=partial(function_image, ImageStore(project.folder / "images")),
        close=project.close,
    )
