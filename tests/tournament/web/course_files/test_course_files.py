"""Tests for sharing a game and its marks as one file, between courses and with `run`."""

import pytest

from tests.tournament.classroom.marks.real_schemes import EXAMPLES, example
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.classroom.submission_downloads.downloads import write
from tests.tournament.processes.run.test_options import CORRIDOR, parse
from tests.tournament.simulated_term import make_baselines
from tests.tournament.web.course_files.steps import DOWNLOAD, create_from, import_file, preview
from tournament.classroom.grades.grading_texts.description import describe_parts
from tournament.classroom.grades.models import Grading
from tournament.domain.agents.models import Team
from tournament.domain.games.models import CourseGame, Recheck
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.planning.drafts import create_tournament
from tournament.processes.run.tournament_settings import tournament_settings

SHARED = ("rules", "length", "limits", "layouts", "system", "rounds", "ranked_by", "draw_points")
OWN = f"""
name = "Coupe d'été"
rules = "classic,sight=all"
length = 600
move-limit = 0.5
layouts = ["meadow", "Café"]
mazes = [7]
format = "Round-Robin"
ranked_by = "matches"
draw-points = 0.5
baselines = ["capsule_hunter"]

[marks]
maximum = 30
late-penalty = 12.5

[[marks.parts]]
measure = "best-baseline"
steps = [["Capsule Hunter", "7,5"]]

[[marks.parts]]
measure = "participation"
marks = 1
condition = {{ baseline = "capsule_hunter", win-rate = "25%" }}

[own-layouts]
"Café" = '''
{CORRIDOR}'''
"""
RANK = '[[marks.parts]]\nmeasure = "rank"\n'
SHARE = '[[marks.parts]]\nmeasure = "matches"\nsteps = [[50, 1]]\n'


@pytest.fixture
def staff(clock, course, client_of, ada):
    return client_of(ada)


def download(client, column, prefix=""):
    return client.get(prefix + DOWNLOAD, {"column": column.pk}, follow=True).text


def is_untouched():
    return not any(model.objects.exists() for model in (CourseGame, CourseLayout, Team, Tournament))


@pytest.mark.parametrize(
    "text", [OWN, *(example(one.stem) for one in sorted(EXAMPLES.iterdir()))], ids=range(4)
)
def test_another_course_and_run_get_the_same_from_a_download(
    staff, robotics, ida, client_of, tmp_path, text
):
    other, prefix = client_of(ida), f"/courses/{robotics.slug}"
    create_from(other, text, prefix)
    original = Grading.objects.get()
    shared = download(other, original, prefix)
    create_from(staff, shared, "/courses/first")
    copy = Grading.objects.last()
    assert (copy.course != robotics, describe_parts(copy)) == (True, describe_parts(original))
    assert download(staff, copy, "/courses/first") == shared
    options = parse("teams", "--config", write(tmp_path, {"a.toml": shared.encode()}) / "a.toml")
    options.settings["name"] = "In run"
    in_run = tournament_settings(options)
    for name in SHARED:
        values = in_run[name], getattr(copy.tournament, name), getattr(original.tournament, name)
        first, *others = (sorted(one) if name == "layouts" else one for one in values)
        assert others == [first, first], name
    assert options.marks.scheme.most == original.most


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_preview_names_every_change_and_makes_none(staff, encoding):
    text = f'out = "results"\nlibrary = "lib"\n{OWN}'.replace("\n", "\r\n")
    done = preview(staff, text.encode(encoding)).context["done"]
    assert all(word in " ".join(done.changes) for word in ("600", "Café", "Capsule hunter"))
    assert len(done.warnings) == 2
    assert is_untouched()


def test_a_file_that_was_copied_from_a_web_page_is_read(staff):
    copied = example("curve").replace(" ", "\N{NO-BREAK SPACE}")
    found, usual = (preview(staff, text).context["done"] for text in (copied, example("curve")))
    assert (found.rules, found.settings["name"]) == (usual.rules, usual.settings["name"])


