"""Variations of the learning platforms' downloads."""

from datetime import UTC, datetime

import pytest

from pacman_engine.text_decoding import NotUnicode
from tests.tournament.classroom.submission_downloads.downloads import agent, inside, sha, zipped

OLD, NEW = agent("old"), agent("new")
UUID = "0b5c3f2e-8a41-4c7d-9e10-2f6a7b8c9d0e"


@pytest.mark.parametrize(
    ("file", "name", "late"),
    [
        ("anon_x7Kq2_90011_myTeam.py", "anon_x7Kq2", False),
        ("LATE_anon_4101_90011_myTeam.py", "anon_4101", True),
        ("team_7_4101_90011_myTeam.py", "team_7", False),
        ("team_2026_4101_90011_myTeam.py", "team_2026", False),
        ("team_7_LATE_4101_90011_myTeam.py", "team_7", True),
        ("ada_4101_90011_3100001_2_agent.py", "ada", False),
        ("ada_4101_90011_2026-10-05_agent.py", "ada", False),
        ("ada_20261005_190011_myTeam.py", "ada", False),
        ("ada_1_2_myTeam.py", "ada", False),
        ("_4101_90011_myTeam.py", "user 4101", False),
    ],
)
def test_canvas_names(read, file, name, late):
    result = read({file: NEW})
    assert (result.names, result.teams[name].late) == ({name}, late)


@pytest.mark.parametrize("suffix", ["-1", "-7", f"-{UUID}", "-1-1", "-12"])
def test_canvas_restores_the_names_that_the_code_uses(read, suffix):
    main = agent(head="import tuning\nopen('weights.json'), open('layer-1.txt')")
    names = {"myTeam%s.py": main, "tuning%s.py": b"", "weights%s.json": b"1", "layer-1%s.txt": b""}
    result = read({f"ada_41_9001{n}_{k % suffix}": v for n, (k, v) in enumerate(names.items())})
    assert result.files("ada") == {name % "": data for name, data in names.items()}


def test_canvas_keeps_real_names_that_end_in_a_number(read):
    files = {"myTeam.py": agent(head="f'q-{n}.txt'"), "q-1.txt": b"1", "q-2.txt": b"2"}
    result = read({f"ada_41_9001{n}_{k}": v for n, (k, v) in enumerate(files.items())})
    assert result.files("ada") == files


def test_canvas_uses_the_newest_copy(read):
    result = read(
        {
            "ada_41_9999_myTeam.py": OLD,
            "ada_41_10000_myTeam-1.py": NEW,
            "bo_42_9001_code.zip": zipped({"myTeam.py": OLD}),
            "bo_42_9002_code-1.zip": zipped({"myTeam.py": NEW}),
            "bo_42_9003_report.pdf": b"%PDF",
            "cy_43_link.html": b"<a>",
            "di_44_9004_report.pdf": b"%PDF",
        }
    )
    assert result.files("ada") == result.files("bo") == {"myTeam.py": NEW}
    assert result.skipped == ["cy_43_link.html", "di_44_9004_report.pdf"]


def test_names_that_share_a_number_are_not_one_canvas_user(read):
    names = ("owls", "foxes", "bats")
    result = read({f"{n}_188_2026_contest.zip": zipped({"myTeam.py": agent(n)}) for n in names})
    assert {name: result.main(name) for name in result.names} == {n: agent(n) for n in names}
    assert len({team.key for team in result.teams.values()}) == 3


def test_moodle_variations(read):
    result = read(
        {
            "Ada Okafor_1_assignsubmission_file_/code/myTeam.py": NEW,
            "Participant_2_assignsubmission_file/myTeam.py": NEW,
            "dot_matrix_7_3_assignsubmission_file_my_team.py": NEW,
            "Bo Li_4_assignsubmission_file_/myTeam.py": NEW,
            "Bo Li_4_assignsubmission_onlinetext_/texteenligne.html": b"x",
            "Cy Wu_5_assignsubmission_onlinetext_onlinetext.html": b"x",
        }
    )
    assert result.names == {"Ada Okafor", "Participant 2", "dot_matrix_7", "Bo Li"}
    assert len(result.skipped) == 1


