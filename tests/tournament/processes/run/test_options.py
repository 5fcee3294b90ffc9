"""Tests for the `run` command's options, on the command line and in a TOML file."""

from __future__ import annotations

from pathlib import Path

import pytest

from pacman_engine.layout import layout_names, load_layout
from tests.tournament.classroom.submission_downloads.downloads import write
from tournament.domain.courses.models import FIRST
from tournament.domain.layouts.selectors import layouts_named
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import parse_options
from tournament.processes.run.tournament_settings import tournament_settings

CONFIG = """
submissions = ["canvas.zip"]
out = "site/results"
name = "Coupe d'été"
format = "baselines"
baselines = ["staff", "greedy"]
layouts = ["glowworm", "fireflies"]
mazes = [7, 42]
move-limit = 1.5
skip_late = true
gifs = false
"""
CORRIDOR = "%%%%%%%%%%\n%1 .  . 2%\n%3 .  . 4%\n%%%%%%%%%%\n"


def parse(*arguments):
    return parse_options([str(one) for one in arguments], "pacman-tournament")


def settings_of(*arguments):
    return tournament_settings(parse("teams", *arguments))


def test_the_encoding_is_an_option_and_a_key_but_does_not_apply_to_the_file_itself(tmp_path):
    path = tmp_path / "run.toml"
    path.write_text("encoding = 'windows-1250'")
    assert parse("teams", "--config", path).encoding == "cp1250"
    path.write_text("name = 'Été'", "cp1252")
    with pytest.raises(RunError, match="UTF-8"):
        parse("teams", "--config", path, "--encoding", "cp850")
    with pytest.raises(RunError, match="cp1252"):
        parse("teams", "--encoding", "klingon")


def test_the_private_folder_is_beside_the_report(tmp_path):
    assert parse("a.zip", "--out", f"{tmp_path}/cup/").private_folder == tmp_path / "cup-private"


def test_paths_and_options_can_be_mixed():
    options = parse("a.zip", "--workers", "3", "b.zip", "--format", "Round-Robin")
    assert options.submissions == [Path("a.zip"), Path("b.zip")]
    assert (options.workers, options.settings["system"]) == (3, "round_robin")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_a_toml_file_gives_the_same_options_as_the_command_line(tmp_path, encoding, newline):
    (tmp_path / "run.toml").write_text(CONFIG, encoding, newline=newline)
    assert parse("--config", tmp_path / "run.toml") == parse(
        *(tmp_path / "canvas.zip", "--out", tmp_path / "site/results", "--name", "Coupe d'été"),
        *("--format", "baselines", "--baselines", tmp_path / "staff", "--baselines", "greedy"),
        *("--layouts", "glowworm", "--layouts", "fireflies", "--mazes", "7,42"),
        *("--move-limit", "1.5", "--skip-late", "--no-gifs"),
    )


def test_the_command_line_overrides_the_file(tmp_path):
    (tmp_path / "run.toml").write_text(CONFIG, "utf-8")
    options = parse("b.zip", "--config", tmp_path / "run.toml", "--gifs")
    assert (options.submissions, options.gifs, options.skip_late) == ([Path("b.zip")], True, True)


def test_lists_on_the_command_line_add_to_those_in_the_file(tmp_path):
    (tmp_path / "run.toml").write_text(f"{CONFIG}exclude = ['Moles']\nmain.Owls = 'a.py'", "utf-8")
    options = parse(
        *("--config", tmp_path / "run.toml", "--exclude", "Bats", "--baselines", "x"),
        *("--layouts", "meadow", "--mazes", "9", "--main", "Foxes=b.py"),
    )
    assert (options.exclude, options.settings["mazes"]) == (["Moles", "Bats"], "7,42,9")
    assert (len(options.baselines), len(options.settings["layouts"]), len(options.main)) == (
        3,
        3,
        2,
    )


@pytest.mark.parametrize(
    ("text", "mentioned"),
    [
        ("lenght = 400", "length"),
        ("[run]\nlength = 400", "[run]"),
        ("length = ", "TOML"),
        ("length = [1, 2]", "length"),
        ("length = true", "length"),
        ("gifs = 'no'", "gifs"),
        ("workers = 0", "workers"),
        ("config = 'run.toml'", "config"),
        ("#" * 200_000, "100 kB"),
        (f"mazes = {'[' * 1000}7{']' * 1000}", "nested"),
        (f"length = {'9' * 5000}", "long"),
        (f"length = 0x{'f' * 5000}", "long"),
        ("exclude = [['Owls']]", "exclude"),
        ('out = "a\\u0000"', "out"),
    ],
    ids=range(14),
)
def test_a_mistake_in_the_file_is_named(tmp_path, text, mentioned):
    (tmp_path / "run.toml").write_text(text)
    with pytest.raises(RunError, match=r"run\.toml") as raised:
        parse("a.zip", "--config", tmp_path / "run.toml")
    assert mentioned in str(raised.value)


