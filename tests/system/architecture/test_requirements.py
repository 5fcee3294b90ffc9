"""Tests that the dependencies in `pyproject.toml` agree with the pins in `requirements.txt`."""

from __future__ import annotations

import itertools
import tomllib
from importlib.metadata import requires
from pathlib import Path

from packaging.requirements import Requirement

ROOT = Path(__file__).resolve().parents[3]
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]


def test_every_dependency_has_a_pin_that_satisfies_it():
    lines = (ROOT / "requirements.txt").read_text("utf-8").splitlines()
    pinned = [Requirement(line.partition("#")[0]) for line in lines if line.partition("#")[0]]
    versions = {one.name.lower(): str(one.specifier).removeprefix("==") for one in pinned}
    extras = PROJECT["optional-dependencies"].values()
    wanted = [*PROJECT["dependencies"], *itertools.chain.from_iterable(extras)]
    declared = {one.name.lower(): one for one in map(Requirement, wanted)}
    declared.pop(PROJECT["name"])
    tools = {"hatchling"}  # the build backend
    assert set(declared) == set(versions) - tools
    assert [n for n, one in declared.items() if versions[n] not in one.specifier] == []


def find_requirement(name: str, lines: list[str]) -> Requirement:
    return next(one for one in map(Requirement, lines) if one.name == name)


def test_the_redis_requirement_matches_that_of_kombu():
    ours = find_requirement("redis", PROJECT["optional-dependencies"]["site"])
    assert ours.specifier == find_requirement("redis", requires("kombu")).specifier


def test_componentize_py_is_omitted_only_where_it_is_unavailable():
    wanted = find_requirement("componentize-py", PROJECT["dependencies"]).marker.evaluate
    assert not wanted({"sys_platform": "win32", "platform_machine": "ARM64"})
    assert wanted({"sys_platform": "win32", "platform_machine": "AMD64"})
    assert wanted({"sys_platform": "darwin", "platform_machine": "arm64"})
