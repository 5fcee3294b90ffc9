"""Tests that only `domain/tournaments/visibility.py` decides which results are hidden."""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
RULE = "tournament/domain/tournaments/visibility.py"
MODELS = {
    "tournament/classroom/series/models.py",
    "tournament/domain/tournaments/models/tournament.py",
}
SETTERS = {
    "tournament/classroom/grades/graded_defaults.py",
    "tournament/classroom/series/publication.py",
    "tournament/classroom/term_plan/intentions.py",
    "tournament/classroom/term_plan/tournaments.py",
    "tournament/domain/tournaments/visibility_settings.py",
    "tournament/pipeline/controls.py",
    "tournament/processes/demo/tournament.py",
    "tournament/web/series/forms.py",
}
TIMES = {"cutoff", "frozen_at", "shown_until"}
ANY_TIME = f"({'|'.join(sorted(TIMES))})"
LOOKUP = re.compile(r"shown_until__|__shown_until|\bF\(.shown_until")
TEMPLATE_COMPARISON = re.compile(rf"\.{ANY_TIME} [<>]|[<>]=? [\w.]+\.{ANY_TIME}\b")


@pytest.fixture(scope="module")
def sources():
    paths = [*(ROOT / "tournament").rglob("*.py"), *(ROOT / "templates").rglob("*.*")]
    return {
        path.relative_to(ROOT).as_posix(): text
        for path in paths
        if "migrations" not in path.parts and re.search(ANY_TIME, text := path.read_text("utf-8"))
    }


def is_comparison(node):
    if isinstance(node, ast.Compare):
        return any(isinstance(one, ast.Lt | ast.LtE | ast.Gt | ast.GtE) for one in node.ops)
    name = ast.unparse(node.func).rpartition(".")[2] if isinstance(node, ast.Call) else ""
    return name in {"Q", "filter", "exclude"}


def compares_with_cutoff(name, text):
    """A called `cutoff()` is a deadline for submissions, which is another rule."""
    if not name.endswith(".py"):
        return bool(TEMPLATE_COMPARISON.search(text))
    nodes = list(ast.walk(ast.parse(text)))
    called = {node.func for node in nodes if isinstance(node, ast.Call)}
    return bool(LOOKUP.search(text)) or any(
        isinstance(part, ast.Attribute) and part.attr in TIMES and part not in called
        for node in filter(is_comparison, nodes)
        for part in ast.walk(node)
    )


def test_only_the_rule_the_models_and_the_code_that_sets_it_name_the_field(sources):
    found = {name for name, text in sources.items() if "shown_until" in text}
    assert found == {RULE, *MODELS, *SETTERS}


def test_only_the_rule_compares_a_time_with_the_cutoff(sources):
    assert [name for name, text in sources.items() if compares_with_cutoff(name, text)] == [RULE]


@pytest.mark.parametrize(
    ("name", "text", "is_found"),
    [
        ("a.py", "job.finished_at <= run.cutoff", True),
        ("a.py", "jobs.filter(finished_at__lte=run.visibility.frozen_at)", True),
        ("a.py", "Q(shown_until__lt=now)", True),
        ("a.py", "now < deadlines.cutoff(run) and not run.cutoff", False),
        ("a.html", "{% if job.finished_at <= run.cutoff %}", True),
        ("a.html", "{% if run.cutoff > job.finished_at %}", True),
        ("a.html", "<p>{% if not run.cutoff %}", False),
    ],
)
def test_comparisons_are_detected(name, text, is_found):
    assert compares_with_cutoff(name, text) == is_found
