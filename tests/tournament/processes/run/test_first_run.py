"""Tests for what a first run tells an instructor, and for the guide's recipes that use `run`."""

import re
import shlex
import subprocess

import pytest

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode, format_hint
from tests import course_teams
from tests.live_site import ROOT
from tests.made_up_solutions import disguised_copy, solution
from tests.pacman_engine.teams.engine_samples import AGENTS, CAPTURE, FULL_SIGHT_AGENTS
from tests.tournament.pipeline.submissions.upload_factories import zipped
from tests.tournament.processes.run.test_game import files, options  # noqa: F401 - a fixture
from tests.tournament.processes.run.test_options import CORRIDOR
from tournament.classroom.submission_downloads.contents import Download, Skipped
from tournament.processes.run import advice, game, output
from tournament.processes.run.errors import RunError
from tournament.processes.run.references import read_references
from tournament.processes.run.submissions import read_submissions
from tournament.processes.run.tournament_settings import tournament_settings

# ruff: noqa: F811 - `files` is a fixture


def crashed(code, count, of):
    fault = {"hint": format_hint(Hint(code, "Text.")), "message": ""}
    return [{"fault": fault}] * count + [{"fault": None}] * (of - count)


def recipe(page, start):
    guide = (ROOT / "docs" / page).read_text("utf-8")
    return re.search(rf"```sh\n({start}.*?)```", guide, re.DOTALL)[1]


@pytest.mark.parametrize(
    ("reports", "rules", "suggested"),
    [
        (crashed(HintCode.ENEMY_OUT_OF_SIGHT, 6, 40), "modern", "full-sight"),
        (crashed(HintCode.NONE_VALUE, 2, 3), "legacy", "classic,sight=all,food=eaten-legacy"),
        (crashed(HintCode.NO_DISTANCE_READINGS, 2, 3), "full-sight", "exact-distances"),
        (crashed(HintCode.ENEMY_OUT_OF_SIGHT, 1, 3), "modern", None),
        (crashed(HintCode.ENEMY_OUT_OF_SIGHT, 10, 100), "modern", "full-sight"),
        (crashed(HintCode.ENEMY_OUT_OF_SIGHT, 9, 100), "modern", None),
        (crashed(HintCode.EMPTY_LIST, 3, 3), "modern", None),
    ],
)
def test_crashes_suggest_other_rules_once(reports, rules, suggested):
    notes = advice.rules_notes(Download(()), options("--rules", rules), reports)
    found = re.findall(r"--rules ([^`]+)", " ".join(notes))
    named = [options("--rules", one).rules for one in found]
    assert named == ([options("--rules", suggested).rules] if suggested else [])


def passed_on(board, needs_sight=True, **failures):
    """Return the report of a team that had these hints on earlier layouts."""
    found = [
        {"board": name, "hint": hint and hint.value, "needs_sight": needs_sight}
        for name, hint in failures.items()
    ]
    return {"board": board, "fault": None, "layout_fault": None, "failures": found}


@pytest.mark.parametrize("board", ["second", "elsewhere"])
@pytest.mark.parametrize(
    ("hint", "needs_sight", "rules", "options_named"),
    [
        (HintCode.ENEMY_OUT_OF_SIGHT, True, "modern", ["--rules"]),
        (HintCode.NONE_VALUE, True, "modern", ["--rules"]),
        (HintCode.ENEMY_OUT_OF_SIGHT, False, "modern", ["--layouts"]),
        (HintCode.NONE_VALUE, False, "modern", ["--layouts"]),
        (HintCode.NONE_VALUE, None, "modern", ["--rules", "--layouts"]),
        (HintCode.NO_DISTANCE_READINGS, None, "full-sight", ["--rules"]),
        (HintCode.POSITION_NOT_IN_MAZE, None, "modern", ["--layouts"]),
        (None, None, "modern", ["--layouts"]),
    ],
)
def test_a_crash_on_some_layouts_is_sorted_by_its_cause(
    board, hint, needs_sight, rules, options_named
):
    reports = dict.fromkeys(("Owls", "Bats"), passed_on(board, needs_sight, first=hint))
    about_rules = advice.rules_notes(Download(()), options("--rules", rules), [*reports.values()])
    notes = " ".join([*about_rules, *advice.layout_notes(reports, ["first", "second"])])
    assert re.findall(r"--\w+", notes) == options_named
    assert "Owls, Bats" in notes
    assert ("could not tell" in notes) == (len(options_named) == 2)


def test_a_single_team_is_named_with_its_cause():
    report = passed_on("second", first=HintCode.ENEMY_OUT_OF_SIGHT)
    assert advice.layout_notes({"Owls": report}, ["first", "second"]) == [
        "Owls forfeited on first, probably because an opponent was hidden."
    ]