def test_moodle_merges_the_copies_of_a_group(read):
    names = {"Group 3-Ada Okafor": OLD, "Group 3-Bo Li": OLD, "Jo-Ann Wu": OLD, "Jo-Lee Wu": NEW}
    result = read(
        {f"{k}_{n}_assignsubmission_file_/myTeam.py": v for n, (k, v) in enumerate(names.items())}
    )
    assert result.names == {"Group 3", "Jo-Ann Wu", "Jo-Lee Wu"}
    assert [one.name for one in result.teams["Group 3"].people] == ["Ada Okafor", "Bo Li"]


@pytest.mark.parametrize("others", [[], ["Cy Wu"], ["Anne-Marie Roy"]])
def test_moodle_keeps_students_with_hyphenated_names_apart(read, others):
    names = ["Jean-Pierre Dubois", "Jean-Luc Moreau", *others]
    result = read({f"{k}_{n}_assignsubmission_file/myTeam.py": NEW for n, k in enumerate(names)})
    assert (result.names, len(result.warnings)) == (set(names), 1)


def test_moodle_merges_copies_if_the_whole_download_has_groups(read):
    names = {"Owls-Ada Okafor": OLD, "Owls-Bo Li": OLD, "Bats-Cy Wu": NEW, "Bats-Di Roy": NEW}
    result = read(
        {f"{k}_{n}_assignsubmission_file_/myTeam.py": v for n, (k, v) in enumerate(names.items())}
    )
    assert result.names == {"Owls", "Bats"}


def metadata(number, sid="", extra=""):
    return (
        f"submission_{number}:\n  :submitters:\n  - :name: Ada Okafor\n    :sid: {sid}\n"
        f"    :email: ada@uni.example\n  :created_at: &1 2026-10-05 21:03:11.48 Z\n{extra}"
    )


def export(text, *numbers):
    files = {f"submission_{number}/myTeam.py": agent(number) for number in numbers}
    if text is not None:
        files["submission_metadata.yml"] = text.encode()
    return inside("assignment_1_export", files)


@pytest.mark.parametrize(
    ("sid", "read_as"), [("0031", "0031"), ("'01'", "01"), ("", ""), ("~", "")]
)
def test_gradescope_student_ids_stay_text(read, sid, read_as):
    (person,) = read(export(metadata(1, sid), 1)).teams["Ada Okafor"].people
    assert person.student_id == read_as


@pytest.mark.parametrize(
    "extra",
    [
        "  :time: !ruby/object:ActiveSupport::TimeWithZone\n    utc: *1\n",
        "  :run: !!python/object/apply:builtins.print [1]\n",
        "  :history:\n  - :submitters:\n    - :name: Somebody Else\n",
        "  :a0: &a0 [x]\n"
        + "".join(f"  :a{n + 1}: &a{n + 1} [*a{n}, *a{n}, *a{n}]\n" for n in range(60)),
        "other: " + "[" * 100_000,
        "other: 'unterminated\n",
    ],
    ids=["ruby tag", "python tag", "history", "aliases", "nesting", "cut off"],
)
def test_gradescope_ignores_other_metadata(read, extra):
    result = read(export(metadata(1, extra=extra), 1))
    assert result.teams["Ada Okafor"].submitted_at == datetime(2026, 10, 5, 21, 3, 11, 480000, UTC)


@pytest.mark.parametrize("text", [None, "", "\0", "- 1", "submission_1: 3"])
def test_gradescope_without_usable_metadata(read, text):
    result = read(export(text, 1, 2))
    assert (result.names, len(result.warnings)) == ({"submission_1", "submission_2"}, 1)


def test_gradescope_key_survives_a_resubmission(read):
    first, second = (read(export(metadata(n), n)).teams["Ada Okafor"] for n in (1, 2))
    assert first.key == second.key


def test_gradescope_lists_a_missing_folder(read):
    assert read(export(metadata(1), 2)).skipped == ["submission_1"]


ATTEMPT = "Project_3_bo_l2_attempt_2026-10-05-18-00-40"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
def test_blackboard_receipt(read, encoding):
    receipt = (
        "Name: Inés (Bo) Núñez (bo_l2)\r\nAssignment: Project_3\r\nFiles:\r\n"
        f"\tOriginal filename: q table.txt\r\n\tFilename: {ATTEMPT}_q20table.txt\r\n"
    )
    files = {
        f"{ATTEMPT}.txt": receipt.encode(encoding),
        f"{ATTEMPT}_myTeam.py": NEW,
        f"{ATTEMPT}_q20table.txt": b"1",
        "Project_3_a_b_attempt_2026-10-05-18-00-41_myTeam.py": OLD,
    }
    if encoding == "cp1252":
        with pytest.raises(NotUnicode):
            read(files)
    result = read(files, encoding="cp1252")
    assert result.names == {"Inés (Bo) Núñez", "a_b"}
    assert result.teams["Inés (Bo) Núñez"].people[0].login == "bo_l2"
    assert set(result.files("Inés (Bo) Núñez")) == {"myTeam.py", "q table.txt"}


