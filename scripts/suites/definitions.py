"""The suites in `tests/suites.toml`, and the one suite that runs each test."""

from __future__ import annotations

import tomllib
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path

PYTHON_STAGES = ("quick", "slow", "nightly")
TEST_STAGES = (*PYTHON_STAGES, "journey", "external", "conda", "container", "numpy")
"""Every test has exactly one of these stages. `tests/suite_plugin.py` decides which."""
SERVER_STAGES = ("mariadb", "mysql")
"""Stages that repeat the `database` tests on the server in the module `tests.STAGE`."""
STAGES = ("lint", *TEST_STAGES, *SERVER_STAGES)


@dataclass(frozen=True)
class Suite:
    """Tests that one process runs, or a shell script. `tests/suites.toml` explains the fields."""

    name: str
    tests: Sequence[str] = ()
    script: str = ""
    stages: Sequence[str] = TEST_STAGES
    site: bool = True
    on_disk: bool = False
    timeout: int = 0

    def __post_init__(self) -> None:
        if unknown := set(self.stages) - set(STAGES):
            raise TypeError(f"{self.name} has the unknown stage {unknown.pop()}")


@dataclass(frozen=True)
class Definitions:
    suites: Sequence[Suite]
    without_site: Sequence[str]
    """The only files and folders that a suite with `site = false` can read."""

    @classmethod
    def read(cls, root: Path) -> Definitions:
        document = tomllib.loads((root / "tests" / "suites.toml").read_text("utf-8"))
        try:
            suites = [Suite(name, **fields) for name, fields in document["suites"].items()]
        except TypeError as error:
            raise SystemExit(f"tests/suites.toml: {error}") from error
        return cls(suites, document["without_site"])

    def suite_of(self, file: str, stage: str) -> Suite | None:
        """Return the first suite that has both the test file and the stage."""
        found = (one for one in self.suites if stage in one.stages and is_in(file, one.tests))
        return next(found, None)

    def test_files(self, suite: Suite, stages: Collection[str], files: Iterable[str]) -> list[str]:
        return [
            file
            for file in files
            if is_test_file(file)
            and is_in(file, suite.tests)
            and any(self.suite_of(file, stage) is suite for stage in stages)
        ]


def is_test_file(file: str) -> bool:
    """Return True for the names that pytest collects by default."""
    name = file.rpartition("/")[2]
    return fnmatchcase(name, "test_*.py") or name.endswith("_test.py")


def is_in(file: str, patterns: Iterable[str]) -> bool:
    """Return True if a pattern names the file or one of its folders. `*` stops at a slash."""
    parts = file.split("/")
    return any(
        len(wanted) <= len(parts) and all(map(fnmatchcase, parts, wanted))
        for wanted in (pattern.split("/") for pattern in patterns)
    )