def test_a_team_with_two_causes_counts_once_for_each():
    hidden = HintCode.ENEMY_OUT_OF_SIGHT
    both = passed_on("fourth", first=hidden, second=None, third=HintCode.NONE_VALUE)
    assert advice.rules_notes(Download(()), options(), [both]) == []
    assert advice.rules_notes(Download(()), options(), [both, passed_on("second", first=hidden)])
    rules, layouts = advice.layout_notes({"Owls": both}, ["first", "second", "third", "fourth"])
    assert "first, third" in rules
    assert ("first" in layouts, "second" in layouts) == (False, True)


@pytest.mark.parametrize(
    ("hint", "has_doubt"), [(HintCode.ENEMY_OUT_OF_SIGHT, True), (HintCode.EMPTY_LIST, False)]
)
def test_a_report_of_an_earlier_release_keeps_its_layout_note(hint, has_doubt):
    report = {"board": "an open field", "layout_fault": crashed(hint, 1, 1)[0]["fault"]}
    (note,) = advice.layout_notes({"Owls": report}, ["first"])
    assert ("--layouts" in note, "may be" in note) == (True, has_doubt)


@pytest.mark.parametrize(
    "arguments",
    [
        ("--baselines", "engine/baselineTeam.py"),
        ("--baselines", "engine"),
        ("--layouts", "engine/layouts"),
        ("--layouts", "engine/layouts/ours.lay"),
        ("--layouts", "engine.zip"),
    ],
    ids=" ".join,
)
def test_the_instructors_own_engine_outranks_the_students(files, arguments):
    engine = {"capture.py": CAPTURE, "captureAgents.py": FULL_SIGHT_AGENTS}
    engine |= {"baselineTeam.py": solution(1), "layouts/ours.lay": CORRIDOR}
    (files.path / "engine.zip").write_bytes(zipped(engine))
    for name, text in engine.items():
        files.write(f"engine/{name}", text)
    for name in ("Owls", "Bats"):
        files.add(name)
        files.write(f"teams/{name}/capture.py", CAPTURE)
        files.write(f"teams/{name}/captureAgents.py", AGENTS)
    chosen, reports = options(*arguments), crashed(HintCode.ENEMY_OUT_OF_SIGHT, 2, 2)
    (note,) = advice.rules_notes(read_submissions(chosen), chosen, reports)
    assert ("own files" in note, note.count("--rules full-sight")) == (True, 1)


def test_an_engine_as_the_library_is_refused_with_its_rules(files):
    files.write("engine/capture.py", CAPTURE)
    files.write("engine/captureAgents.py", FULL_SIGHT_AGENTS)
    with pytest.raises(RunError, match="--rules full-sight"):
        game.read_library(options("--library", "engine"))


def test_a_compiled_package_is_not_sent_to_the_library():
    names = ["torch", "torch", "tensorflow", "tensorflow"]
    (note,) = advice.library_notes(
        [{"fault": {"message": f"No module named '{n}'"}} for n in names]
    )
    assert all(word in note for word in ("torch", "--sandbox native", "NATIVE_PACKAGES"))
    assert "--library" not in note


def test_all_missing_modules_share_a_note():
    reports = [{"fault": {"message": f"No module named '{name}'"}} for name in "aabbc"]
    (note,) = advice.library_notes(reports)
    assert re.findall(r"module (\w)\b", note) == ["a", "b"]


@pytest.mark.django_db
def test_repeated_notes_take_one_line(files, capsys):
    for number, name in enumerate(("Owls", "Bats", "Voles")):
        files.write(f"teams/{name}/myTeam.py", solution(number, functions=0))
        files.write(
            f"maps/{name}.lay",
            CORRIDOR.replace("%1 ", "%1x").replace("\n%3", "\n%  .  .  %" * number + "\n%3"),
        )
    (warning,) = read_submissions(options()).warnings
    assert all(name in warning for name in ("Owls", "Bats", "Voles"))
    tournament_settings(options("--layouts", "maps"))
    assert capsys.readouterr().out.count("'x'") == 1
    empty = [Skipped(name, "It is empty.") for name in "abc"]
    assert len(output.skipped_lines(empty, is_brief=True)) == 2


@pytest.mark.parametrize("path", ["nowhere.zip", "empty", "teams"])
def test_bad_references_are_refused(files, path):
    files.add("Owls")
    files.write("empty/notes.txt", "")
    with pytest.raises(RunError, match=r"^--references: "):
        read_references(options("--references", path))