@pytest.mark.parametrize(
    "arguments",
    [
        (),
        ("a", "--json"),
        ("a", "--broker", "redis://127.0.0.1"),
        ("a", "--format", "ladder"),
        ("a", "--sandbox", "none"),
        ("a", "--sandbox", "process"),
        ("a", "--out", ""),
        ("a", "--config", "missing.toml"),
    ],
)
def test_invalid_command_lines_are_rejected(arguments):
    with pytest.raises(RunError):
        parse(*arguments)


@pytest.mark.django_db
class TestTournamentSettings:
    def test_the_defaults_are_those_of_the_site(self):
        found = settings_of()
        assert (found["system"], found["length"], found["rounds"]) == ("round_robin", 1200, 1)
        assert (found["backend"], sorted(found["layouts"])) == ("wasm", layout_names())

    def test_every_option_reaches_the_tournament(self):
        found = settings_of(
            *("--name", "Final", "--format", "groups", "--rounds", "2", "--group-size", "5"),
            *("--finalists", "3", "--rules", "classic", "--length", "600", "--mazes", "9"),
            *("--layouts", "Glowworm, RANDOM4", "--startup-limit", "20", "--move-limit", "2,5"),
            *("--warning-threshold", "2", "--warning-limit", "7", "--total-limit", "100"),
            *("--ranked-by", "matches", "--win-points", "2", "--draw-points", "0,5"),
        )
        limits = {"startup": 20, "move": 2.5, "warning": 2, "warnings": 7, "total": 100}
        assert found.pop("limits").items() >= limits.items()
        assert found == {
            "name": "Final",
            "system": "groups",
            "rounds": 2,
            "group_size": 5,
            "finalists": 3,
            "ranked_by": "matches",
            "win_points": 2,
            "draw_points": 0.5,
            "top": None,
            "third_place": False,
            "rules": "classic",
            "length": 600,
            "layouts": ["glowworm", "RANDOM9", "RANDOM4"],
            "backend": "wasm",
        }

    def test_the_baselines_format_is_accepted_before_any_team_is_known(self):
        assert settings_of("--format", "baselines")["system"] == "baselines"

    def test_a_short_move_limit_lowers_the_default_warning_threshold(self):
        assert settings_of("--move-limit", "0.5")["limits"]["warning"] == 0.5

    @pytest.mark.parametrize(
        "arguments",
        [
            ("--length", "2"),
            ("--length", "long"),
            ("--rounds", "21"),
            ("--name", ""),
            ("--mazes", "x"),
            ("--move-limit", "nan"),
            ("--warning-threshold", "50"),
            ("--finalists", "10", "--format", "groups"),
            ("--top", "8"),
            ("--rounds", "2", "--format", "knockout"),
            ("--rules", "classic,sight=7"),
            ("--layouts", "glowworm,nowhere"),
        ],
    )
    def test_an_invalid_value_names_its_option(self, arguments):
        with pytest.raises(RunError, match=f"^{arguments[0]}: "):
            settings_of(*arguments)

    def test_layout_files_are_read_again_in_every_run(self, tmp_path):
        (tmp_path / "notes.txt").write_text("not a layout")
        for text in (CORRIDOR, CORRIDOR.replace("1 .  . 2", "1.    .2")):
            (tmp_path / "corridor.lay").write_text(text)
            names = settings_of("--layouts", tmp_path, "--layouts", "glowworm")["layouts"]
            texts = [layout.text for layout in layouts_named(names, course=FIRST)]
            assert texts == [text.strip(), load_layout("glowworm").text]

    def test_a_broken_layout_file_is_named(self, tmp_path):
        (tmp_path / "open.lay").write_text(CORRIDOR.replace("2%", "2 "))
        with pytest.raises(RunError, match=r"open\.lay"):
            settings_of("--layouts", f"glowworm,{tmp_path}/open.lay")

    @pytest.mark.parametrize("name", ["layouts", "layouts.zip"])
    def test_unusable_layouts_in_a_folder_or_zip_are_skipped(self, tmp_path, capsys, name):
        files = {
            "corridor.lay": CORRIDOR,
            "twin.lay": CORRIDOR,
            "six.lay": CORRIDOR.replace("1 .  . 2", "15....62"),
            "random1Capture.lay": CORRIDOR.replace("1 .  . 2", "1..xx..2"),
            "meadow.lay": CORRIDOR.replace("1 .  . 2", "1......2"),
            "copy.lay": load_layout("glowworm").text,
            "hungry.lay": CORRIDOR.replace(".", " "),
            "binary.lay": "\0\1\2\3",
        }
        path = write(tmp_path / name, {key: text.encode() for key, text in files.items()})
        names = settings_of("--layouts", path)["layouts"]
        assert set(names) == {"corridor", "six", "Layout random1Capture", "meadow 2", "glowworm"}
        assert "%1 .... 2%" in layouts_named(["six"], course=FIRST)[0].text
        printed = capsys.readouterr().out
        assert [key for key in files if key not in printed] == ["corridor.lay"]


def test_the_default_number_of_workers_respects_the_cpu_limit(monkeypatch):
    monkeypatch.setattr("os.cpu_count", lambda: 64)
    monkeypatch.setattr("os.sched_getaffinity", lambda pid: {3})
    assert parse("teams").workers == 1
