"""Writes a recipe's files into a folder, in the form in which componentize-py gets them."""

from __future__ import annotations

from pathlib import Path

from pymw_bridge.interpreter import fastpaths
from pymw_bridge.interpreter.recipe import Recipe
from pymw_bridge.interpreter.reproducible import startup
from pymw_bridge.interpreter.reproducible.stripping import without_comments, without_documentation

_BUILD_IMPORTS = "pymw_bridge/interpreter/guest/build_imports.py"


def write_inputs(recipe: Recipe, packages: Path | None, folder: Path) -> list[str]:
    """Fill `folder`, and return the names of the subfolders that form the module search path.

    componentize-py links the libraries of a folder in the file system's order, which determines
    their addresses. Each library therefore gets its own folder, and is named after its full module
    name.
    """
    files = {name: _stripped(recipe, name) for name in recipe.files}
    libraries = {
        startup.FILE_NAME: startup.build_library(files.pop(_BUILD_IMPORTS)),
        fastpaths.SCRATCH_FILE: fastpaths.scratch_library(),
    }
    for name, data in _files_in(packages).items():
        if name.endswith(".so"):
            libraries[name.replace("/", ".")] = data
        else:
            files[name] = data
    subfolders = [files, *({name: libraries[name]} for name in sorted(libraries))]
    (folder / "world.wit").write_bytes(recipe.world)
    for number, contents in enumerate(subfolders):
        for name, data in contents.items():
            path = folder / str(number) / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(data)
    return [str(number) for number in range(len(subfolders))]


def _stripped(recipe: Recipe, name: str) -> bytes:
    if not name.endswith(".py"):
        return recipe.files[name]
    strip = without_comments if name.startswith(recipe.documented) else without_documentation
    return strip(recipe.files[name].decode()).encode()


def _files_in(folder: Path | None) -> dict[str, bytes]:
    if folder is None:
        return {}
    paths = filter(Path.is_file, folder.rglob("*"))
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in paths}
