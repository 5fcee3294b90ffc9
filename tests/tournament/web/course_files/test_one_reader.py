"""Tests that a site and `run` read a course file alike, and that a round trip changes nothing."""

import random

import pytest
from django.utils import timezone

from pacman_engine.layout import layout_names
from pacman_engine.layouts.maze_names import BUILT_IN, DIALECTS, Maze
from pacman_engine.rules.options import PRESETS
from pacman_engine.teams.upload.archive import builtin_team
from tests.tournament.processes.run.test_options import CORRIDOR, parse
from tests.tournament.web.course_files.steps import DOWNLOAD, create_from, import_file, preview
from tournament.classroom.course_files.keys import KEYS, SITE_ONLY
from tournament.classroom.course_files.reading import read_course_file
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.document import DocumentError
from tournament.classroom.teams import baselines
from tournament.domain.agents.models import Team
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.selectors import game_of
from tournament.domain.layouts.services import add_layout
from tournament.pipeline.games import change_game
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import build_parser
from tournament.processes.run.submissions import read_submissions
from tournament.processes.run.tournament_settings import tournament_settings

NORTH = f"[own-layouts]\nnorth = '''\n{CORRIDOR}'''\n"
MARKS = '[[marks.parts]]\nmeasure = "rank"\nsteps = [[1, 2]]\n'


@pytest.fixture
def staff(clock, course, client_of, ada):
    return client_of(ada)


@pytest.fixture
def in_run(tmp_path):
    def read(text, *options):
        (tmp_path / "course.toml").write_text(text, "utf-8")
        return parse(tmp_path / "teams", "--config", tmp_path / "course.toml", *options)

    return read


def played(fields):
    return fields["rules"], fields["length"], fields["limits"], set(fields["layouts"])


def on_site(course):
    return played(vars(GameFields.of(game_of(course))))


def random_game(pick, course):
    names = pick.sample(["Café", "rules", "v1.2", "North side", "7", "it's"], pick.randrange(3))
    own = [
        add_layout(name=name, layout=Maze(90 + at).layout(), actor=None, course=course).name
        for at, name in enumerate(names)
    ]
    dialects = pick.sample([BUILT_IN, *DIALECTS], pick.randint(1, 2))
    mazes = {
        Maze(pick.randint(1, 50), pick.choice(dialects)).name for _ in range(pick.randrange(4))
    }
    move = pick.choice([0.25, 1, 3, 7.5])
    return {
        "rules": pick.choice([*PRESETS, "classic,sight=all,kill_points=7"]),
        "length": pick.choice([4, 1200, 3000]),
        "limits": {"move": move, "warning": pick.choice([0.1, move, min(1, move)])},
        "layouts": [
            *pick.sample([*own, *layout_names()], pick.choice([0, 0, 1, 5])),
            *sorted(mazes),
        ],
        "maze_dialect": dialects[0],
    }


@pytest.mark.parametrize("seed", range(16))
def test_exporting_a_course_and_importing_it_again_changes_nothing(
    staff, course, robotics, ida, client_of, in_run, seed
):
    pick, first, other = random.Random(seed), "/courses/first", f"/courses/{robotics.slug}"
    change_game(course, None, **random_game(pick, course))
    for name in pick.sample(["Boss", "A/B test", "old.py", "Greedy"], pick.randrange(3)):
        baselines.add(course=course, name=name, archive=builtin_team("greedy"), filename="a.py")
    text, game = staff.get(first + DOWNLOAD).text, on_site(course)
    done = preview(staff, text, first).context["done"]
    assert (done.changes, done.warnings) == ([], [])

    import_file(client_of(ida), text, other)
    assert game_of(robotics).maze_dialect == game_of(course).maze_dialect
    assert on_site(robotics) == game
    assert played(tournament_settings(in_run(text))) == game


def test_a_late_window_and_many_rounds_survive_an_export(staff, in_run):
    deadline = {"submissions_close_at": f"{timezone.now().year + 1}-01-01T12:00"}
    create_from(staff, f"late-hours = 48\nrounds = 17\n{MARKS}", **deadline)
    text = staff.get(DOWNLOAD, {"column": Grading.objects.get().pk}).text
    done = preview(staff, text).context["done"]
    assert (done.settings["late_hours"], done.settings["rounds"], done.changes) == (48, 17, [])
    assert "late-hours" in " ".join(in_run(text).notes)


@pytest.mark.parametrize(
    ("text", "layouts"),
    [
        (NORTH, {"north", *layout_names()}),
        (f'layouts = "Meadow, North"\n{NORTH}', {"north", "meadow"}),
        (f"layouts = []\n{NORTH}", set(layout_names())),
        ('layouts = []\nmazes = [53]\nmaze-dialect = "PY2"', {"RANDOM53-py2"}),
        ('layouts = ["RANDOM5", "RANDOM5-py2"]\nmaze-dialect = "py2"', {"RANDOM5", "RANDOM5-py2"}),
    ],
    ids=range(5),
)
def test_both_play_the_same_layouts(staff, course, in_run, text, layouts):
    import_file(staff, text)
    assert on_site(course)[-1] == layouts
    assert set(tournament_settings(in_run(text))["layouts"]) == layouts


