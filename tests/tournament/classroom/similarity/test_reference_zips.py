"""Names, paths and limits of reference solutions, and the list of files that were left out."""

import io
import json
from functools import partial

import pytest

from tests.tournament.classroom.submission_downloads.downloads import (
    FRAMEWORK,
    agent,
    inside,
    tarred,
    write,
    zipped,
)
from tournament.classroom.similarity.code_selection import (
    MAX_AGENTS,
    MAX_CHARACTERS,
    MAX_SOLUTION_CHARACTERS,
)
from tournament.classroom.similarity.reference_reader import ReferenceReader
from tournament.classroom.similarity.reference_zips import SolutionZip, pack_solutions
from tournament.classroom.submission_downloads.limits import DownloadLimits

OTHERS = {"bats/myTeam.py": agent("bats"), "hares/myTeam.py": agent("hares")}


def opened(data):
    return SolutionZip(None, partial(io.BytesIO, data))


class Stored:
    """The solutions at a path, by name."""

    def __init__(self, path):
        packed = pack_solutions(path)
        self.zip, self.notes = opened(packed.data), " ".join(packed.notes)
        names = self.zip.names()
        self.code = {names[number]: files for number, files in self.zip.code()}
        self.paths = {names[number]: paths for number, paths in self.zip.paths().items()}
        self.left_out = dict(self.zip.left_out())


@pytest.fixture(params=["web.zip", "web"])
def read(request, tmp_path):
    return lambda files: Stored(write(tmp_path / request.param, files))


