"""Tests for reading uploads: which files are kept, and why an upload is rejected."""

from __future__ import annotations

import contextlib
import io
import random
import re
import stat
import struct
import tarfile
import warnings
import zipfile
import zlib

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pacman_engine.teams.upload.archive import (
    ArchiveError,
    Limits,
    TeamArchive,
    find_team,
    read_archive,
    read_files,
    read_upload,
)

TEAM = b"def createTeam(firstIndex, secondIndex, isRed):\n    return []\n"


def zipped(*members, method=zipfile.ZIP_DEFLATED):
    """Return a zip of (name or ZipInfo, bytes) pairs, in order. Duplicate names are allowed."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", method) as archive:
        for name, data in members:
            with warnings.catch_warnings():
                warnings.simplefilter("ignore", UserWarning)
                archive.writestr(name, data)
    return buffer.getvalue()


def with_mode(name, mode):
    info = zipfile.ZipInfo(name)
    info.create_system = 3
    info.external_attr = mode << 16
    return info


def refusal(data, filename="team.zip", limits=None):
    with pytest.raises(ArchiveError) as caught:
        read_upload(data, filename, limits)
    assert caught.value.sentence.endswith(".")
    assert len(caught.value.sentence) < 400
    return caught.value.code


def test_a_single_file_is_a_team():
    team = read_upload(TEAM, "myTeam.py")
    assert team.files == {"myTeam.py": TEAM}
    assert team.main == "myTeam.py"


@pytest.mark.parametrize("name", ["my team (1).py", "1.py", "é.py", "../../x y.py"])
def test_a_single_file_with_an_invalid_module_name_becomes_my_team(name):
    assert read_upload(TEAM, name).main == "myTeam.py"


@pytest.mark.parametrize("name", [r"C:\Users\eve\greedy.py", "/home/eve/greedy.py"])
def test_only_the_last_part_of_a_browsers_file_name_counts(name):
    assert read_upload(TEAM, name).main == "greedy.py"


def kept(*members):
    """Zip the members, read the zip as an upload and return the names of the files that
    are kept.
    """
    return set(read_upload(zipped(*members), "t.zip").files)


def test_enclosing_folders_are_stripped():
    assert kept(("Práctica 3/b/myTeam.py", TEAM), ("Práctica 3/b/x.txt", b"1")) == {
        "myTeam.py",
        "x.txt",
    }
    assert kept(("Report.pdf", b""), ("agent/myTeam.py", TEAM)) == {"myTeam.py"}
    assert kept(("a/myTeam.py", TEAM), ("b/x.txt", b"1")) == {"a/myTeam.py", "b/x.txt"}


@pytest.mark.parametrize(
    "line",
    [b"from b.plans import x", b"import b.plans", b"open('b/w.json')", b"from b import plans"],
)
def test_an_inner_folder_that_the_code_refers_to_is_kept(line):
    members = ("a/b/myTeam.py", TEAM + line), ("a/b/plans.py", b"")
    assert kept(*members) == {"b/myTeam.py", "b/plans.py"}
    members = ("Report.pdf", b""), ("b/myTeam.py", TEAM + line), ("b/plans.py", b"")
    assert kept(*members) == {"b/myTeam.py", "b/plans.py"}


@pytest.mark.parametrize(
    "name",
    [
        *(
            "__MACOSX/._myTeam.py",
            "t/.DS_Store",
            "t/._a",
            "t/Icon\r",
            "t/Thumbs.db",
            "t/desktop.ini",
        ),
        *(
            "t/__pycache__/x.pyc",
            "t/myTeam.py~",
            "t/.myTeam.py.swp",
            "t/#myTeam.py#",
            "t/~$port.docx",
        ),
        *("t/.git/config", "t/.git/logs/HEAD", "t/.gitignore", "t/.travis.yml", "t/.idea/x.xml"),
        *("t/.ipynb_checkpoints/myTeam-checkpoint.py", "t/.coverage", "t/htmlcov/index.html"),
        *("t/.pytest_cache/v/x", "t/node_modules/a/b.so", "t/owls.egg-info/PKG-INFO"),
        *("t/con/.git/aux", "t/site-packages/numpy/x.so"),
    ],
)
def test_junk_files_of_systems_and_tools_are_dropped(name):
    assert kept(("t/myTeam.py", TEAM), (name, TEAM)) == {"myTeam.py"}


@pytest.mark.parametrize("home", ["t/", "t/my env/"])
def test_a_virtual_environment_is_dropped_at_any_location(home):
    inside = ("bin/python", "lib/python3.9/site-packages/x/y.py", "Scripts/pip.exe", "lib64/z")
    if home != "t/":
        inside += ("pip-selfcheck.json", "lib/other")
    members = [(f"{home}{name}", b"\x7fELF") for name in ("pyvenv.cfg", *inside)]
    assert kept(("t/myTeam.py", TEAM), ("t/lib/plans.py", b""), *members) == {
        "myTeam.py",
        "lib/plans.py",
    }


def test_documents_and_media_are_left_out_with_a_note():
    names = [
        "Report.docx",
        "slides.pdf",
        "old/team v1.zip",
        "w.tar.gz",
        "film.mp4",
        "a.png",
        "b.ipynb",
    ]
    team = read_upload(
        zipped(("myTeam.py", TEAM), *((name, b"PK\x03\x04") for name in names)), "t.zip"
    )
    assert set(team.files) == {"myTeam.py"}
    (note,) = team.notes
    assert "does not use" in note
    assert note.endswith(
        ": Report.docx, slides.pdf, old/team v1.zip, w.tar.gz, film.mp4 and 2 more."
    )


def test_files_that_the_code_refers_to_are_kept():
    code = TEAM + b"open('book.zip'); open(name + '.png'); open('.weights.json')"
    names = {"book.zip", "map1.png", "map2.png", ".weights.json"}
    assert kept(("myTeam.py", code), ("a.pdf", b""), *((name, b"") for name in names)) == {
        "myTeam.py",
        *names,
    }


@pytest.mark.parametrize("name", ["w.npz", "w.pt", "w.pth", "w.pkl", "w.h5", "w.json.gz", "w.dat"])
@pytest.mark.parametrize("head", [b"PK\x03\x04", b"\x1f\x8b\x08", b"\x80\x04"])
def test_weight_files_are_kept_regardless_of_their_content(name, head):
    team = read_upload(zipped(("myTeam.py", TEAM), (name, head)), "t.zip")
    assert team.files[name] == head
    assert team.notes == ()


def test_the_canonical_zip_does_not_depend_on_how_the_upload_was_packed(tmp_path):
    files = [("myTeam.py", TEAM), ("data/w.txt", b"1" * 1000)]
    one = read_upload(zipped(*files), "a.zip")
    other = read_upload(zipped(*files[::-1], method=zipfile.ZIP_STORED), "b.zip")
    assert one.to_zip() == other.to_zip()
    assert one.sha256 == other.sha256
    path = tmp_path / "t.zip"
    path.write_bytes(one.to_zip())
    assert read_archive(path) == one


def test_an_upload_has_the_same_digest_as_in_released_versions():
    members = ("team/__init__.py", b""), ("team/myTeam.py", TEAM), ("team/plans.py", b"")
    assert read_upload(zipped(*members), "t.zip").sha256 == (
        "a616437773aa925da332e930227702b273d8f518a7de30f3e8c5740208ec9b3d"
    )
    assert kept(("t/a/myTeam.py", TEAM), ("t/1/2/3/4/5/6/7/8/x.exe", b"")) == {"a/myTeam.py"}


def test_reading_a_stored_archive_strips_no_further_folder(tmp_path):
    team = read_upload(zipped(("a/b/myTeam.py", TEAM)), "t.zip")
    path = tmp_path / "t.zip"
    path.write_bytes(team.to_zip())
    assert read_archive(path) == team


def test_the_store_accepts_only_canonical_zips(tmp_path):
    path = tmp_path / "t.zip"
    path.write_bytes(zipped(("myTeam.py", TEAM)))
    with pytest.raises(ArchiveError) as caught:
        read_archive(path)
    assert caught.value.code == "not_canonical"


@pytest.mark.parametrize(
    ("name", "code"),
    [
        ("/etc/passwd", "absolute"),
        ("../x.py", "parent"),
        ("a/../../x.py", "parent"),
        ("a\\..\\..\\x.py", "parent"),
    ],
)
def test_a_member_with_a_path_outside_the_archive_is_rejected(name, code):
    assert refusal(zipped(("myTeam.py", TEAM), (name, b"x"))) == code


@pytest.mark.parametrize(
    ("name", "line", "code"),
    [
        ("con.py", "import con", "name"),
        ("ï" * 130 + ".py", f"import {'ï' * 130}", "name"),
        ("x" * 300 + ".py", f"import {'x' * 300}", "name"),
        ("1/2/3/4/5/6/7/8/9/x.py", "sys.path.append('9'); import x; _ = 9", "depth"),
        ("fast.cpython-311-x86_64-linux-gnu.so", "import fast", "compiled"),
        ("play.exe", "os.system('play.exe')", "compiled"),
        ("weights.dat", "open('weights.dat')", "compiled"),
    ],
)
def test_a_forbidden_file_rejects_the_upload_only_if_it_is_needed(name, line, code):
    program = b"\x7fELF\2"
    data = b"" if name.endswith(".py") else program
    team = read_upload(zipped(("myTeam.py", TEAM), ("w.txt", b""), (name, data)), "t.zip")
    assert name not in team.files
    assert len(team.notes) == 1
    needs = f"{line}\n".encode() + TEAM
    assert refusal(zipped(("myTeam.py", needs), (name, data))) == code


@pytest.mark.parametrize("name", ["plan A: run?.txt", "aux.md", "1/2/3/4/5/6/7/8/9/x.txt"])
def test_an_unportable_file_is_dropped_unless_the_code_needs_it(name):
    team = read_upload(zipped(("myTeam.py", TEAM), (name, b"")), "t.zip")
    assert set(team.files) == {"myTeam.py"}
    assert name in team.notes[0]
    asked = TEAM + f"open({name!r})".encode()
    assert refusal(zipped(("myTeam.py", asked), (name, b""))) in ("name", "depth")


@pytest.mark.parametrize(
    "written",
    [
        "./agent/myTeam.py",
        "agent\\myTeam.py",
        "C:\\Users\\eve\\agent\\myTeam.py",
        "/home/eve//myTeam.py",
    ],
)
def test_all_common_path_styles_are_accepted(written):
    folder = written[: -len("myTeam.py")]
    assert kept((written, TEAM), (f"{folder}w.txt", b"")) == {"myTeam.py", "w.txt"}


def test_unicode_names_are_accepted_and_normalised():
    assert kept(("myTeam.py", TEAM), ("说明.txt", b""), ("e\u0301.txt", b"")) == {
        *("myTeam.py", "说明.txt", "é.txt")
    }


def zip_with_legacy_name(raw, extra=b""):
    """Return a zip with a file named by the bytes `raw`, without the UTF-8 flag."""
    info = zipfile.ZipInfo("x" * len(raw))
    info.extra = extra
    return zipped(("myTeam.py", TEAM), (info, b"")).replace(b"x" * len(raw), raw)


@pytest.mark.parametrize(("name", "encoding"), [("añoß.txt", "utf-8"), ("Práctica.txt", "cp437")])
def test_names_in_utf_8_or_the_zip_formats_own_encoding_are_read(name, encoding):
    assert name in read_upload(zip_with_legacy_name(name.encode(encoding)), "t.zip").files


@pytest.mark.parametrize(
    ("name", "encoding"), [("보고서.txt", "cp949"), ("ポート.py", "cp932"), ("說明.txt", "cp950")]
)
def test_other_names_are_not_guessed_but_accepted_with_a_note(name, encoding):
    team = read_upload(zip_with_legacy_name(name.encode(encoding)), "t.zip")
    (other,) = set(team.files) - {"myTeam.py"}
    assert other != name
    assert any("UTF-8" in note and other in note for note in team.notes)


def test_the_name_of_a_skipped_file_needs_no_note_about_its_encoding():
    team = read_upload(zip_with_legacy_name("보고서.pdf".encode("cp949")), "t.zip")
    assert not any("UTF-8" in note for note in team.notes)


def test_the_unicode_path_extra_field_takes_precedence():
    raw, name = "보고서".encode("cp949"), "보고서".encode()
    field = struct.pack("<BL", 1, zlib.crc32(raw)) + name
    data = zip_with_legacy_name(raw, struct.pack("<HH", 0x7075, len(field)) + field)
    assert "보고서" in read_upload(data, "t.zip").files


@pytest.mark.parametrize(
    ("mode", "code"),
    [
        (stat.S_IFLNK | 0o777, "link"),
        (stat.S_IFIFO | 0o644, "special"),
        (stat.S_IFCHR | 0o644, "special"),
    ],
)
def test_links_and_special_files_are_refused(mode, code):
    needs = TEAM + b"open('secret')"
    link = (with_mode("secret", mode), b"/etc/passwd")
    assert refusal(zipped(("myTeam.py", needs), link)) == code
    assert kept(("myTeam.py", TEAM), ("w.txt", b""), link) == {"myTeam.py", "w.txt"}


@pytest.mark.parametrize(
    ("other", "code"),
    [("myTeam.py", "duplicate"), ("MYTEAM.PY", "case")],
)
def test_names_that_clash_are_refused(other, code):
    assert refusal(zipped(("myTeam.py", TEAM), (other, TEAM))) == code


def test_folders_that_differ_only_in_case_clash():
    members = ("Lib/a", b""), ("lib/b", b"")
    assert (
        refusal(zipped(("myTeam.py", TEAM + b"open('Lib/a'), open('lib/b')"), *members)) == "case"
    )
    assert kept(("myTeam.py", TEAM), *members) == {"myTeam.py", "Lib/a"}


def test_a_zip_bomb_is_rejected_by_its_compression_ratio():
    assert refusal(zipped(("myTeam.py", TEAM), ("zeros", bytes(5_000_000)))) == "ratio"


def test_the_sum_of_all_files_is_limited():
    small = Limits(unpacked_bytes=1000)
    asks = TEAM + b"[open(name + '.txt') for name in names]"
    data = zipped(("myTeam.py", asks), *((f"f{n}.txt", b"x" * 300) for n in range(4)))
    assert refusal(data, limits=small) == "unpacked"


def test_a_member_that_lies_about_its_size_is_refused():
    data = bytearray(zipped(("myTeam.py", TEAM), ("liar", b"x" * 5000)))
    entry = data.rfind(b"PK\x01\x02")
    data[entry + 24 : entry + 28] = struct.pack("<I", 10)
    assert refusal(bytes(data)) == "damaged"


def test_the_file_limit_counts_only_kept_files():
    asks = TEAM + b"[open(name + '.txt') for name in names]"
    data = zipped(("myTeam.py", asks), *((f"f{n}.txt", b"") for n in range(5)))
    assert refusal(data, limits=Limits(files=5)) == "count"
    data = zipped(("myTeam.py", TEAM), *((f".git/{n}", bytes(1000)) for n in range(50)))
    assert read_upload(data, "t.zip", Limits(files=5, unpacked_bytes=1000)).main == "myTeam.py"
    data = zipped(("myTeam.py", TEAM), *((f".git/{n}", b"") for n in range(501)))
    assert refusal(data, limits=Limits(files=5)) == "count"


def test_a_dropped_video_does_not_count_towards_the_size_limit():
    film = random.Random(0).randbytes(21_000_000)
    members = ("t/myTeam.py", TEAM), ("t/film.mp4", film), ("t/env/Scripts/python.exe", b"MZ\0")
    assert kept(*members) == {"myTeam.py"}


TESTS = [(f"r/tests/q{n % 7}/{n}.test", b"") for n in range(600)]


def test_a_large_repository_is_trimmed_to_what_the_agent_needs():
    source = TEAM + b"from plans import path\nopen('data/w.json'); open('book.dat')"
    final = {
        "r/final/myTeam.py": source,
        "r/final/plans.py": b"import heaps.fibonacci",
        "r/final/heaps/fibonacci.py": b"",
        "r/final/data/w.json": b"2",
        "r/final/notes.txt": b"",
    }
    first = {"r/first/agent.py": TEAM, "r/first/plans.py": b"", "r/first/data/w.json": b"1"}
    team = read_upload(zipped(*final.items(), *first.items(), *TESTS, ("r/book.dat", b"")), "r.zip")
    assert team.main == "final/myTeam.py"
    assert {name: data for name, data in team.files.items() if name.endswith("w.json")} == {
        "final/data/w.json": b"2"
    }
    assert set(team.files) == {name.removeprefix("r/") for name in final} | {"book.dat"}
    assert re.search(r"\b6 of the 609 files.* r/final/myTeam\.py", team.notes[0])


def test_unused_training_data_is_trimmed_from_an_oversized_upload():
    small = Limits(unpacked_bytes=1000)
    games = ("games.json", b"x" * 1000)
    data = zipped(("myTeam.py", TEAM + b"open('w.json')"), ("w.json", b"1"), games)
    assert set(read_upload(data, "t.zip", small).files) == {"myTeam.py", "w.json"}
    data = zipped(("myTeam.py", TEAM + b"open(name + '.json')"), ("w.json", b"1"), games)
    assert refusal(data, limits=small) == "unpacked"


def test_one_of_several_agents_in_a_repository_can_be_chosen():
    data = zipped(("r/a/myTeam.py", TEAM), ("r/b/myTeam.py", TEAM + b"# b"), *TESTS)
    with pytest.raises(ArchiveError) as caught:
        read_upload(data, "r.zip")
    assert caught.value.code == "several_factories"
    chosen = read_upload(data, "r.zip", main=caught.value.choices[1])
    assert chosen.files == {"myTeam.py": TEAM + b"# b"}


def test_a_zip_bomb_among_unneeded_files_is_still_rejected():
    assert refusal(zipped(("myTeam.py", TEAM), ("zeros", bytes(30_000_000)), *TESTS)) == "count"


def test_entries_are_counted_before_the_zip_is_parsed():
    entries = b"PK\3\4" + b"PK\1\2" * 501
    assert refusal(entries, limits=Limits(files=5)) == "count"


def test_the_upload_itself_is_limited():
    assert refusal(TEAM * 100, "myTeam.py", Limits(upload_bytes=1000)) == "size"


def test_an_encrypted_zip_is_refused():
    data = bytearray(zipped(("myTeam.py", TEAM)))
    for signature, offset in ((b"PK\x03\x04", 6), (b"PK\x01\x02", 8)):
        data[data.find(signature) + offset] |= 1
    assert refusal(bytes(data)) == "encrypted"


@pytest.mark.parametrize(
    ("data", "filename", "code"),
    [
        (b"", "a.zip", "empty"),
        (b"hello", "a.zip", "not_a_zip"),
        (b"PK\x03\x04garbage", "a.zip", "damaged"),
        (b"7z\xbc\xaf", "a.zip", "kind"),
        (b"{}", "myTeam.ipynb", "notebook"),
        (zipped(("myTeam.ipynb", b"{}")), "a.zip", "notebook"),
        (zipped(("readme.txt", b""), ("myTeam.zip", b"")), "a.zip", "nested"),
        (b"Rar!", "a.rar", "kind"),
        (TEAM, "myTeam.txt", "kind"),
        (b"\xff\xfe\x00odd!", "myTeam.py", "source_encoding"),
        (b"# coding: klingon\n" + TEAM, "myTeam.py", "source_encoding"),
        (b"# coding: punycode\n" + TEAM + b"-" + b"a" * 1_000_000, "myTeam.py", "source_encoding"),
        (TEAM + b"\0", "myTeam.py", "source_encoding"),
        (b"x = 1\n", "myTeam.py", "no_factory"),
        (zipped(("readme.txt", b"")), "a.zip", "no_python"),
        (zipped(("d/", b"")), "a.zip", "empty"),
        (zipped(), "a.zip", "empty"),
        (zipped(("a.py", TEAM), ("b.py", TEAM)), "a.zip", "several_factories"),
    ],
)
def test_content_that_is_not_a_team_is_rejected(data, filename, code):
    assert refusal(data, filename) == code


@pytest.mark.parametrize(
    ("members", "main"),
    [
        ({"myTeam.py": TEAM, "other.py": TEAM}, "myTeam.py"),
        ({"x.py": TEAM, "baselineTeam.py": TEAM}, "x.py"),
        ({"x.py": TEAM, "sub/y.py": TEAM}, "x.py"),
        ({"sub/y.py": TEAM, "x.py": b"pass"}, "sub/y.py"),
        ({"a.py": b"def create_team(a, b, c):\n  pass", "z.py": b""}, "a.py"),
        ({"myTeam.py": b"from real import createTeam\n", "real.py": TEAM}, "myTeam.py"),
        ({"myTeam.py": b"from real import *\n", "real.py": TEAM}, "myTeam.py"),
        ({"myTeam.py": b"pass\n", "real.py": TEAM}, "real.py"),
        ({"first_try.py": TEAM, "final/myTeam.py": TEAM}, "final/myTeam.py"),
        ({"a/b/MyTeam.py": TEAM, "a/old/c/myTeam.py": TEAM, "x": b""}, "a/b/MyTeam.py"),
        ({"mac.py": b"x=1\rdef createTeam(a,b,c):\r  pass\r", "b.py": b""}, "mac.py"),
    ],
)
def test_the_main_file_is_found(members, main):
    assert read_upload(zipped(*members.items()), "a.zip").main == main


def test_create_team_is_found_in_a_bracketed_import_or_after_a_bom():
    assert read_upload(b"\xef\xbb\xbf" + TEAM, "myTeam.py").main == "myTeam.py"
    members = ("agent.py", b"from real import (\n    x,\n    createTeam,\n)\n"), ("real.py", b"")
    assert read_upload(zipped(*members), "t.zip").main == "agent.py"


def choices(*members):
    with pytest.raises(ArchiveError) as caught:
        read_upload(zipped(*members), "a.zip")
    assert caught.value.code == "several_factories"
    return caught.value.choices


def test_ambiguous_main_files_are_offered_as_choices():
    assert choices(("a.py", TEAM), ("b.py", TEAM), ("old/c.py", TEAM)) == (
        "a.py",
        "b.py",
        "old/c.py",
    )
    assert choices(("b/myTeam.py", TEAM), ("a/myTeam.py", TEAM), ("c.py", TEAM)) == (
        *("a/myTeam.py", "b/myTeam.py", "c.py"),
    )


def test_the_main_file_can_be_chosen_explicitly():
    data = zipped(("team/a.py", TEAM), ("team/old/b.py", TEAM), ("team/c.py", b""))
    for choice in ("old/b.py", "./old/b.py", "old\\b.py", "team/old/b.py"):
        assert read_upload(data, "a.zip", main=choice).main == "old/b.py"
    with pytest.raises(ArchiveError, match=r"'d.py'.* a.py, old/b.py"):
        read_upload(data, "a.zip", main="d.py")


def test_the_choice_of_main_file_is_part_of_the_archive(tmp_path):
    data = zipped(("a.py", TEAM), ("b.py", TEAM))
    one, other = (read_upload(data, "a.zip", main=name) for name in ("a.py", "b.py"))
    assert one.sha256 != other.sha256
    for team in (one, other):
        path = tmp_path / team.main
        path.write_bytes(team.to_zip())
        assert read_archive(path) == team
        assert read_upload(path.read_bytes(), "downloaded.zip") == team
    assert read_upload(one.to_zip(), "downloaded.zip", main="b.py").sha256 == other.sha256


def test_archives_of_released_versions_keep_their_main_file(tmp_path):
    files = {"first_try.py": TEAM, "final/myTeam.py": TEAM, "Report.pdf": b"", "x.py": b"\xff"}
    kept = TeamArchive(files, "first_try.py")
    assert kept.sha256 == "bc83678ceb5ff7d55e087f042c71c5a40c52f3dbb41d1b35f07760a07379db34"
    path = tmp_path / "kept.zip"
    path.write_bytes(kept.to_zip())
    assert read_archive(path) == kept
    assert read_upload(path.read_bytes(), "downloaded.zip") == kept


@pytest.mark.parametrize("name", ["myTeam.PY", "myTeam.py.txt", "myTeam.pyw", "myTeam (1).py"])
def test_a_source_with_another_extension_is_renamed(name):
    assert read_upload(TEAM, name).main == "myTeam.py"


def test_py_txt_files_are_used_only_if_there_are_no_py_files():
    members = ("myTeam.py.txt", TEAM), ("plans.py.txt", b""), ("w.txt", b"")
    assert kept(*members) == {"myTeam.py", "plans.py", "w.txt"}
    with pytest.raises(ArchiveError, match=r"Rename 'myTeam.py.txt'"):
        read_upload(zipped(("myTeam.py.txt", TEAM), ("plans.py", b"")), "t.zip")


def tarred(*members, mode="w:gz"):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode=mode) as archive:
        for name, data in members:
            info = tarfile.TarInfo(name)
            info.size = len(data)
            archive.addfile(info, io.BytesIO(data))
    return buffer.getvalue()


@pytest.mark.parametrize("mode", ["w:gz", "w"])
def test_a_tar_is_read_by_the_same_rules(mode):
    data = tarred(
        ("./añ/myTeam.py", TEAM), ("./añ/._myTeam.py", b""), ("./añ/w.txt", b"1"), mode=mode
    )
    assert read_upload(data, "t.tar.gz").files == {"myTeam.py": TEAM, "w.txt": b"1"}
    assert refusal(tarred(("myTeam.py", TEAM), ("../x.py", b""), mode=mode)) == "parent"
    assert refusal(tarred(("myTeam.py", TEAM), ("zeros", bytes(21_000_000)))) == "unpacked"
    assert refusal(tarred(("myTeam.py", TEAM), ("zeros", bytes(70_000_000)))) == "unpacked"


def test_links_and_devices_in_a_tar_are_refused():
    for kind, code in (
        (tarfile.SYMTYPE, "link"),
        (tarfile.LNKTYPE, "link"),
        (tarfile.CHRTYPE, "special"),
    ):
        buffer = io.BytesIO()
        with tarfile.open(fileobj=buffer, mode="w") as archive:
            info = tarfile.TarInfo("x")
            info.type, info.linkname = kind, "/etc/passwd"
            archive.addfile(info)
            needs = TEAM + b"open('x')"
            source = tarfile.TarInfo("myTeam.py")
            source.size = len(needs)
            archive.addfile(source, io.BytesIO(needs))
        assert refusal(buffer.getvalue(), "t.tar") == code


def test_an_undecodable_source_is_rejected_only_if_it_is_the_main_file():
    team = read_upload(zipped(("myTeam.py", TEAM), ("old.py", b"\nx = '\xe9'")), "t.zip")
    assert "'old.py', line 2, is not valid UTF-8" in team.notes[0]
    assert (
        refusal(zipped(("myTeam.py", TEAM + b"x = '\xe9'"), ("old.py", b""))) == "source_encoding"
    )


def test_python_2_code_is_accepted_with_a_note():
    team = read_upload(b"import x\n\nprint 'hello'\n" + TEAM, "myTeam.py")
    (note,) = team.notes
    assert re.match(r"myTeam\.py, line 3, .*Python 2.*2to3", note)


def test_a_folder_is_read_by_the_same_rules(tmp_path):
    (tmp_path / "sub").mkdir()
    (tmp_path / "myTeam.py").write_bytes(TEAM)
    (tmp_path / "sub" / "w.txt").write_bytes(b"1")
    (tmp_path / "__pycache__").mkdir()
    (tmp_path / "__pycache__" / "x.pyc").write_bytes(b"x")
    assert set(read_files(tmp_path).files) == {"myTeam.py", "sub/w.txt"}
    assert find_team(str(tmp_path)) == read_files(tmp_path)
    (tmp_path / "link").symlink_to("/etc/passwd")
    assert set(read_files(tmp_path).files) == {"myTeam.py", "sub/w.txt"}
    (tmp_path / "myTeam.py").write_bytes(TEAM + b"open('link')")
    with pytest.raises(ArchiveError, match="link"):
        read_files(tmp_path)


def test_a_folder_with_too_many_entries_is_rejected_early(tmp_path):
    for number in range(501):
        (tmp_path / str(number)).mkdir()
    with pytest.raises(ArchiveError, match="too many files"):
        read_files(tmp_path, Limits(files=5))


def test_an_unknown_team_is_refused_with_the_choices():
    with pytest.raises(ArchiveError, match=r"no-such-team.*baseline"):
        find_team("no-such-team")


@settings(max_examples=60)
@given(st.binary(max_size=400), st.sampled_from(["a.zip", "a.py", "a", "a.tar"]))
def test_any_bytes_are_either_read_as_a_team_or_rejected(data, filename):
    with contextlib.suppress(ArchiveError):
        assert isinstance(read_upload(data, filename), TeamArchive)


@settings(max_examples=60)
@given(st.integers(0, 10_000), st.integers(0, 255))
def test_a_zip_with_one_wrong_byte_is_either_read_or_rejected(place, value):
    data = bytearray(zipped(("myTeam.py", TEAM), ("a/b.txt", b"hello")))
    data[place % len(data)] = value
    with contextlib.suppress(ArchiveError):
        assert isinstance(read_upload(bytes(data), "a.zip"), TeamArchive)
