"""What an installed project asks for, and what a checkout installs, are the same libraries."""

from __future__ import annotations

import itertools
import tomllib
from importlib.metadata import requires
from pathlib import Path

from packaging.requirements import Requirement

ROOT = Path(__file__).resolve().parents[3]
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]


def test_every_dependency_of_the_package_is_pinned_for_a_checkout_and_the_pin_satisfies_it():
    lines = (ROOT / "requirements.txt").read_text("utf-8").splitlines()
    pinned = [Requirement(line.partition("#")[0]) for line in lines if line.partition("#")[0]]
    versions = {one.name.lower(): str(one.specifier).removeprefix("==") for one in pinned}
    extras = PROJECT["optional-dependencies"].values()
    wanted = [*PROJECT["dependencies"], *itertools.chain.from_iterable(extras)]
    asked = {one.name.lower(): one for one in map(Requirement, wanted)}
    asked.pop(PROJECT["name"])
    tools = {"hatchling"}  # which packs it
    assert set(asked) == set(versions) - tools
    assert [n for n, one in asked.items() if versions[n] not in one.specifier] == []


def asked_for(name: str, lines: list[str]) -> Requirement:
    return next(one for one in map(Requirement, lines) if one.name == name)


def test_redis_is_asked_for_as_kombu_needs_it():
    ours = asked_for("redis", PROJECT["optional-dependencies"]["site"])
    assert ours.specifier == asked_for("redis", requires("kombu")).specifier


def test_the_builder_of_images_is_left_out_only_where_it_cannot_be_had():
    wanted = asked_for("componentize-py", PROJECT["dependencies"]).marker.evaluate
    assert not wanted({"sys_platform": "win32", "platform_machine": "ARM64"})
    assert wanted({"sys_platform": "win32", "platform_machine": "AMD64"})
    assert wanted({"sys_platform": "darwin", "platform_machine": "arm64"})