def test_a_file_without_marks_changes_only_the_game(staff):
    assert import_file(staff, 'rules = "legacy"\nlength = 3000').endswith("/game/")
    text = staff.get(DOWNLOAD).text
    import_file(staff, "length = 600")
    assert CourseGame.objects.get().rules == "modern"
    import_file(staff, text)
    assert CourseGame.objects.values_list("rules", "length").get() == ("legacy", 3000)


def test_a_course_under_way_follows_the_imported_game(staff, rivals, course, ada):
    create_tournament(course=course, name="Draft", actor=ada)
    import_file(staff, OWN)
    assert (Tournament.objects.get().length, Recheck.objects.count()) == (600, len(rivals))


def test_a_league_is_shared_without_its_dates(staff):
    create_from(staff, f"[marks]\nbest-runs = 3\n{RANK}steps = [[1, 2]]")
    column = Grading.objects.get()
    assert (column.best_runs, bool(column.series)) == (3, True)
    assert "best-runs = 3" in download(staff, column)


def test_a_courses_own_baseline_is_found_by_its_name(staff):
    (own,) = make_baselines(1)
    create_from(staff, f'baselines = ["staff/{own}"]\n{SHARE}baseline = "{own.name.upper()}"')
    assert (Grading.objects.get().parts[0]["baseline"], Team.objects.count()) == (own.pk, 1)


def test_a_confidence_is_not_dropped_silently(staff, course):
    (own,) = make_baselines(1)
    column = course.gradings.create(
        name="Old", parts=parts_of(thresholds={own.pk: 5}), confidence=90
    )
    assert "required confidence" in download(staff, column)
    assert staff.get(DOWNLOAD, {"column": "9" * 30}).status_code == 404


@pytest.mark.parametrize(
    ("text", "mentioned"),
    [
        (b"length = '\xff'", "UTF-8"),
        (b"PK\3\4\0\0\xff", "UTF-8"),
        ("#" * 200_000, "100 kB"),
        ("", "neither"),
        ("length = ", "TOML"),
        ("length = 2", "length"),
        ("length = true", "length"),
        ("rules = 7", "rules"),
        ("third-place = 'yes'", "third-place"),
        ("layouts = [1]", "layouts"),
        ("layouts = ['nowhere']", "nowhere"),
        ("layouts = ['a']\nown-layouts.a = '%%'", "a.lay"),
        ("own-layouts = 3", "own-layouts"),
        ("format = 'ladder'", "format"),
        ("marks = 5", "parts"),
        ("[marks.parts]\nmeasure = 'rank'", "[[marks.parts]]"),
        ("[[marks.parts]]\nmeasure = 'luck'", "measure"),
        (f"{RANK}step = [[1, 2]]", "Did you mean steps"),
        (f"{RANK}steps = [1, 2]", "[threshold, marks]"),
        (f"{RANK}steps = [[1, 2]]\nlines = [[1, 2]]", "either"),
        (f"{RANK}steps = [[1, nan]]", "Marks"),
        (f"{RANK}steps = [[1, -2]]", "Marks"),
        (f"{RANK}steps = [[1.5, 2]]", "rank"),
        (f"{RANK}steps = [[1, 3], [5, 1], [2, 2]]", "out of order"),
        (f"{RANK}steps = [[1, 2]]\nrounds = 3", "rounds"),
        (f"marks.maximum = 1\n{RANK}steps = [[1, 2]]", "maximum"),
        (f"marks.best-runs = 0\n{RANK}steps = [[1, 2]]", "best-runs"),
        (SHARE, "against"),
        (f"{SHARE}against = 'all'\nwin = 1", "draw"),
        ('[[marks.parts]]\nmeasure = "opponents"\nagainst = "all"\nsteps = [[50, 1]]', "win-rate"),
        (f"length = 600\nbaselines = ['greedy']\n{SHARE}baseline = 'Boss'", "Boss"),
    ],
    ids=lambda value: str(value)[-20:],
)
def test_a_bad_file_is_explained_and_changes_nothing(staff, text, mentioned):
    (message,) = preview(staff, text).context["messages"]
    assert mentioned in str(message)
    assert is_untouched()