@pytest.mark.parametrize("newest", [".txt", "_code.zip"])
def test_blackboard_does_not_fall_back_to_an_older_attempt(read, newest):
    result = read({f"{ATTEMPT}_myTeam.py": OLD, ATTEMPT.replace("-40", "-41") + newest: b"PK"})
    assert (result.names, len(result.skipped)) == (set(), 1)


def attempts(older, newer, times=("Oct 5, 2026 933 PM", "Oct 5, 2026 1104 PM")):
    folders = [f"61-22 - Ada Okafor - {time}" for time in times]
    return inside(folders[0], older) | inside(folders[1], newer)


@pytest.mark.parametrize(
    "times",
    [
        ("Oct 5, 2026 1230 AM", "Oct 5, 2026 100 AM"),
        ("Oct 5, 2026 1159 AM", "Oct 5, 2026 1200 PM"),
        ("Oct 5, 2026 1259 PM", "Oct 5, 2026 100\u202fPM"),
        ("September 30, 2026 933 PM", "October 1, 2026 9_33 a.m."),
        ("31 Dec 2026 2359", "1 January 2027 0001"),
    ],
)
def test_brightspace_orders_attempts_by_time(read, times):
    result = read(attempts({"myTeam.py": OLD}, {"myTeam.py": NEW}, times))
    assert result.main("Ada Okafor") == NEW


def test_brightspace_does_not_guess_the_order(read):
    times = ("5 lokakuuta 2026 933", "6 lokakuuta 2026 933")
    assert len(read(attempts({"myTeam.py": OLD}, {"myTeam.py": NEW}, times)).skipped) == 1


@pytest.mark.parametrize(
    ("text", "name", "login"),
    [
        (". Okafor", "Okafor", ""),
        ("aokafor Ada Okafor", "Ada Okafor", "aokafor"),
        ("S3100001 . Okafor", "Okafor", "S3100001"),
        ("van Dijk", "van Dijk", ""),
        ("Team7 Owls", "Team7 Owls", ""),
        ("Class of 2026 - Owls", "Class of 2026 - Owls", ""),
    ],
)
def test_brightspace_names(read, text, name, login):
    result = read({f"61-22 - {text} - Oct 5, 2026 933 PM/myTeam.py": NEW})
    assert result.teams[name].people[0].login == login


@pytest.mark.parametrize(
    ("older", "newer"),
    [
        ({"a.zip": zipped({"code/myTeam.py": OLD, "code/tuning.py": b"1"})}, {"myTeam.py": NEW}),
        ({"myTeam.py": OLD, "tuning.py": b"1"}, {"a.zip": zipped({"code/myTeam.py": NEW})}),
        ({"a.zip": zipped({"code/myTeam.py": NEW, "code/tuning.py": b"0"})}, {"tuning.py": b"1"}),
        ({"myTeam.py": NEW, "tuning.py": b"0"}, {"a.zip": zipped({"code/tuning.py": b"1"})}),
        ({"myTeam.py": OLD, "tuning.py": b"1"}, {"better.py": NEW}),
        ({"myTeam.py": NEW, "tuning.py": b"1"}, {"report.pdf": b"%PDF"}),
        ({"a.zip": b"PK\3\4"}, {"myTeam.py": NEW, "tuning.py": b"1"}),
    ],
)
def test_brightspace_merges_archives_and_files(read, older, newer):
    result = read(attempts(older, newer))
    assert result.main("Ada Okafor") == NEW
    assert result.teams["Ada Okafor"].files["tuning.py"] == sha(b"1")


@pytest.mark.parametrize("newer", [{"a.zip": b"PK\3\4"}, {"a.rar": b"Rar!"}, {"myTeam.py": b"x"}])
def test_brightspace_reports_a_broken_newest_attempt(read, newer):
    result = read(attempts({"myTeam.py": OLD}, newer))
    assert (result.names, len(result.skipped)) == (set(), 1)
