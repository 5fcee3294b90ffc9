"""Tests of the corrected builder for Windows. `tests/system/students` compares its image."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from pymw_bridge.interpreter import build
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.recipe import BUILDER_VERSION
from pymw_bridge.interpreter.reproducible.windows_builder import INDEX, VENDOR, copy_builder, padded

from .echo_recipe import echo


def test_the_files_belong_to_the_pinned_builder_and_fit_into_it():
    index = json.loads(INDEX.read_bytes())
    assert index["version"] == BUILDER_VERSION, "Run scripts/builder_files.py."
    assert sorted(index["files"]) == sorted(path.name for path in VENDOR.glob("*.zst"))
    for name, (_, size) in index["files"].items():
        assert len(padded((VENDOR / name).read_bytes(), size)) == size


def test_another_builder_is_not_changed(tmp_path, monkeypatch):
    assert not copy_builder(tmp_path / "copy")
    (tmp_path / "componentize_py.pyd").write_bytes(b"another build")
    monkeypatch.setattr("importlib.metadata.PathDistribution.locate_file", lambda *_: tmp_path)
    assert not copy_builder(tmp_path / "copy")


def test_the_original_builder_runs_if_the_system_refuses_the_copy(monkeypatch):
    def run(folder: Path, search_path, **variables):
        raise ImageError("the copy is blocked" if variables else "the original has run")

    monkeypatch.setattr(build, "copy_builder", lambda folder: True)
    monkeypatch.setattr(build, "_run", run)
    with pytest.raises(ImageError, match="original"):
        build.rebuild(echo(), print)
