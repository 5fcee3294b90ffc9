"""Validation of the tournament's options with the site's own forms."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import transaction
from django.http import QueryDict
from django.utils.datastructures import MultiValueDict

from pacman_engine.layout import RANDOM_PREFIX, layout_names
from pacman_engine.layout_file import MAX_BYTES
from tournament.core.sandbox_backends import backend_status
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import FIRST
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.layouts.services import add_layout
from tournament.processes.run import output
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import FORM_FIELDS, Options, flag
from tournament.web.layouts.forms import LayoutForm
from tournament.web.tournaments.forms import TournamentForm

_SETTINGS = ("name", "rules", "backend", "layouts", "length", "limits",
             "system", "rounds", "group_size", "finalists")  # fmt: skip
_FLAGS = {"layouts": "--layouts"} | {field: flag(option) for option, field in FORM_FIELDS.items()}


@transaction.atomic
def tournament_settings(options: Options) -> dict[str, Any]:
    """Return the keyword arguments for `create_tournament`, and store the options' layout files.

    Raises RunError, naming the option, if a value is invalid.
    """
    backend = options.form["backend"]
    if backend != "wasm" and (missing := backend_status(backend).missing):
        raise RunError(f"--sandbox: {missing}")
    # Earlier runs no longer need their layouts, because each job's spec contains the text.
    CourseLayout.objects.filter(course=lock(FIRST)).delete()
    blank = TournamentForm()
    data = {field.name: field.value() for field in blank} | options.form
    if options.layouts:
        names = list(dict.fromkeys(_layout_names(options.layouts)))
        seeds = [name.removeprefix(RANDOM_PREFIX) for name in names if _is_maze(name)]
        data["layouts"] = sorted(name for name in names if not _is_maze(name))
        data["mazes"] = ",".join([options.form.get("mazes", ""), *seeds])
    if "warning" not in options.form:
        data["warning"] = _default_warning(data)
    form = TournamentForm(data)
    # The teams are not known yet, so errors about their number are left to the start.
    for name, errors in form.errors.items():
        if name not in ("system", "teams", "baselines"):
            raise RunError(f"{_FLAGS.get(name, name)}: {errors[0]}")
    form.cleaned_data["system"] = data["system"]
    return {name: value for name, value in form.values().items() if name in _SETTINGS}


def _default_warning(data: dict[str, Any]) -> str:
    """Return the default warning threshold, lowered to the move limit if that limit is shorter."""
    move = TournamentForm(data)
    move.is_valid()
    return f"{min(float(data['warning']), move.cleaned_data.get('move', float('inf'))):g}"


def _is_maze(name: str) -> bool:
    return name.startswith(RANDOM_PREFIX) and name != RANDOM_PREFIX


def _layout_names(values: Sequence[str]) -> Iterator[str]:
    """Yield the name of each layout in the values of `--layouts`, adding files to the course."""
    added: set[Path] = set()
    for value in values:
        parts = [value] if os.path.exists(value) else [part.strip() for part in value.split(",")]
        for text in filter(None, parts):
            if text.lower() in layout_names() and not os.path.isfile(text):
                yield text.lower()
            elif _is_maze(text) and not os.path.exists(text):
                yield text
            else:
                files = [one for one in _layout_files(text) if one.resolve() not in added]
                added.update(one.resolve() for one in files)
                yield from map(_add_layout, files)


def _layout_files(text: str) -> list[Path]:
    path = Path(os.path.expanduser(text))
    if path.is_file():
        return [path]
    files = [one for one in path.glob("[!.]*") if one.suffix.lower() == ".lay"]
    if not files:
        raise RunError(
            f"--layouts: {text} is not a layout file, a folder of .lay files or a built-in layout. "
            f"The built-in layouts are {', '.join(layout_names())}."
        )
    return sorted(files)


def _add_layout(path: Path) -> str:
    with path.open("rb") as file:
        upload = SimpleUploadedFile(path.name, file.read(MAX_BYTES + 1))
    form = LayoutForm(QueryDict(), MultiValueDict({"file": [upload]}))
    if not form.is_valid() or form.layout is None:
        raise RunError(f"--layouts: {path}: {next(iter(form.errors.values()))[0]}")
    output.write(*(f"Note: {path}: {remark}" for remark in form.remarks))
    return add_layout(name=form.cleaned_data["name"], layout=form.layout, actor=None).name
