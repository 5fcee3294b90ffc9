"""What one checkout has compiled, the next one takes over."""

from __future__ import annotations

import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event

import pytest

from pymw_bridge.interpreter.build import Progress
from pymw_bridge.interpreter.package_cache import PackageCache
from tests.timeouts import PLENTY


def package(place: Path, content: str = "compiled") -> Path:
    (place / "numpy").mkdir(parents=True)
    (place / "numpy" / "core.so").write_text(content)
    return place


@pytest.fixture
def cache(tmp_path: Path) -> PackageCache:
    return PackageCache(tmp_path / "cache")


def test_a_kept_package_is_brought_whole(cache: PackageCache, tmp_path: Path) -> None:
    cache.keep(package(tmp_path / "one" / "abc"))
    other = tmp_path / "other" / "abc"
    cache.bring(other)
    assert (other / "numpy" / "core.so").read_text() == "compiled"
    assert [path.name for path in other.parent.iterdir()] == ["abc"]


def test_what_a_checkout_has_is_left_as_it_is(cache: PackageCache, tmp_path: Path) -> None:
    cache.keep(package(tmp_path / "one" / "abc"))
    own = package(tmp_path / "other" / "abc", "its own")
    cache.bring(own)
    assert (own / "numpy" / "core.so").read_text() == "its own"


def test_only_the_latest_package_is_kept(cache: PackageCache, tmp_path: Path) -> None:
    for name in ("abc", "def"):
        cache.keep(package(tmp_path / "one" / name))
    assert [path.name for path in (tmp_path / "cache").iterdir()] == ["def"]
    cache.bring(tmp_path / "other" / "abc")
    assert not (tmp_path / "other" / "abc").exists()


def test_without_a_place_for_it_there_is_no_cache(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    nowhere = PackageCache(tmp_path / "file" / "cache")
    nowhere.keep(package(tmp_path / "one" / "abc"))
    nowhere.bring(tmp_path / "other" / "abc")
    assert not (tmp_path / "other" / "abc").exists()


@pytest.mark.slow
def test_one_checkout_makes_a_package_and_the_others_wait_and_take_it(
    cache: PackageCache, tmp_path: Path
) -> None:
    begun, waited = Event(), Event()

    def make(say: Progress) -> None:
        say("half of it")
        begun.set()
        assert waited.wait(PLENTY)
        package(tmp_path / "one" / "abc")

    def never(say: Progress) -> None:
        raise AssertionError("made twice")

    def read(text: str) -> None:
        assert text == "Waiting for another process to finish the build: half of it"
        waited.set()

    with ThreadPoolExecutor() as pool:
        first = pool.submit(cache.obtain, tmp_path / "one" / "abc", make, lambda text: None)
        assert begun.wait(PLENTY)
        cache.obtain(tmp_path / "other" / "abc", never, read)
        first.result()
    assert (tmp_path / "other" / "abc" / "numpy" / "core.so").read_text() == "compiled"


def test_half_built_work_is_gone_on_with_where_it_was_begun_and_nowhere_else(
    cache: PackageCache, tmp_path: Path
) -> None:
    found = []

    def make(folder: Path) -> None:
        found.append((folder / "work-abc").exists())
        (folder / "work-abc").mkdir(exist_ok=True)

    def obtain(folder: Path) -> None:
        cache.obtain(folder / "abc", lambda say: make(folder), lambda text: None)

    obtain(tmp_path / "checkout")
    obtain(tmp_path / "checkout")
    shutil.copytree(tmp_path / "checkout", tmp_path / "copy")
    obtain(tmp_path / "copy")
    assert found == [False, True, False]
