"""Tests that two modules decide which runs are graded, and whether late code can still enter."""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3] / "tournament"
GRADED_RUNS = "domain/tournaments/graded_runs.py"
DAYS = {"first_day", "last_day"}
NAME_THE_DAYS = {
    GRADED_RUNS,
    "classroom/grades/models.py",
    "classroom/grades/grading_texts/description.py",
    "classroom/grades/grading_services.py",
    "classroom/term_plan/columns.py",
    "web/grades/grading_views.py",
}
NAME_A_SCHEDULES_DAYS = {
    "classroom/series/models.py",
    "classroom/series/schedule_text.py",
    "classroom/term_plan/tournaments.py",
    "web/api/endpoints/series.py",
    "web/series/forms.py",
}
LATE_TIME = re.compile(
    r"""\blate_until\b|\bwindow_until__|\bopen_(filter|windows|extensions)\b|\bactive_extensions\b"""
    r"""|\bwindow_is_open\b|\bExtension\b|\bextensions(__|\.(all|filter|exclude)\b)"""
)
READERS = (
    "classroom/due_releases.py",
    "classroom/grades/*.py",
    "classroom/grades/comparison/*.py",
    "classroom/grades/gradebook/*.py",
    "classroom/release.py",
    "classroom/retention/*.py",
    "domain/tournaments/labels.py",
    "pipeline/*controls.py",
    "pipeline/planning/seed*.py",
    "pipeline/*release*.py",
    "results/standings/*.py",
    "volunteers/**/*.py",
    "web/common/agenda.py",
    "web/projector/*.py",
    "web/release/*.py",
    "web/tournaments/frame.py",
)
"""These act on a whole tournament. Only code for one team's time needs that team's rows."""


def sources(*patterns):
    paths = {path for one in patterns for path in ROOT.glob(one) if "migrations" not in path.parts}
    assert all(any(ROOT.glob(one)) for one in patterns)
    return {path.relative_to(ROOT).as_posix(): path.read_text("utf-8") for path in paths}


def reads_days(text):
    nodes = list(ast.walk(ast.parse(text))) if re.search("(first|last)_day", text) else []
    is_lookup = (
        re.search("(first|last)_day__", one.arg or "")
        for one in nodes
        if isinstance(one, ast.keyword)
    )
    return any(is_lookup) or any(
        isinstance(one, ast.Attribute) and one.attr in DAYS for one in nodes
    )


def test_only_the_rule_and_code_that_stores_or_describes_them_read_the_graded_days():
    found = {name for name, text in sources("**/*.py").items() if reads_days(text)}
    assert found == NAME_THE_DAYS | NAME_A_SCHEDULES_DAYS


def test_only_the_rule_compares_a_date_with_the_graded_days():
    def compares(text):
        ordered = (one for one in ast.walk(ast.parse(text)) if isinstance(one, ast.Compare))
        return any(
            re.search(
                r"\b(first|last|start|end)(_day)?\b.*[<>]|[<>].*\b(first|last|start|end)(_day)?\b",
                ast.unparse(one),
            )
            for one in ordered
        )

    assert [name for name, text in sources(*NAME_THE_DAYS).items() if compares(text)] == [
        GRADED_RUNS
    ]


def test_code_that_acts_on_a_whole_tournament_asks_the_rule_about_late_code():
    assert [name for name, text in sources(*READERS).items() if LATE_TIME.search(text)] == []


def test_no_query_of_tournaments_has_its_own_condition_for_waiting_extra_time():
    own = re.compile(r"extensions__outcome|Exists\(\s*Extension\b.*outcome|open_filter\(\) *\|")
    found = {name for name, text in sources("**/*.py").items() if own.search(text)}
    assert found <= {"domain/tournaments/late_code.py"}


@pytest.mark.parametrize(
    ("text", "is_found"),
    [
        ("column.first_day <= run.night", True),
        ("Q(last_day__gte=today)", True),
        ("Grading(first_day=today)", False),
        ("column.is_for(run)", False),
    ],
)
def test_reading_the_days_is_detected(text, is_found):
    assert reads_days(text) == is_found


@pytest.mark.parametrize(
    ("text", "is_found"),
    [
        ('Q(extensions__outcome="")', True),
        ("run.late_until and is_open(run.late_until)", True),
        ("late_window.open_filter()", True),
        ("run.extensions.filter(until__gte=now)", True),
        ("late_code_in(runs)[run].window_until", False),
    ],
)
def test_a_second_rule_for_late_code_is_detected(text, is_found):
    assert bool(LATE_TIME.search(text)) == is_found