def test_the_rules_and_layouts_are_named_before_the_matches_and_only_while_they_apply(workspace):
    size = "(state.getWalls().width, state.getWalls().height) != (10, 4)"
    picky = course_teams.MINIMAX.decode().replace(
        "        actions =", f"        assert {size}\n        actions ="
    )
    for name in ("Owls", "Bats"):
        workspace.write(f"teams/{name}/myTeam.py", course_teams.MINIMAX.decode())
    workspace.write("teams/Voles/myTeam.py", picky)
    workspace.write("ours.lay", CORRIDOR)

    def notes(*arguments):
        said = workspace.run("--check-only", "--workers", "2", *arguments).stdout
        assert said.count("Hint:") <= 1
        return [line for line in said.splitlines() if line.startswith("Note")]

    (rules,) = notes()
    assert "--rules full-sight" in rules
    (layouts,) = notes("--rules", "full-sight", "--layouts", "ours.lay")
    assert ("Voles" in layouts, "Owls" in layouts) == (True, False)
    assert notes("--rules", "full-sight", "--layouts", "meadow") == []


def test_a_library_that_cannot_be_imported_stops_the_run_before_any_check(workspace):
    for name in ("Owls", "Bats"):
        workspace.add(name)
    workspace.write("lib/plans.py", "open('absent.txt')")
    assert "import plans" in workspace.run("--library", "lib", code=2).stderr
    assert workspace.query("SELECT * FROM agents_agent") == []


def test_a_library_that_breaks_a_team_stops_the_run_even_after_the_team_has_changed(workspace):
    uses = "\nimport plans\nplans.step()\n"
    workspace.add("Owls", extra=uses)
    workspace.add("Bats")
    workspace.write("lib/plans.py", "def step():\n    return 0\n")
    workspace.run("--library", "lib", "--check-only")
    workspace.write("lib/plans.py", "def step():\n    return O\n")
    for extra in (uses, uses + "# the next week\n"):
        workspace.add("Owls", extra=extra)
        assert "Owls" in workspace.run("--library", "lib", code=2).stderr


def test_the_similarity_report_is_private_and_forgets_dropped_references(workspace):
    def pages(folder):
        return " ".join(one.read_text("utf-8") for one in folder.rglob("*.html"))

    teams = {"Copiers": disguised_copy(solution(1)), "Owls": solution(5), "Twins": solution(5)}
    for name, text in teams.items():
        workspace.write(f"teams/{name}/myTeam.py", text)
    for number in range(3):
        workspace.write(f"teams/web/repo{number}/myTeam.py", solution(number))
    workspace.write("teams/web/repo0/notes.ipynb", "{}")
    maze = ("--layouts", "RANDOM53-py3-60")
    said = workspace.run("--references", "teams/web", "--team-names", "download", *maze).stdout
    assert ("1 similar pair, 1 team with" in said, workspace.teams()) == (True, set(teams))
    report = workspace.private / "similarity"
    links = re.findall(r'href="([^"#]+)"', pages(report))
    assert all((report / link).is_file() for link in links)
    assert ("repo1" in pages(report), "my_food" in pages(report)) == (True, True)
    assert "repo0/notes.ipynb" in pages(report)
    assert "repo1" not in pages(workspace.out) + pages(workspace.private / "teams")
    for file in workspace.path.glob("teams/web/*/*"):
        file.unlink()
    workspace.run("--check-only", *maze)
    assert "repo1" not in pages(report)


def test_the_guides_group_stage_feeds_a_knockout(workspace):
    for number in range(16):
        workspace.add(f"Team {number}", "greedy", f"# {number}")
    start = "pacman-tournament run teams --format groups"
    lines = recipe("instructor-reference.md", start).splitlines()
    ranks = []
    for line in lines:
        workspace.run(*shlex.split(line)[3:], "--layouts", "glowworm", "--length", "4")
        ranks.append([row["team"] for row in workspace.export("standings") if row["rank"]])
    assert (len(ranks[0]), set(ranks[1])) == (16, set(ranks[0][:8]))


def test_a_run_plays_49_matches_against_a_baseline(workspace):
    workspace.add("Owls")
    workspace.run(
        "--format", "baselines", "--baselines", "Greedy", "--rounds", "17", "--length", "4"
    )
    assert len(workspace.export("matches")) == 51


@pytest.mark.system
def test_the_guides_commands_collect_a_git_tag(files):
    def git(team, *arguments):
        command = ["git", "-c", "user.name=A", "-c", "user.email=a@example.org", *arguments]
        subprocess.run(command, cwd=f"remote/{team}", check=True, capture_output=True)

    for team in ("bats", "owls"):
        for seed in (1, 2):
            files.write(f"remote/{team}/myTeam.py", solution(seed))
            for step in (["init"], ["add", "."], ["commit", "-m", "Work"]):
                git(team, *step)
    git("owls", "tag", "submission", "HEAD~")
    files.write(
        "repos.txt",
        "\n".join(f"{one} file://{files.path}/remote/{one}" for one in ("bats", "owls")),
    )
    commands = ["sh", "-c", recipe("run.md", "mkdir teams")]
    said = subprocess.run(commands, capture_output=True, text=True, check=True).stdout
    assert said == "No submission: bats\n"
    assert [team.name for team in read_submissions(options()).teams] == ["owls"]
    assert (files.path / "teams/owls/myTeam.py").read_text("utf-8") == solution(1)
