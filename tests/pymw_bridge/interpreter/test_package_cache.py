"""Tests for the cache that shares compiled packages between checkouts."""

from __future__ import annotations

import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event

import pytest

from pymw_bridge.interpreter.package_cache import PackageCache
from pymw_bridge.interpreter.progress import Progress
from tests.timeouts import LONG_TIMEOUT


def package(place: Path, content: str = "compiled") -> Path:
    (place / "numpy").mkdir(parents=True)
    (place / "numpy" / "core.so").write_text(content)
    return place


@pytest.fixture
def cache(tmp_path: Path) -> PackageCache:
    return PackageCache(tmp_path / "cache")


def test_a_cached_package_is_restored_completely(cache: PackageCache, tmp_path: Path) -> None:
    cache.keep(package(tmp_path / "one" / "abc"))
    other = tmp_path / "other" / "abc"
    cache.restore(other)
    assert (other / "numpy" / "core.so").read_text() == "compiled"
    assert [path.name for path in other.parent.iterdir()] == ["abc"]


def test_an_existing_package_in_a_checkout_is_not_overwritten(
    cache: PackageCache, tmp_path: Path
) -> None:
    cache.keep(package(tmp_path / "one" / "abc"))
    own = package(tmp_path / "other" / "abc", "its own")
    cache.restore(own)
    assert (own / "numpy" / "core.so").read_text() == "its own"


def test_only_the_latest_package_is_kept(cache: PackageCache, tmp_path: Path) -> None:
    for name in ("abc", "def"):
        cache.keep(package(tmp_path / "one" / name))
    assert [path.name for path in (tmp_path / "cache").iterdir()] == ["def"]
    cache.restore(tmp_path / "other" / "abc")
    assert not (tmp_path / "other" / "abc").exists()


def test_an_unwritable_cache_folder_disables_the_cache(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    nowhere = PackageCache(tmp_path / "file" / "cache")
    nowhere.keep(package(tmp_path / "one" / "abc"))
    nowhere.restore(tmp_path / "other" / "abc")
    assert not (tmp_path / "other" / "abc").exists()


def test_one_checkout_builds_a_package_while_the_others_wait_for_it(
    cache: PackageCache, tmp_path: Path
) -> None:
    begun, waited = Event(), Event()

    def make(report: Progress) -> None:
        report("half of it")
        begun.set()
        assert waited.wait(LONG_TIMEOUT)
        package(tmp_path / "one" / "abc")

    def never(report: Progress) -> None:
        raise AssertionError("made twice")

    def read(text: str) -> None:
        assert text == "Waiting for another process to finish the build: half of it"
        waited.set()

    with ThreadPoolExecutor() as pool:
        first = pool.submit(cache.obtain, tmp_path / "one" / "abc", make, lambda text: None)
        assert begun.wait(LONG_TIMEOUT)
        cache.obtain(tmp_path / "other" / "abc", never, read)
        first.result()
    assert (tmp_path / "other" / "abc" / "numpy" / "core.so").read_text() == "compiled"


def test_a_partial_build_is_resumed_only_in_its_original_folder(
    cache: PackageCache, tmp_path: Path
) -> None:
    found = []

    def make(folder: Path) -> None:
        found.append((folder / "work-abc").exists())
        (folder / "work-abc").mkdir(exist_ok=True)

    def obtain(folder: Path) -> None:
        cache.obtain(folder / "abc", lambda report: make(folder), lambda text: None)

    obtain(tmp_path / "checkout")
    obtain(tmp_path / "checkout")
    shutil.copytree(tmp_path / "checkout", tmp_path / "copy")
    obtain(tmp_path / "copy")
    assert found == [False, True, False]
