"""Tests for the parts of `make mutants` that CI can check without running mutmut."""

from scripts.mutants import GROUPS, ROOT, without_decorators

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


def test_every_listed_module_and_test_exists():
    paths = [path for group in GROUPS.values() for path in (*group["modules"], *group["tests"])]
    assert paths
    assert [path for path in paths if not (ROOT / path).is_file()] == []


def test_properties_and_caches_work_without_their_decorators():
    source, names = without_decorators(SOURCE), {}
    exec(source, names)
    assert "@" not in source
    assert (names["Grade"]().value, names["double"].cache_info().maxsize) == (4, 7)
