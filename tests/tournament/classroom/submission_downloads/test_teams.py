"""Folders, archives and files that hold one team each, and the names of teams."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pacman_engine.teams.upload.archive import read_upload
from tests.tournament.classroom.submission_downloads.downloads import (
    FRAMEWORK,
    Result,
    agent,
    inside,
    sha,
    tarred,
    write,
    zipped,
)
from tournament.classroom.submission_downloads.names import MAX_NAME, distinct_names
from tournament.classroom.submission_downloads.submission import Submission
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.agents.models import MAX_TEAM_NAME

OLD, NEW = agent("old"), agent("new")


def downloaded(paths):
    """Return a distinct agent for each path, zipped if the path ends in .zip."""
    return {p: zipped({"myTeam.py": agent(p)}) if p.endswith(".zip") else agent(p) for p in paths}


@pytest.mark.parametrize(
    ("paths", "names"),
    [
        ("a/myTeam.py b.zip c.py d/src/bot.py", "a b c d"),
        ("x/y/alpha/myTeam.py", "alpha"),
        ("x/alpha/pacman-contest/src/myTeam.py", "alpha"),
        ("teams/alpha/MyBot/myTeam.py", "alpha"),
        ("x/alpha.zip", "alpha"),
        ("alpha/agent.zip", "alpha"),
        ("alpha.py", "alpha"),
        ("a/myTeam.py a/old/myTeam.py b/myTeam.py", "a b"),
        ("a/myTeam.py a/old/myTeam.py", "a"),
        ("pacman/myTeam.py agents/myTeam.py", "pacman agents"),
        ("mon/a/myTeam.py mon/b/myTeam.py tue/c.zip tue/d.zip", "a b c d"),
        ("section1/a/myTeam.py section1/b/myTeam.py section2/c/myTeam.py", "a b c"),
        ("Monday/a/myTeam.py Friday/b/myTeam.py", "a b"),
        ("north/a/myTeam.py north/b/myTeam.py south/c/myTeam.py", "a b c"),
        ("north/a.zip north/b.zip south/c.py staff_team.py", "a b c staff_team"),
        ("north/a.zip north/b.zip north/c.zip south/d/src/myTeam.py e/myTeam.py", "a b c d e"),
        ("a/Hunter/myTeam.py b/Runner/myTeam.py", "a b"),
        ("team-1/myTeam.py team-2/myTeam.py", "team-1 team-2"),
        ("team-submissions/team-1/myTeam.py team-submissions/team-2/myTeam.py", "team-1 team-2"),
        ("s310/myTeam.py s311/myTeam.py", "s310 s311"),
        (
            "x-y-submissions/x-y-team-1/myTeam.py x-y-submissions/x-y-team-2/myTeam.py",
            "team-1 team-2",
        ),
        ("p3-submissions/p3-owls/myTeam.py", "owls"),
        ("team_1_2_final.zip a.zip b.zip", "team_1_2_final a b"),
        ("ada_20261005.zip", "ada_20261005"),
        ("ada@uni.example.zip bo.zip", "ada bo"),
    ],
)
def test_team_names(read, paths, names):
    result = read(downloaded(paths.split()))
    assert (result.names, result.skipped) == (set(names.split()), [])


@pytest.mark.parametrize("name", ["Dream Teams", "study-groups", "Friday Night", "Lab 7"])
@pytest.mark.parametrize(
    ("own", "others"),
    [
        ("src/myTeam.py", "myTeam.py"),
        ("src/myTeam.py", "src/myTeam.py"),
        ("bot/myTeam.py", "myTeam.py"),
        ("bot/myTeam.py", "bot/myTeam.py"),
        ("hunter.py", "myTeam.py"),
        ("myTeam.py attack.py defend.py", "myTeam.py"),
    ],
)
def test_a_team_named_like_a_class_is_read_like_the_other_teams(read, name, own, others):
    paths = [*(f"{name}/{path}" for path in own.split()), f"owls/{others}", f"bats/{others}"]
    result = read(downloaded(paths))
    assert (result.names, result.skipped) == ({name, "owls", "bats"}, [])


@pytest.mark.parametrize(
    ("paths", "names"),
    [
        ("A-Teams/src/myTeam.py", "A-Teams"),
        ("A-Teams/src/myTeam.py B-Teams/src/myTeam.py", "A-Teams B-Teams"),
        ("Students/src/myTeam.py a/myTeam.py", "Students a"),
        ("section1/a.zip section1/b.zip section2/pacman/myTeam.py", "a b pacman"),
        ("a.zip b.zip late-submissions/c.zip", "a b c"),
        ("a/myTeam.py b/myTeam.py late-teams/c/myTeam.py late-teams/d/myTeam.py", "a b c d"),
        ("a/myTeam.py b/myTeam.py baselines/c.py", "a b c"),
        ("x/ai-submissions/myTeam.py x/ai-submissions/a.py", "myTeam a"),
    ],
)
def test_the_whole_download_decides_which_folders_are_teams(read, paths, names):
    assert read(downloaded(paths.split())).names == set(names.split())


def test_dated_folders_in_a_team_are_not_teams(read):
    days = ("2026-10-05", "2026-10-06")
    result = read(downloaded([f"{team}/{day}/myTeam.py" for team in "ab" for day in days]))
    assert (result.names, result.skipped) == (set(), ["a", "b"])


def test_sections_may_be_archives(read):
    north, south = downloaded(["a/myTeam.py", "b/myTeam.py"]), downloaded(["c/myTeam.py"])
    assert read({"north.zip": zipped(north), "south.zip": zipped(south)}).names == set("abc")


def test_repository_names_do_not_depend_on_other_teams(read):
    repositories = {"pacman-contest-team-1": "team-1", "pacman-contest-team-2": "team-2"}
    repositories |= {"night-owls": "night-owls", "team-3": "team-3"}
    files = {}
    for count, folder in enumerate(repositories, 1):
        files |= inside(f"clones/{folder}", {".git/HEAD": b"x", "myTeam.py": NEW, **FRAMEWORK})
        assert read(files).names == set(list(repositories.values())[:count])


def test_repository_with_only_the_sample_team_is_skipped(read):
    files = (
        inside("a", FRAMEWORK) | inside("b", FRAMEWORK | {"bot.py": NEW}) | {"c/.git/HEAD": b"x"}
    )
    result = read(files)
    assert (result.names, result.main("b"), result.skipped) == ({"b"}, NEW, ["a", "c"])


@pytest.mark.parametrize(
    ("older", "newer"),
    [
        ("2026-10-05T09_30_00", "2026-10-05T21_03_00"),
        ("2026-10-05T09-30-00", "2026-10-05T21-03-00"),
        ("2026-10-05_19_30_15", "2026-10-05_21_30_15"),
        ("20261005_093000", "20261005_210300"),
        ("2026-10-05T21:03:00+11:00", "2026-10-05T11:00:00Z"),
        ("2026-10-05T21:03:00.1-0500", "2026-10-05T21:03:00.2-0500"),
    ],
)
def test_newest_timestamp_counts(read, older, newer):
    files = {f"s_1_{t}.zip": zipped({"myTeam.py": a}) for t, a in ((older, OLD), (newer, NEW))}
    result = read(files)
    assert (result.names, result.main("s_1")) == ({"s_1"}, NEW)
    result = read(files | {f"s_1_{newer}.zip": b"PK\3\4"})
    assert (result.names, result.skipped) == (set(), [f"s_1_{newer}.zip"])


def test_single_file_teams_get_the_files_that_they_use(read):
    main = agent(head="import tuning\nopen('q.json')")
    files = {"a.py": main, "b.py": NEW, "tuning.py": b"", "q.json": b"1", "README.md": b"x"}
    result = read(files | {"c.py": b"def f(): pass", "d.rar": b"Rar!", "e.ipynb": b"{}"})
    assert set(result.files("a")) == {"a.py", "tuning.py", "q.json"}
    assert set(result.files("b")) == {"b.py"}
    assert result.skipped == ["c.py", "d.rar", "e.ipynb"]


def test_single_file_team_may_import_another_but_not_from_a_folder(read):
    main = agent(head="import basic, tuning")
    result = read({"strong.py": main, "basic.py": OLD, "other/tuning.py": b""})
    assert result.files("strong") == {"strong.py": main, "basic.py": OLD}
    assert (result.main("strong"), result.skipped) == (main, ["other"])


@pytest.mark.parametrize(
    "files",
    [
        {"code.zip": zipped({"code/myTeam.py": NEW}), "report.pdf": b"%PDF"},
        {"code.tar.gz": tarred({"myTeam.py": NEW}), "report.zip": zipped({"a.pdf": b"%PDF"})},
        {"code.zip": zipped({"inner.zip": zipped({"myTeam.py": NEW})})},
        {"myTeam.py": NEW, "old.zip": zipped({"myTeam.py": OLD})},
    ],
)
def test_archives_inside_a_submission(read, files):
    result = read(inside("a", files) | {"b/myTeam.py": OLD})
    assert result.files("a") == {"myTeam.py": NEW}


def test_files_named_like_a_platforms_do_not_split_a_team(read):
    result = read({"a/src/myTeam.py": NEW, "a/runs/run_10_5000_plot.py": b"", "b.py": OLD})
    assert (result.names, result.skipped) == ({"a", "b"}, [])


def test_several_agents_in_one_submission_are_not_guessed(read):
    result = read(downloaded(["a/x.zip", "a/y.zip", "b/x/myTeam.py", "b/y/myTeam.py", "c.py"]))
    assert (result.names, result.skipped) == ({"c"}, ["a", "b"])


@pytest.mark.parametrize("pack", [dict, lambda files: {"code.zip": zipped(inside("x", files))}])
def test_digests_are_of_the_files_as_submitted(read, pack):
    files = {"myTeam.py": NEW.decode().encode("utf-16"), "b.py": b"x = 1 # \xe9\n"}
    result = read(inside("a", pack(files)) | {"b.py": OLD})
    assert result.teams["a"].files == {name: sha(data) for name, data in files.items()}
    assert result.teams["a"].sha256 == read_upload(zipped(files), "a.zip").sha256


@pytest.mark.parametrize("name", ["strong", "strong.zip", "strong.tar.gz"])
@pytest.mark.parametrize("folder", ["", "src/"])
def test_path_is_a_single_team(tmp_path, name, folder):
    files = {"myTeam.py": NEW, "lib/tuning.py": b"", **FRAMEWORK}
    path = write(tmp_path / name, {folder + one: data for one, data in files.items()})
    result = Result(baselines=[path])
    assert (result.files("strong"), result.teams["strong"].baseline) == (files, True)


def test_path_is_a_python_file(tmp_path):
    write(tmp_path, {"strong/myTeam.py": NEW, "baselineTeam.py": OLD})
    result = Result(tmp_path / "strong/myTeam.py", baselines=[tmp_path / "baselineTeam.py"])
    assert {t.name: t.baseline for t in result.teams.values()} == {
        "strong": False,
        "baselineTeam": True,
    }


def test_baselines_and_output_inside_the_input_folder(tmp_path):
    write(tmp_path, downloaded(["a.py", "b.py", "staff/a.py", "staff/c.py", "out/x/myTeam.py"]))
    result = Result(tmp_path, baselines=[tmp_path / "staff"], exclude=[tmp_path / "out"])
    assert (result.names, result.skipped) == ({"a", "b", "a (baseline)", "c"}, [])


def test_two_people_with_one_name_both_play(read):
    files = {f"Lin Wei_{n}_assignsubmission_file/myTeam.py": NEW for n in (1, 2)}
    result = read(files)
    assert (result.names, len(result.warnings)) == ({"Lin Wei (1)", "Lin Wei (2)"}, 1)
    assert read(files | {next(iter(files)): b"broken"}).names == {"Lin Wei (2)"}


@pytest.mark.parametrize(
    "pair",
    [
        ("owls.zip", "owls (1).zip"),
        ("owls(1).zip", "owls(2).zip"),
        ("owls.py", "Owls - Copy.zip"),
        ("owls.zip", "owls-2.zip"),
        ("owls_2026-10-05.zip", "owls_2026-10-05 (1).zip"),
        ("owls.zip", "Copy of owls.zip"),
        ("owls.zip", "owls korrigiert.zip"),
        ("owls-2026-10-05.zip", "owls-2026-10-06.zip"),
        ("owls_20261005.zip", "owls_20261006.zip"),
        ("2026-10-05 owls.zip", "2026-10-06 owls.zip"),
        ("owls 5.10.2026 9.30.zip", "owls 12.10.2026 14.05.zip"),
        ("owls_10-05.py", "owls_10-12.py"),
        ("owls Oct 5.zip", "owls 2nd November.zip"),
        ("owls_5okt.zip", "owls_6okt.zip"),
        ("owls_1759698180.zip", "owls_1759784580.zip"),
        ("owls_v1.zip", "owls_v2.1.zip"),
        ("owls_old.zip", "owls_FINAL2.zip"),
        ("team-3-05-10-2026.zip", "team-3-06-10-2026.zip"),
        ("team-3_rev1.zip", "team-3_rev2.zip"),
    ],
)
def test_a_second_copy_is_named_in_a_warning(read, pair):
    (warning,) = read(downloaded([*pair, "team-1.zip", "team-2.zip"])).warnings
    assert all(name in warning for name in pair)


@pytest.mark.parametrize(
    "names",
    [
        "team-1 team-2 team-12",
        "team-1-2026-10-05 team-2-2026-10-06",
        "team-1-05-10-26 team-2-05-10-26",
        "team-1_v1 team-2_v2",
        "team_1001 team_1002",
        "gruppe_a1 gruppe_a2 gruppe_b1",
        "s1234567 s1234568",
        "20261005 20261006",
        "owls night-owls night-hawks",
    ],
)
def test_different_teams_are_not_taken_for_copies(read, names):
    result = read(downloaded([f"{name}.zip" for name in names.split()]))
    assert (result.names, list(result.warnings)) == (set(names.split()), [])


def test_same_submitter_in_two_paths(tmp_path):
    first = write(tmp_path / "mon", {"a.py": OLD, "b.py": OLD, "c_2026-10-05.py": OLD})
    second = write(tmp_path / "tue", {"a.py": NEW, "b.py": OLD, "c_2026-10-06.py": NEW})
    result = Result(first, second)
    assert result.names == {"a (mon)", "a (tue)", "b", "c"}
    assert (result.main("c"), len(result.skipped), len(result.warnings)) == (NEW, 2, 1)
    assert len({team.key for team in result.teams.values()}) == 4


AWKWARD = st.sampled_from(["", "...", "a\x1b[0m", "A", "a", "a (2)", "x" * 50, "x" * 51, "ﷺ" * 9])


@settings(deadline=None)
@given(st.lists(st.tuples(AWKWARD | st.text(), AWKWARD | st.text()), max_size=6))
def test_names_are_valid_and_distinct(pairs):
    names, _ = distinct_names([Submission("", name, "", label=label) for name, label in pairs])
    assert [clean_title(name, max_length=MAX_TEAM_NAME) for name in names] == names
    assert len(set(map(same_name_key, names))) == len(pairs)


def test_names_may_be_as_long_as_on_the_site():
    assert MAX_NAME == MAX_TEAM_NAME