@pytest.mark.parametrize(
    ("text", "options", "layouts"),
    [
        (NORTH, "--layouts North", {"north"}),
        (NORTH, "--layouts north,glowworm", {"north", "glowworm"}),
        (NORTH, "--layouts RANDOM7", {"RANDOM7"}),
        (NORTH, "--mazes 7", {"north", "RANDOM7", *layout_names()}),
        (f'layouts = ["meadow"]\n{NORTH}', "--layouts north", {"meadow", "north"}),
        ('layouts = ["meadow"]', "--layouts glowworm", {"meadow", "glowworm"}),
        ("layouts = []", "--mazes 7", {"RANDOM7"}),
    ],
    ids=range(7),
)
def test_runs_options_combine_with_the_layouts_of_the_file(course, in_run, text, options, layouts):
    assert set(tournament_settings(in_run(text, *options.split()))["layouts"]) == layouts


def test_both_name_an_own_layout_that_is_not_played(staff, in_run):
    text = f'layouts = ["meadow"]\n{NORTH}'
    (warning,) = preview(staff, text).context["done"].warnings
    assert ("north" in warning, list(in_run(text).notes)) == (True, [warning])


def test_both_find_a_built_in_baseline_however_it_is_spelt(staff, in_run, tmp_path):
    text = 'length = 600\nbaselines = ["Tactician", "Capsule hunter"]'
    import_file(staff, text)
    (tmp_path / "teams").mkdir()
    (tmp_path / "teams/owls.zip").write_bytes(builtin_team("greedy").to_zip())
    found = {team.sha256 for team in read_submissions(in_run(text)).teams if team.baseline}
    assert found == set(Team.objects.values_list("agents__sha256", flat=True))
    assert len(found) == 2


def test_every_option_of_run_is_a_key():
    options = {action.dest for action in build_parser("")._actions}
    assert options - {"help", "config"} == KEYS - set(SITE_ONLY)


@pytest.mark.parametrize(
    ("text", "mentioned"),
    [
        ("move-limit = 1\nmove_limit = 2", "twice"),
        (f'{NORTH}rules = "full-sight"', "rules is below"),
        ("length = 600\n[own-layouts]\nunused = '%%'", "unused"),
        ("layouts = []", "empty"),
    ],
    ids=range(4),
)
def test_both_warn_of_a_mistake_that_a_release_accepted(staff, in_run, text, mentioned):
    (warning,) = preview(staff, text).context["done"].warnings
    assert (mentioned in warning, list(in_run(text).notes)) == (True, [warning])


@pytest.mark.parametrize(
    ("line", "mentioned"),
    [("lenght = 600", "Did you mean length"), ("[upload]", "heading"), ("gifs = 'no'", "gifs")],
)
def test_a_site_only_warns_of_keys_that_it_does_not_read(staff, course, in_run, line, mentioned):
    text = f"length = 400\n{line}"
    (warning,) = preview(staff, text).context["done"].warnings
    import_file(staff, text)
    assert (mentioned in warning, game_of(course).length) == (True, 400)
    with pytest.raises(RunError, match=mentioned):
        in_run(text)


def test_run_refuses_a_path_with_an_escape(in_run):
    with pytest.raises(RunError, match="forward slashes"):
        in_run('out = "course\\teams"')


@pytest.mark.parametrize(
    ("text", "mentioned"),
    [("lenght = 600", "Did you mean length"), (f"{NORTH}length = 600", "length is below")],
    ids=range(2),
)
def test_both_refuse_a_mistake_with_the_same_words(staff, in_run, text, mentioned):
    (message,) = preview(staff, text).context["messages"]
    with pytest.raises(RunError, match=mentioned):
        in_run(text)
    assert mentioned in str(message)


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("rules = “classic”", "straight quotation marks"),
        ("draw-points = 0,5", "decimal point"),
        ("win-rate = 25%", "percent sign"),
        ("third-place = True", "true or false"),
        ('library = "C:\\Users\\ada\\lib"', "forward slashes"),
        ('library = "course\\lib"', "forward slashes"),
        ("rules = classic", "quotation marks"),
        ("rules: classic", "Write ="),
        ('layouts = "a", "b"', "square brackets"),
        ("length = 600", "twice"),
        ("%1 ............ 2%", "'''"),
        ('name = "Cup', "quotes"),
    ],
)
@pytest.mark.parametrize("end", ["", "\r\n", "\nrounds = 2\n"])
def test_a_syntax_error_shows_its_line_and_likely_cause(line, cause, end):
    with pytest.raises(DocumentError) as raised:
        read_course_file(f"# 50% of a file\nlength = 300\n{line}{end}")
    assert all(part in str(raised.value) for part in ("Line 3", line, cause))


@pytest.mark.parametrize("form", ["{} = 1", "[{}]", "a = {{ {} = 1 }}", "x = '''\n'''\n[[{}]]"])
@pytest.mark.parametrize("part", ["a", '"a=b"', " 'a#' "])
def test_a_deeply_dotted_key_never_reaches_the_parser(monkeypatch, form, part):
    monkeypatch.delattr("tomllib.loads")
    with pytest.raises(DocumentError, match="Line"):
        read_course_file(form.format(".".join([part] * 10_000)))


def test_dots_in_texts_and_comments_are_no_keys():
    dots = "." * 50
    assert read_course_file(f"# {dots}\nname = 'a{dots}' # {dots}").options == {"name": f"a{dots}"}