def padded(mark, characters):
    return agent(mark, "x = 1\n" * (characters // 6))


def encrypted(files):
    data = bytearray(zipped(files))
    data[data.rindex(b"PK\x01\x02") + 8] |= 1
    return bytes(data)


@pytest.mark.parametrize("others", [OTHERS, {}], ids=["among others", "alone"])
@pytest.mark.parametrize(
    "name", ["pacman-ctf-agents", "contest-owls", "a very long name " * 3 + "!"]
)
def test_a_clone_keeps_its_name(read, name, others):
    stored = read(others | inside(name, {".git/HEAD": b"", "myTeam.py": agent()}))
    assert stored.paths[name] == [name]


def test_names_that_differ_in_a_date_are_separate_solutions(read):
    names = ["owls_2024-05-01", "owls_2025-05-01"]
    assert list(read({f"{name}/myTeam.py": agent(name) for name in names}).code) == names


def test_a_single_file_is_not_named_after_its_folder(tmp_path):
    stored = Stored(write(tmp_path / "tmp1x9", {"myTeam.py": agent()}) / "myTeam.py")
    assert stored.paths == {"myTeam": ["myTeam.py"]}


def test_identical_solutions_are_kept_once_with_every_path_through_the_archives(read):
    files = {"myTeam.py": agent(head="import lib.plans"), "lib/plans.py": b"x = 1\n"}
    first = tarred(OTHERS | {"owls.zip": zipped(inside("src", files))})
    second = {"moles/myTeam.py": agent("moles"), **inside("fork", files)}
    stored = read({"section 1.tar.gz": first, **inside("section 2", second)})
    assert stored.paths["owls"] == ["section 1.tar.gz/owls.zip/src", "section 2/fork"]
    assert list(stored.code["owls"]) == list(files)


@pytest.mark.parametrize("pack", [zipped, tarred])
def test_files_that_are_not_code_count_towards_no_limit(tmp_path, pack):
    files = {"myTeam.py": agent(head="open('weights.bin')"), "weights.bin": bytes(51_000_000)}
    files |= {f"logs/{number}.txt": b"" for number in range(600)}
    path = write(
        tmp_path / "web", OTHERS | {"owls.zip" if pack is zipped else "owls.tgz": pack(files)}
    )
    stored = Stored(path)
    assert (list(stored.code["owls"]), stored.left_out, stored.notes) == (["myTeam.py"], {}, "")


def test_each_agent_has_its_own_allowance(read):
    files = {f"agent{number}.py": padded(number, MAX_CHARACTERS - 100) for number in range(4)}
    stored = read(OTHERS | inside("owls", files | {"myTeam.py": agent()}))
    assert all(stored.code["owls"][name] == data.decode() for name, data in files.items())
    assert stored.left_out == {}


def test_files_beyond_the_limits_on_characters_are_named(read):
    files = {f"agent{number:02}.py": padded(number, MAX_CHARACTERS + 99) for number in range(12)}
    stored = read(OTHERS | inside("owls", files | {"myTeam.py": agent()}))
    assert sum(map(len, stored.code["owls"].values())) == MAX_SOLUTION_CHARACTERS
    assert stored.left_out.keys() == inside("owls", files).keys()
    assert "12 items" in stored.notes


def test_agents_beyond_the_limit_are_named_and_never_displace_the_sample_team(read):
    files = {f"agent{number:02}.py": agent(number) for number in range(MAX_AGENTS)}
    stored = read(OTHERS | inside("owls", files | FRAMEWORK | {"myTeam.py": agent()}))
    assert list(stored.left_out) == [f"owls/{max(files)}", "owls/capture.py", "owls/game.py"]
    assert "baselineTeam.py" in stored.code["owls"]


@pytest.mark.parametrize("name", ["baselineTeam.py", "baseline_team.py"])
def test_a_solution_may_be_written_into_the_sample_team(read, name):
    engine = {"capture.py": b"pass\n", "game.py": b"pass\n"}
    stored = read(OTHERS | inside("owls", engine | {name: agent("own")}))
    assert stored.code["owls"] == {name: agent("own").decode()}
    assert list(stored.left_out) == ["owls/capture.py", "owls/game.py"]


@pytest.mark.parametrize("folder", ["", "bats/"], ids=["as a solution", "in a solution"])
@pytest.mark.parametrize(
    ("name", "data", "mentioned"),
    [
        ("x.7z", b"7z\xbc\xaf", ".zip"),
        ("x.rar", b"Rar!", ".zip"),
        ("x.tar.gz", tarred({"myTeam.py": agent()})[:60], "damaged"),
        ("x.zip", encrypted({"myTeam.py": agent()}), "password"),
        ("x.ipynb", b"{}", "Notebook"),
        ("x.py", b"#" * 20_000_001, "limit"),
    ],
    ids=["7z", "rar", "damaged", "encrypted", "notebook", "large"],
)
def test_unreadable_code_is_named_with_a_reason(read, folder, name, data, mentioned):
    stored = read(OTHERS | {folder + name: data})
    assert (list(stored.code), list(stored.left_out)) == (["bats", "hares"], [folder + name])
    assert (mentioned in stored.left_out[folder + name], name in stored.notes) == (True, True)


def test_code_that_is_too_deep_unused_or_without_an_agent_is_named(read):
    deep = zipped({"2.zip": zipped({"3.zip": zipped({"myTeam.py": agent()})})})
    stored = read(OTHERS | {"bats/1.zip": deep, "bats/a.py": b"x = 1", "tools/plot.py": b"x = 1"})
    assert list(stored.left_out) == ["bats/1.zip/2.zip/3.zip", "tools", "bats/a.py"]


def test_a_link_is_named_and_not_followed(tmp_path):
    folder = write(tmp_path / "web", OTHERS)
    (folder / "linked").symlink_to(write(tmp_path / "outside", {"myTeam.py": agent()}))
    stored = Stored(folder)
    assert (list(stored.code), list(stored.left_out)) == (["bats", "hares"], ["linked"])


def test_archives_in_solutions_share_the_limit_on_unpacked_bytes(tmp_path):
    archive = tarred({"myTeam.py": agent(), "zeros.bin": bytes(600_000)})
    path = write(tmp_path / "web", {f"{name}.tgz": archive for name in "abc"})
    reader = ReferenceReader(path, (), DownloadLimits(total_bytes=1_000_000))
    assert [one.name for one in reader.solutions()] == ["a", "b"]
    assert [path for path, _ in reader.left_out()] == ["c.tgz"]


def test_highly_compressed_code_is_not_unpacked(read):
    stored = read(OTHERS | {"x.zip": zipped({"myTeam.py": agent() + b" " * 5_000_000})})
    assert list(stored.left_out) == ["x.zip/myTeam.py"]


def test_a_zip_of_an_earlier_release_opens_and_is_recognised_by_its_code(tmp_path):
    files = {"myTeam.py": agent().decode()}
    index = {"format": "pacman-references/1", "names": [[0, "owls"]]}
    old = opened(zipped({"0.json": json.dumps(files), "index.json": json.dumps(index)}))
    assert (old.names(), dict(old.code())) == ({0: "owls"}, {0: files})
    assert (old.paths(), old.left_out()) == ({}, [])
    same, other = (
        Stored(write(tmp_path / f"{mark}1", {"x/myTeam.py": agent(mark)})).zip for mark in ("", "b")
    )
    assert same.checksums() == old.checksums() != other.checksums()
