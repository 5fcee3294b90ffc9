"""What the code makes of each input: a flat dictionary, or None if it refuses the input or asks.

These functions also run on earlier releases, so they use only entry points that those have too.
"""

import io
import re
import shlex
import tempfile
import zipfile
from contextlib import chdir, contextmanager, redirect_stdout, suppress
from dataclasses import asdict
from decimal import Decimal
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from unittest.mock import Mock

from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import transaction
from django.test import Client

from pacman_engine.layout import layout_names
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.library_upload import find_library, read_library_upload
from tests.compatibility import commands, inputs
from tests.compatibility.commands import plain
from tournament.classroom.grades.manual.import_plan import plan_import
from tournament.classroom.grades.manual.sheet import read_file
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.document import write_parts
from tournament.classroom.submission_downloads.contents import Person
from tournament.classroom.submission_import.people_matching import SubmitterMatcher
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import FIRST, Enrolment
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.selectors import game_of
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import parse_options
from tournament.processes.run.tournament_settings import tournament_settings

_TRIAL = "pacman_engine.teams.upload.library_trial"
_RUN_OPTIONS = """submissions out private library baselines exclude main skip_late seed interface
    gifs dry_run check_only""".split()  # noqa: SIM905


@contextmanager
def _undone():
    with transaction.atomic():
        yield
        transaction.set_rollback(True)


@contextmanager
def _in_folder(files):
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        for name, text in files.items():
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            Path(name).write_bytes(text.encode())
        yield


def _layouts(names):
    built_in = set(layout_names())
    return ["all built-in", *sorted({*names} - built_in)] if built_in <= {*names} else sorted(names)


def _settings(fields):
    limits = {f"{name} limit": value for name, value in fields["limits"].items()}
    others = {name: value for name, value in fields.items() if name != "limits"}
    return plain(others | limits | {"layouts": _layouts(fields["layouts"])})


def _marks(marks):
    return {f"marks {name}": plain(value) for name, value in marks.items()}


def run(text, options=""):
    files = {**inputs.FILES_BESIDE, "course.toml": text}
    paths = [] if "submissions" in text else ["teams"]
    with _in_folder(files), _undone(), redirect_stdout(io.StringIO()), suppress(RunError):
        found = parse_options([*paths, *shlex.split(options), "--config", "course.toml"], "")
        meaning = _settings(tournament_settings(found))
        if marks := found.marks:
            parts = write_parts(marks.scheme.parts, marks.names.__getitem__)
            meaning |= _marks({"parts": parts, "most": marks.scheme.most, **marks.rules})
        return meaning | {name: plain(getattr(found, name)) for name in _RUN_OPTIONS}
    return None


def run_layouts(text, options):
    return (found := run(text, options)) and {"layouts": found["layouts"]}


def _enrolled(username, **fields):
    user = User.objects.create(username=username, email=f"{username}@uni.example")
    return Enrolment.objects.update_or_create(course_id=FIRST, user=user, defaults=fields)[0]


def site(text):
    """Return the game after the import, and the first values of the tournament's form."""
    with _undone():
        client = Client()
        client.force_login(_enrolled("owner", role="owner").user)
        client.post("/instructor/game/import/", {"text": text})
        game = asdict(GameFields.of(game_of(FIRST)))
        file = SimpleUploadedFile("course.toml", text.encode())
        if (preview := client.post("/instructor/game/import/", {"file": file})).status_code != 200:
            return None
        done = preview.context["done"]
        settings = done.settings | {"baselines": len(done.settings.get("baselines", ()))}
        return _settings(game | settings) | _marks(done.marks)


def _origins(library, files):
    """Return the file that teams find at each path. Each source ends with its own path."""
    found = {
        path: re.search(rb"# (\S+)$", data)[1].decode() if path.endswith(".py") else "data"
        for path, data in library.files.items()
    }
    assert set(found.values()) <= {"data", *files}
    return found


def _signed(files):
    return {path: text + f"# {path}" * path.endswith(".py") for path, text in files.items()}


def library_folder(files):
    inside = {f"library/{path}": text for path, text in _signed(files).items()}
    with _in_folder(inside), suppress(ArchiveError):
        library = find_library(Path("library"))
        if find_spec(_TRIAL):
            import_module(_TRIAL).try_imports(library, current_image())
        return _origins(library, files)
    return None


def library_zip(files):
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for path, text in _signed(files).items():
            archive.writestr(f"library/{path}", text)
    with suppress(ArchiveError):
        return _origins(read_library_upload(data.getvalue(), "library.zip"), files)
    return None


def _enrol(roster):
    names = (name.split(" ") for name in roster)
    return [
        _enrolled(f"s{at}", role="student", first_name=first.replace("_", " "), last_name=last)
        for at, (first, last) in enumerate(names)
    ]


def marks_table(roster, typed):
    with _undone():
        _enrol(roster)
        column = Grading.objects.create(course_id=FIRST, name="Report", manual_maximum=Decimal(20))
        plan = plan_import(column, read_file(f'Name,Report\n"{typed}",12\n'.encode(), "Report"))
        return {"students": [*map(str, plan.awards)]} if plan.is_complete else None


def submitter(roster, typed):
    with _undone():
        team = Mock(key="moodle:1", people=[Person(name=typed)])
        (match,) = SubmitterMatcher(_enrol(roster)).match(team)
        return match.person and {"students": [str(match.person)]}


def _guide_files():
    examples = (path.read_text("utf-8") for path in sorted(Path("examples").rglob("*.toml")))
    texts = [*re.findall(r"```toml\n(.*?)```", commands.guide(), re.DOTALL), *examples]
    return [re.sub(r"(?m)^(#.*)?\n", "", text) for text in texts]


def _listed(interpret, named):
    def of(name):
        given = named[name]
        return interpret(*given) if isinstance(given, tuple) else interpret(given)

    return named.keys, of


KINDS = {
    "abbreviations": (commands.abbreviations, commands.abbreviation),
    "guide-commands": (commands.guide_commands, commands.command_line),
    "guide-files-in-run": (_guide_files, run),
    "guide-files-on-site": (_guide_files, site),
    "run": _listed(run, inputs.RUNS),
    "run-layouts": _listed(run_layouts, inputs.LAYOUT_RUNS),
    "site": _listed(site, inputs.COURSE_FILES | inputs.LAYOUT_FILES),
    "library-folder": _listed(library_folder, inputs.LIBRARIES),
    "library-zip": _listed(library_zip, inputs.LIBRARIES),
    "marks-table": _listed(marks_table, inputs.NAMES),
    "submitter": _listed(submitter, inputs.NAMES),
}
"""For each kind of input, functions that return this version's inputs, and the meaning of one."""
LISTED = [kind for kind in KINDS if not kind.startswith(("abbreviations", "guide"))]
