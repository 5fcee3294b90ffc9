"""Tests for the rules that keep templates, style sheets and scripts readable."""

from __future__ import annotations

import re
import shutil
from dataclasses import dataclass

import pytest
from django.template import Context, Engine

from scripts import front_end
from scripts.front_end import ROOT
from tests.template_variables import unknown_variables

CONDITION = re.compile(r"{% (?:el)?if ")
MAX_CONDITIONS, MAX_CONDITIONS_ON_A_LINE = 10, 2
WITH_DECISIONS = {"grades/form.html"}
"""The marks form, which still decides in its template."""
MAX_UNCHECKED_FILES, MAX_UNDECLARED_VARIABLES = 435, 37
"""Lower these when you shorten the list. Never raise them."""


def has_too_many_conditions(template):
    counts = [len(CONDITION.findall(line)) for line in template.read_text("utf-8").splitlines()]
    return sum(counts) > MAX_CONDITIONS or max(counts) > MAX_CONDITIONS_ON_A_LINE


def test_templates_leave_decisions_to_python():
    templates = ROOT / "templates"
    found = filter(has_too_many_conditions, templates.rglob("*.html"))
    assert {path.relative_to(templates).as_posix() for path in found} == WITH_DECISIONS


def test_the_list_of_unchecked_files_only_shrinks():
    listed = front_end.unchecked_files()
    assert [name for name in listed if not (ROOT / name).is_file()] == []
    assert len(listed) == MAX_UNCHECKED_FILES
    assert sum(map(len, listed.values())) == MAX_UNDECLARED_VARIABLES


@pytest.mark.system
@pytest.mark.parametrize(
    ("name", "good", "bad"),
    [
        ("templates/new.html", "<p>Text</p>\n", "<div><p>Text</p>\n"),
        ("templates/new.html", f"<p>{'x' * 113}</p>\n", f"<p>{'x' * 114}</p>\n"),
        ("static/css/new.css", "p {\n  color: red;\n}\n", "p {\n  colr: red;\n}\n"),
        ("static/js/a/new.js", "document.close();\n", "documnet.close();\n"),
        ("static/js/a/new.js", "document.close();\n", "document.close( )\n"),
    ],
    ids=["unclosed tag", "long line", "unknown property", "unknown name", "formatting"],
)
def test_a_new_file_is_checked(tmp_path, name, good, bad):
    for settings in ("pyproject.toml", ".djlint_rules.yaml", "biome.json"):
        shutil.copy(ROOT / settings, tmp_path)
    (tmp_path / name).parent.mkdir(parents=True)
    (tmp_path / name).write_text(good)
    assert front_end.check(tmp_path)
    (tmp_path / name).write_text(bad)
    assert not front_end.check(tmp_path)


@dataclass
class Card:
    title: str = "Title"
    team: None = None


@pytest.mark.parametrize(
    ("source", "is_unknown"),
    [
        ("{{ card.title }}{{ card.team.name }}{% if report.note %}{% endif %}", False),
        ("{% comment %}\n- a, wide: optional.\n{% endcomment %}{% if wide %}{% endif %}", False),
        ("{{ crad }}", True),
        ("{{ card.titel }}", True),
        ("{{ report.note }}", True),
        ("{% if wide %}{% endif %}", True),
        ("{% if card and not card.is_shown %}{% endif %}", True),
        ("{% for row in rows %}{% endfor %}", True),
        ("{% with title=card.titel %}{% endwith %}", True),
    ],
)
def test_unknown_variables_are_found_in_included_templates(tmp_path, source, is_unknown):
    (tmp_path / "part.html").write_text(source)
    page = Engine(dirs=[tmp_path]).from_string('{% include "part.html" %}')
    with unknown_variables(tmp_path) as found:
        page.render(Context({"card": Card(), "report": {}}))
    assert [one.partition(":")[0] for one in found] == ["part.html"] * is_unknown
