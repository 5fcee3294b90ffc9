"""Mutation tests of the rules that `docs/architecture.md` lists, with mutmut.

    python -m scripts.mutants [--survivors] [GROUP ...]

Each group is tested in its own copy of the checkout, because no runtime image can be built from a
mutated engine. The surviving changes are written to `var/mutants/GROUP.diff`.
"""

from __future__ import annotations

import argparse
import ast
import os
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path
from typing import NamedTuple

import tomlkit

ROOT = Path(__file__).resolve().parents[1]
REPORTS = ROOT / "var" / "mutants"
MIN_KILLED = 0.95
_COPIED = ["docs", "examples", "pacman_engine", "pymw_bridge", "scripts", "static", "templates"]
_COPIED += ["tests", "tournament", "manage.py", "pyproject.toml", "requirements.txt"]
_PYTHON_ONLY = "not (stack or browser or numpy or system or conda)"
_MUTMUT = Path(sys.executable).with_name("mutmut")
_RULES_HEADING = "## Where each rule is decided"


class Rule(NamedTuple):
    """A row of the table of rules. `module` is relative to the checkout."""

    module: str
    start_with: str
    group: str


class Group(NamedTuple):
    modules: list[str]
    tests: list[str]


def read_rules(page: str) -> list[Rule]:
    """Read the table of rules, whose paths leave out `tournament/`."""
    section = page.partition(_RULES_HEADING)[2].partition("\n#")[0]
    rules = []
    for row in re.findall(r"^\|(.*)\|", section, re.M)[2:]:
        _, module, start_with, group = (cell.strip(" `") for cell in row.split("|"))
        is_complete = module.startswith(("pacman_engine/", "pymw_bridge/"))
        rules.append(Rule(module if is_complete else f"tournament/{module}", start_with, group))
    return rules


def read_groups(text: str, rules: list[Rule]) -> dict[str, Group]:
    """Raises ValueError unless the rules and the TOML `text` name the same groups."""
    tables = tomllib.loads(text)
    if lacking := [rule.module for rule in rules if rule.group not in tables]:
        raise ValueError(f"tests/mutants.toml has no group for {', '.join(lacking)}.")
    groups = {}
    for name, table in tables.items():
        if not (modules := dict.fromkeys(rule.module for rule in rules if rule.group == name)):
            raise ValueError(f"No rule in docs/architecture.md has the group {name}.")
        groups[name] = Group([*modules, *table.get("supporting_modules", ())], table["tests"])
    return groups


RULES = read_rules((ROOT / "docs" / "architecture.md").read_text("utf-8"))
GROUPS = read_groups((ROOT / "tests" / "mutants.toml").read_text("utf-8"), RULES)


def without_decorators(source: str) -> str:
    """Apply decorators by assignment, because mutmut skips properties and cached functions."""
    lines = source.splitlines(keepends=True)
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.FunctionDef) and len(node.decorator_list) == 1:
            (decorator,) = node.decorator_list
            if (name := ast.unparse(decorator)) not in ("classmethod", "staticmethod"):
                lines[decorator.lineno - 1] = "\n"
                indent = " " * node.col_offset
                lines[node.end_lineno - 1] += f"{indent}{node.name} = {name}({node.name})\n"
    return "".join(lines)


def _prepare(folder: Path, modules: list[str], tests: list[str]) -> None:
    """mutmut reads the modules in `folder`, and runs the tests in `folder/mutants`."""
    copy = folder / "mutants"
    for name in _COPIED:
        (shutil.copytree if (ROOT / name).is_dir() else shutil.copy)(ROOT / name, copy / name)
    (copy / "var").symlink_to(ROOT / "var")
    for name in modules:
        (copy / name).unlink()
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(without_decorators((ROOT / name).read_text("utf-8")), "utf-8")
    project = tomlkit.parse((ROOT / "pyproject.toml").read_text("utf-8"))
    project["tool"]["mutmut"] = {
        "source_paths": modules,
        "pytest_add_cli_args_test_selection": ["-m", _PYTHON_ONLY, *tests],
        "pytest_add_cli_args": ["-p", "tests.mutants_plugin", "--assert=plain", "--tb=no"],
        # Tests do not pin wording.
        "disable_mutation_types": ["string.lower", "string.upper", "string.wrap"],
        # A process that has run tests would pass its caches on to every mutant.
        "process_isolation": "forkserver",
        "use_git_change_detection": False,
        "timeout_constant": 5.0,
    }
    (folder / "pyproject.toml").write_text(tomlkit.dumps(project), "utf-8")


def run_group(name: str, *, only_survivors: bool) -> tuple[int, int]:
    """Return the numbers of mutants and of survivors. An endless loop counts as killed."""
    report = REPORTS / f"{name}.diff"
    only_survivors = only_survivors and report.exists()
    chosen = re.findall(r"^# (\S+):", report.read_text("utf-8"), re.M) if only_survivors else []
    if only_survivors and not chosen:
        return 0, 0
    with tempfile.TemporaryDirectory() as folder:

        def read(*arguments: str) -> str:
            return subprocess.check_output([_MUTMUT, *arguments], cwd=folder, text=True)

        _prepare(Path(folder), *GROUPS[name])
        variables = os.environ | {"TMPDIR": folder, "LOG_LEVEL": "warning"}
        variables["MUTANTS_CHECKOUT"] = str(ROOT)
        variables.pop("PYTHONDONTWRITEBYTECODE", None)  # Each mutant would compile the site again.
        subprocess.run([_MUTMUT, "run", *chosen], cwd=folder, env=variables, check=True)
        states = dict(re.findall(r"(\S+): (.+)", read("results", "--all", "true")))
        survivors = [one for one in chosen or states if states[one] not in ("killed", "timeout")]
        report.write_text("".join(read("show", one) for one in survivors), "utf-8")
    return len(chosen or states), len(survivors)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("groups", nargs="*", metavar="GROUP", help=", ".join(GROUPS))
    parser.add_argument("--survivors", action="store_true", help="test only the last survivors")
    options = parser.parse_args()
    if unknown := set(options.groups) - set(GROUPS):
        parser.error(f"There is no group {unknown.pop()}. Choose from: {', '.join(GROUPS)}.")
    REPORTS.mkdir(parents=True, exist_ok=True)
    names = options.groups or GROUPS
    counts = {name: run_group(name, only_survivors=options.survivors) for name in names}
    mutants, survivors = counts["total"] = tuple(map(sum, zip(*counts.values(), strict=True)))
    for name, (tested, survived) in counts.items():
        print(f"{name}: {tested - survived} of {tested} killed")
    print(f"The survivors are in {REPORTS.relative_to(ROOT)}/.")
    return 0 if options.survivors or mutants - survivors >= MIN_KILLED * mutants else 1


if __name__ == "__main__":
    sys.exit(main())
