"""Tests for the selection of tests after a change that pytest-testmon cannot trace."""

import pytest

from pacman_engine.runtime import recipe
from tests.affected import TESTS, files_for


@pytest.mark.parametrize(
    ("changed", "test"),
    [
        ("templates/grades/gradebook.html", "tournament/classroom/grades/test_gradebook.py"),
        ("templates/base.html", "tournament/web/test_links.py"),
        ("docs/rules.md", "system/architecture/test_documentation.py"),
        ("pacman_engine/rules/moves.py", "pacman_engine/test_rules.py"),
        ("pacman_engine/layouts/meadow.lay", "pacman_engine/layouts/test_builtin_layouts.py"),
        ("pymw_bridge/interpreter/guest/files.py", "pymw_bridge/interpreter/test_guest_stdlib.py"),
    ],
)
def test_a_change_selects_the_tests_of_its_subject(changed, test):
    assert TESTS / test in files_for([changed], recipe().files)


def test_other_python_code_is_left_to_testmon():
    assert files_for(["tournament/urls.py", "pacman_engine/cli/local/new.py"], recipe().files) == []
