"""Tests for reading a course's library, and for teams that use it."""

from __future__ import annotations

import io
import zipfile

import pytest

from pacman_engine.check import check_agent
from pacman_engine.job import JobError, check_result, job_spec, play_job
from pacman_engine.layout import load_layout
from pacman_engine.match.game import WrongLibrary
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.match.replay import verify
from pacman_engine.match.rerun import first_difference, rerun_match
from pacman_engine.rules import MODERN
from pacman_engine.teams.backends import opener
from pacman_engine.teams.diagnosis.native_only import imports, may_use
from pacman_engine.teams.faults import Side
from pacman_engine.teams.helper_teams import IdleTeam
from pacman_engine.teams.library import MAX_ANALYSED_BYTES, Library
from pacman_engine.teams.upload.archive import ArchiveError, TeamArchive
from pacman_engine.teams.upload.library_upload import (
    LIMITS,
    find_library,
    read_library_upload,
)
from tests import course_teams
from tests.pacman_engine.teams.conftest import attacker
from tests.timeouts import GENEROUS_LIMITS

LIBRARY = Library(
    {
        "helpers.py": b"NAME = 'library'\ndef fail():\n    return 1 / 0\n",
        "search/__init__.py": b"",
        "search/astar.py": b"from .queues import NAME\n",
        "search/queues.py": b"NAME = 'library'\n",
        "table.txt": b"library",
    }
)
NAMES = """
import helpers, pathlib, search.astar
print(helpers.NAME, search.astar.NAME, pathlib.Path("table.txt").read_text())"""
OWN = b"NAME = 'team'\n"
MANY = {f"src/{number}.txt": "" for number in range(LIMITS.files // 2)}


def zipped(files):
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return buffer.getvalue()


def team_with(body, files=(), folder=""):
    source = attacker(f"{body}\nreturn 'Stop'").files["myTeam.py"]
    return TeamArchive({f"{folder}myTeam.py": source, **dict(files)}, f"{folder}myTeam.py")


def log_of(team, backend="none", library=LIBRARY):
    spec = MatchSpec(load_layout("glowworm"), MODERN, "1", 0, 1, library=library)
    red, blue = Contestant("Red", opener(backend, team), {}), Contestant("Blue", IdleTeam, {})
    return play_match(spec, red, blue, limits=GENEROUS_LIMITS).logs[Side.RED]


def printed(log):
    assert log["fault"] is None
    return "".join(call["stdout"] for call in log["calls"]).split()


@pytest.mark.parametrize(
    "backend", ["none", "wasm", pytest.param("native", marks=pytest.mark.system)]
)
def test_a_team_uses_the_library_as_if_it_lay_beside_its_files(backend):
    assert printed(log_of(team_with(NAMES, folder="src/"), backend)) == ["library"] * 3


@pytest.mark.parametrize(
    ("files", "folder", "expected"),
    [
        ({"helpers.py": OWN}, "", "team library library"),
        ({"helpers/__init__.py": OWN}, "", "team library library"),
        ({"helpers/notes.txt": b"no code"}, "", "library library library"),
        ({"search/queues.py": OWN, "table.txt": b"team"}, "", "library team team"),
        ({"helpers.py": OWN}, "src/", "team library library"),
        ({"search/astar.py": OWN}, "src/", "library team library"),
    ],
)
def test_a_teams_own_file_wins(files, folder, expected):
    assert printed(log_of(team_with(NAMES, files, folder))) == expected.split()


def test_a_teams_module_or_file_hides_a_package():
    assert printed(log_of(team_with("import search; print(search.NAME)", {"search.py": OWN}))) == [
        "team"
    ]
    assert printed(log_of(team_with("print(os.path.isfile('search'))", {"search": b""}))) == [
        "True"
    ]


def test_an_error_in_the_library_points_to_the_teams_own_line():
    frames = log_of(team_with("import helpers; helpers.fail()"))["fault"]["traceback"]
    assert [(one["file"], one["own"]) for one in frames[-2:]] == [
        ("myTeam.py", True),
        ("helpers.py", False),
    ]


def test_the_check_needs_the_library_and_does_not_take_it_for_written_files():
    team = team_with(NAMES)
    assert check_agent(team, backend="none")["verdict"] == "rejected"
    report = check_agent(team, backend="none", library=LIBRARY)
    assert report["verdict"] == "ready"
    assert not any("writes to" in warning for warning in report["warnings"])


def test_numpy_is_needed_if_a_used_module_imports_it_unless_it_is_a_large_packages_option():
    lazy = b"def f():\n    import numpy\n"
    large = lazy + b"#" * MAX_ANALYSED_BYTES
    library = Library({"eager.py": b"import numpy\n", "lazy.py": lazy, "large/__init__.py": large})
    teams = [team_with(f"import {name}") for name in ("eager", "lazy", "large", "math")]
    assert [imports(team, "numpy", library) for team in teams] == [True, True, False, False]
    assert may_use(teams[2], "numpy", library)


def test_a_jobs_hashes_cover_the_library(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    archive, other = team_with(NAMES), Library({**LIBRARY.files, "table.txt": b"changed"})
    for one in (archive, LIBRARY, other):
        (tmp_path / f"{one.sha256}.zip").write_bytes(one.to_zip())
    team = {"name": "Team", "sha256": archive.sha256}
    common = {"tournament": "t", "job": "j", "red": team, "blue": team, "secret": "s"}
    common |= {"layouts": ["glowworm"], "length": 4, "backend": "none"}
    spec, other_spec = (job_spec(**common, library=one.sha256) for one in (LIBRARY, other))
    result = play_job(spec)
    assert check_result(spec, result) == []
    assert check_result(other_spec, result)
    assert check_result(job_spec(**common), result)

    replay = result["matches"][0]["replay"]
    assert (replay["faults"], verify(replay)) == ([], [])
    assert verify({**replay, "evidence": {**replay["evidence"], "library": other.sha256}})
    again = rerun_match(replay, [archive] * 2, None, library=LIBRARY)
    assert first_difference(replay, again) is None
    for wrong in (other, None):
        with pytest.raises(WrongLibrary):
            rerun_match(replay, [archive] * 2, None, library=wrong)

    (tmp_path / spec["library"]["file"]).write_bytes(other.to_zip())
    with pytest.raises(JobError, match="library does not have the SHA-256"):
        play_job(spec)


@pytest.mark.parametrize(
    ("files", "paths"),
    [
        ({"lib/a.py": "", "lib/.DS_Store": "", "__MACOSX/lib/._a.py": ""}, ["a.py"]),
        ({"lib\\helpers.py": "", "lib\\data\\a.txt": ""}, ["data/a.txt", "helpers.py"]),
        ({"pkg/__init__.py": "", "pkg-1.0.dist-info/RECORD": ""}, ["pkg/__init__.py"]),
        ({"pkg/a.py": "from pkg.b import c", "pkg/b.py": ""}, ["pkg/a.py", "pkg/b.py"]),
        ({"pkg/pkg/__init__.py": "", "pkg/a.py": "import pkg.x"}, ["a.py", "pkg/__init__.py"]),
        ({"a/x.py": "", "b/y.py": ""}, ["a/x.py", "b/y.py"]),
        ({"a.py": "", "a-1.dist-info/METADATA": ""}, ["a-1.dist-info/METADATA", "a.py"]),
        ({"a.py": "", ".venv/b-1.dist-info/METADATA": ""}, ["a.py"]),
        ({"a-1.data/purelib/a.py": "", "a-1.data/scripts/a": "", "a-1.dist-info/RECORD": ""},
         ["a.py"]),
        ({"a.py": "", "bin/a.exe": "MZ\0", "bin/own.txt": "", "share/a.1": "",
          "a-1.dist-info/RECORD": "../../bin/a.exe,,\r\n../../share/a.1,,"},
         ["a.py", "bin/own.txt"]),
        ({"a-1/setup.py": "import setuptools", "a-1/src/a/x.py": "", "a-1/tests/t.py": ""},
         ["a/x.py", "src/a/x.py"]),
        ({"setup.py": "import setuptools", "a.py": "", "docs/conf.py": ""}, ["a.py"]),
        ({"setup.py": "X = 3", "a.py": "", "tests/t.py": ""}, ["a.py", "setup.py", "tests/t.py"]),
        ({"src/a.py": "", "notes.txt": ""}, ["a.py", "notes.txt", "src/a.py"]),
        ({"src/a.py": "", "b.py": ""}, ["b.py", "src/a.py"]),
        ({"src/a.py": "from src import b", "pyproject.toml": ""}, ["pyproject.toml", "src/a.py"]),
    ],
)  # fmt: skip
def test_a_zipped_folder_is_installed_as_pip_would(files, paths):
    library = read_library_upload(zipped(files), "library.zip")
    assert sorted(library.files) == paths
    assert read_library_upload(library.to_zip(), "downloaded.zip") == library


@pytest.mark.parametrize(
    ("files", "named"),
    [
        ({"pyproject.toml": "[tool.ruff]", "src/a.py": "", "examples/b.py": ""}, []),
        ({"pyproject.toml": "[project]", "a.py": "", "tests/t.py": ""}, ["tests/"]),
        ({"pyproject.toml": "[project]", "b.py": "", "src/b.py": "x = 1"}, ["b.py"]),
    ],
    ids=range(3),
)
def test_whatever_teams_cannot_import_is_named(files, named):
    read_library_upload(zipped(files), "library.zip", notes := [])
    assert all(text in note for text, note in zip(named, notes, strict=True))


def test_teams_import_a_project_with_and_without_src():
    files = {"pyproject.toml": "[project]", "src/tools.py": OWN, "examples/demo.py": OWN}
    team = team_with(
        "import tools, src.tools as a, examples.demo as b; print(tools.NAME, a.NAME, b.NAME)"
    )
    library = read_library_upload(zipped(files), "library.zip")
    assert printed(log_of(team, "wasm", library)) == ["team"] * 3


def test_a_folder_and_its_zip_give_the_same_library(tmp_path):
    TeamArchive(LIBRARY.files, "").extract(tmp_path / "lib")
    (tmp_path / "lib.zip").write_bytes(zipped({f"lib/{k}": v for k, v in LIBRARY.files.items()}))
    assert find_library(tmp_path / "lib") == find_library(tmp_path / "lib.zip") == LIBRARY
    assert find_library(tmp_path / "lib/search").modules == ["search"]
    assert find_library(tmp_path / "lib/helpers.py").modules == ["helpers"]
    with pytest.raises(ArchiveError, match="Cannot read the library"):
        find_library(tmp_path / "missing")


def test_sources_saved_on_windows_work():
    source = "NAME = 'é'\r\n"
    files = {"a.py": source.encode("utf-16"), "b.py": source.encode("utf-8-sig")}
    library = read_library_upload(zipped(files), "library.zip")
    team = team_with("import a, b; print(a.NAME, b.NAME)")
    assert printed(log_of(team, library=library)) == ["é", "é"]


def test_syntax_that_only_the_sandboxes_python_knows_is_accepted():
    library = read_library_upload(b"def first[T](items: list[T]): return t'{items}'", "new.py")
    assert library.modules == ["new"]


@pytest.mark.parametrize(
    ("files", "message"),
    [
        ({"old.py": "x = 1\nprint 'hello'"}, "'old.py', line 2, does not compile"),
        ({"setup.cfg": "", "a.py": "", "examples/b.py": "print 1"}, "examples/b.py"),
        ({"setup.cfg": "", "src/a.py": "", **MANY}, "src/"),
        ({"util.py": "", "a.py": ""}, "agent API. Remove or rename util.py"),
        ({"contest/capture.py": "", "a.py": ""}, "agent API"),
        ({"game/__init__.py": ""}, "agent API"),
        ({"a.py": "", "fast.so": ""}, "pure Python"),
        ({"notes.txt": "text"}, "no Python module"),
        ({}, "no Python module"),
        ({"../a.py": ""}, "a.py"),
        ({"a.py": "", "A.py": ""}, "a.py"),
        ({"a.py": "#" * (LIMITS.unpacked_bytes + 1)}, "10.0 MB"),
        ({f"m{n}.py": "" for n in range(LIMITS.files + 1)}, "2,001 files"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_a_bad_library_is_refused_with_the_reason(files, message):
    with pytest.raises(ArchiveError, match=message):
        read_library_upload(zipped(files), "library.zip")


@pytest.mark.parametrize("data", [b"", b"Rar!", b"PK\x03\x04 cut off"])
def test_a_file_that_is_no_zip_is_refused(data):
    with pytest.raises(ArchiveError, match="zip file"):
        read_library_upload(data, "library.zip")


def test_bz2_imports_in_the_sandbox_and_says_that_it_cannot_compress():
    log = log_of(
        team_with("import bz2, shutil; print(shutil._BZ2_SUPPORTED); bz2.compress(b'')"), "wasm"
    )
    assert log["calls"][0]["stdout"] == "False\n"
    assert "not available in the sandbox" in log["fault"]["message"]


def test_networkx_works_in_the_sandbox():
    log = log_of(course_teams.team(course_teams.ROUTES), "wasm", course_teams.networkx_library())
    assert printed(log)


def test_a_failed_import_is_explained_in_time_despite_a_large_package():
    """networkx itself tries to import pandas, numpy and scipy when it converts a list."""
    library = course_teams.networkx_library()
    source = team_with("print(len(networkx.Graph([(1, 2)])))").files["myTeam.py"]
    working = course_teams.team(b"import networkx, matplotlib\n" + source)
    log = log_of(working, "wasm", library)
    assert (printed(log), log["seconds"]["slowest"] < 0.1) == (["2"], True)
    broken = course_teams.team(b"import networkx, graph\ngraph.edges\n" + source)
    assert "No module named 'graph'" in log_of(broken, "wasm", library)["fault"]["message"]


def test_an_unused_import_in_a_small_package_is_tolerated_as_in_the_teams_own_files():
    library = Library({"plans/__init__.py": b"import no_such_module\nNAME = 'library'\n"})
    assert printed(log_of(team_with("import plans; print(plans.NAME)"), library=library))
