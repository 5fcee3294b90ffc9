"""Tests for the parts of `make mutants` that CI can check without running mutmut."""

import ast

import pytest

from scripts.mutants import GROUPS, ROOT, RULES, read_groups, read_rules, without_decorators

PAGE = """
## Where each rule is decided

| Rule | Module | Start with | Mutation group |
| --- | --- | --- | --- |
| A grade | `grades.py` | `decide` | `grades` |
| A kept grade | `grades.py` | `keep` | `grades` |
| A move | `pacman_engine/moves.py` | `successor` | `game` |

## The game engine

| Package | Contents |
"""
TOML = """
grades = { supporting_modules = ["tournament/totals.py"], tests = ["test_grades.py"] }
game = { tests = ["test_moves.py"] }
"""
SOURCE = """
from functools import lru_cache

class Grade:
    @property
    def value(self):
        return double(2)

@lru_cache(maxsize=7)
def double(number):
    return 2 * number
"""


def defined_names(node):
    """Imported names are left out, so that a rule which has moved is noticed."""
    for child in node.body:
        if isinstance(child, ast.FunctionDef | ast.ClassDef):
            yield child.name
        if isinstance(child, ast.ClassDef):
            yield from (f"{child.name}.{name}" for name in defined_names(child))
        if isinstance(child, ast.Assign):
            yield from map(ast.unparse, child.targets)
        if isinstance(child, ast.AnnAssign):
            yield ast.unparse(child.target)


def defines(path, name):
    return name in defined_names(ast.parse((ROOT / path).read_text("utf-8")))


def test_a_group_changes_the_modules_of_its_rules_and_its_supporting_modules():
    assert read_groups(TOML, read_rules(PAGE)) == {
        "grades": (["tournament/grades.py", "tournament/totals.py"], ["test_grades.py"]),
        "game": (["pacman_engine/moves.py"], ["test_moves.py"]),
    }


@pytest.mark.parametrize("group", ["", "`unknown`"])
def test_a_rule_without_a_group_is_rejected(group):
    with pytest.raises(ValueError, match=r"moves\.py"):
        read_groups(TOML, read_rules(PAGE.replace("`game`", group)))


def test_a_group_without_a_rule_is_rejected():
    with pytest.raises(ValueError, match="spare"):
        read_groups(TOML + 'spare = { tests = ["test_spare.py"] }', read_rules(PAGE))


def test_every_rule_is_defined_where_the_table_says():
    assert RULES
    assert [rule for rule in RULES if not defines(rule.module, rule.start_with)] == []


def test_every_listed_module_and_test_exists():
    assert all(group.tests for group in GROUPS.values())
    listed = [one.partition("::") for group in GROUPS.values() for part in group for one in part]
    assert [path for path, _, _ in listed if not (ROOT / path).is_file()] == []
    assert [test for path, _, test in listed if test and not defines(path, test)] == []


def test_no_module_is_changed_twice():
    modules = [module for group in GROUPS.values() for module in group.modules]
    assert sorted(modules) == sorted(set(modules))


def test_properties_and_caches_work_without_their_decorators():
    source, names = without_decorators(SOURCE), {}
    exec(source, names)
    assert "@" not in source
    assert (names["Grade"]().value, names["double"].cache_info().maxsize) == (4, 7)
