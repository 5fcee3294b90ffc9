"""Tests for `make pins`, which upgrades pinned packages. The tests do not run pip."""

from __future__ import annotations

import importlib.util

from packaging.specifiers import SpecifierSet

from tests.system.architecture.test_requirements import ROOT

_spec = importlib.util.spec_from_file_location("raise_pins", ROOT / "scripts" / "raise_pins.py")
assert _spec is not None
assert _spec.loader is not None
raise_pins = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(raise_pins)


def allows(name: str, version: str, later: str) -> bool:
    return later in SpecifierSet(raise_pins.requirement_for(name, version).removeprefix(name))


def test_only_patch_releases_are_allowed_and_sandbox_pins_never_change():
    assert allows("Django", "5.2.19", "5.2.20")
    assert not allows("Django", "5.2.19", "5.3")
    assert allows("pycparser", "3.12", "3.12.1")
    assert not allows("wasmtime", "50.0.1", "50.0.2")
    assert allows("gunicorn", "27.0.1", "27.0.2")


def test_an_upgraded_pin_keeps_its_comment_aligned():
    text = "# What\nDjango==5.2.9  # the site\nmypy_extensions==1.2.0\nnew-one==1.0\n"
    raised = raise_pins.update_pins(text, {"django": "5.2.20", "mypy-extensions": "1.2.1"})
    assert raised == "# What\nDjango==5.2.20 # the site\nmypy_extensions==1.2.1\nnew-one==1.0\n"


def test_the_exact_pins_of_the_package_are_upgraded_and_its_ranges_stay():
    text = 'site = [\n    "Django~=6.1.0",\n    "gunicorn==27.0.1", # why\n]\n'
    raised = raise_pins.update_pins(text, {"django": "6.1.2", "gunicorn": "27.0.2"})
    assert raised == text.replace("27.0.1", "27.0.2")
