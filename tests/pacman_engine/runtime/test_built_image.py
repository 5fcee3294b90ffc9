"""Tests that a command finds this source's image quickly, and never that of an earlier source."""

import os
import shutil

import pytest

from pacman_engine.runtime import images
from pymw_bridge.interpreter.images import ImageStore


def look_up_in_a_new_process():
    for cached in (images.recipe, images._source_stamp):
        cached.cache_clear()
    return images.built_image()


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    """A copy of the source, whose image has been built."""
    for name in ("pacman_engine", "pymw_bridge"):
        shutil.copytree(
            images._ROOT / name, tmp_path / name, ignore=shutil.ignore_patterns("__pycache__")
        )
    monkeypatch.setenv("IMAGES_DIR", str(tmp_path / "images"))
    monkeypatch.setattr(images, "_ROOT", tmp_path)
    for name in ("recipe", "_source_stamp"):
        monkeypatch.setattr(images, name, images.cache(getattr(images, name).__wrapped__))
    assert images.built_image() is None
    images.store().add(b"\0asm", images.recipe().key)
    return tmp_path


def test_unchanged_source_is_not_read_again(checkout):
    found = look_up_in_a_new_process()
    (checkout / "pacman_engine" / "__pycache__").mkdir()
    (checkout / "pacman_engine" / "__pycache__" / "new.pyc").touch()
    assert look_up_in_a_new_process() == found is not None
    assert images.recipe.cache_info().currsize == 0


def test_an_edit_that_keeps_the_size_needs_a_new_image(checkout):
    found, path = look_up_in_a_new_process(), checkout / "pacman_engine" / "rules" / "moves.py"
    source = path.read_bytes()
    path.write_bytes(source.replace(b"timeleft -= 1", b"timeleft -= 2"))
    os.utime(path, (0, 0))
    assert look_up_in_a_new_process() is None
    path.write_bytes(source)
    assert look_up_in_a_new_process() == found is not None


def test_a_deleted_image_is_not_found(checkout):
    look_up_in_a_new_process().path.unlink()
    assert look_up_in_a_new_process() is None


def test_a_read_only_store_works(checkout, monkeypatch):
    def refuse(*arguments):
        raise PermissionError

    monkeypatch.setattr(ImageStore, "index", refuse)
    assert look_up_in_a_new_process() is not None
