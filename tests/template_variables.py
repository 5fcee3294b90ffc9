"""Pytest plugin that fails a test if one of the site's templates reads an unknown variable.

Django treats such a variable as empty, and only logs it. `string_if_invalid` would miss conditions,
loops and includes, so the plugin reads that log. These lookups may fail:

- A name that the template's opening comment lists as `- name: …`, which is an optional parameter.
- A name beside an older template in `scripts/unchecked_front_end.txt`.
- An attribute of None or of an absent parameter.
- A dictionary's key, a list's item or a form's field, unless it is printed without a default.
"""

from __future__ import annotations

import logging
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path

import pytest
from django.forms import BaseForm
from django.template import Context, VariableDoesNotExist
from django.template.base import Node, VariableNode

from scripts.front_end import ROOT, unchecked_files

_PARAMETERS = re.compile(r"^- ([\w, ]+):", re.MULTILINE)


@cache
def _optional_names(template: Path) -> set[str]:
    comment, _, _ = template.read_text("utf-8").partition("{% endcomment %}")
    declared = {name for names in _PARAMETERS.findall(comment) for name in names.split(", ")}
    older = {ROOT / name: names for name, names in unchecked_files().items()}
    return declared.union(older.get(template, ()))


def _rendering_node() -> Node | None:
    """Django's log names only the outermost template, so the tag is found on the stack."""
    frame = sys._getframe()
    while frame and frame.f_code.co_name != "render_annotated":
        frame = frame.f_back
    return frame.f_locals["self"] if frame else None


def _may_lack_items(owner: object, node: Node) -> bool:
    is_printed = isinstance(node, VariableNode) and "|default" not in node.token.contents
    is_container = isinstance(owner, dict | list | BaseForm) or type(owner) is tuple
    return is_container and not is_printed


@contextmanager
def unknown_variables(folder: Path = ROOT / "templates") -> Iterator[set[str]]:
    """Collect the unknown variables of the templates in `folder`, from every thread."""
    found = set()

    def collect(record: logging.LogRecord) -> bool:
        error = record.exc_info and record.exc_info[1]
        if isinstance(error, VariableDoesNotExist) and (node := _rendering_node()):
            name, owner = error.params
            is_absent = owner is None or (isinstance(owner, str) and not owner)
            if node.origin.name.startswith(str(folder)) and not (
                is_absent
                or _may_lack_items(owner, node)
                or name in _optional_names(Path(node.origin.name))
            ):
                where = "the context" if isinstance(owner, Context) else type(owner).__name__
                found.add(f"{node.origin.template_name}:{node.token.lineno}: no {name} in {where}")
        return record.levelno > logging.DEBUG

    logger = logging.getLogger("django.template")
    if logger.level != logging.DEBUG:
        logger.setLevel(logging.DEBUG)
    logger.filters.insert(0, collect)
    try:
        yield found
    finally:
        logger.removeFilter(collect)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call() -> Iterator[None]:
    with unknown_variables() as found:
        result = yield
    if found:
        pytest.fail("\n".join(["Unknown template variables:", *sorted(found)]), pytrace=False)
    return result


pytest_runtest_setup = pytest_runtest_call  # fixtures request pages too
